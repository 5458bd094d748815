//! The saved IPv4 rules of iptables, ufw, nftables and firewalld, as far as they concern new inbound
//! connections. A condition that is not understood counts as met in a rule that accepts, and as unmet
//! in one that drops.
//!
//! Each becomes a `rule` with the value `VERDICT PROTOCOLS PORTS SOURCES`. The verdict is `accept`,
//! `drop`, or `default` for a policy that drops. Lists have commas, and an empty one matches everything.

use super::{Format, Looks, Reading};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::is_among;
use crate::data::import;
use std::net::Ipv4Addr;
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is,
    read,
    ..Format::named("firewall", "firewall rules")
};

const PROTOCOLS: &str = "tcp udp vrrp icmp icmpv6 ipv6-icmp igmp ah esp";
/// The words of a rule that depends on nothing but protocol and port.
const PLAIN: &str = "-a input ufw-user-input -p -m -j multiport --dport --dports state conntrack --state --ctstate new \
    ip protocol meta l4proto dport counter drop reject --reject-with with type";
/// Other words that end a list of values.
const KEYWORDS: &str = "accept return ct log limit iif iifname th port";
/// Services of firewalld that open no port of a cluster.
const UNRELATED: &str =
    "dhcp dhcpv6-client mdns samba-client ntp snmp zabbix-agent prometheus-node-exporter";

fn is(looks: &Looks<'_>) -> bool {
    is_among(
        looks.name,
        "rules.v4 iptables iptables.rules user.rules before.rules",
    ) && looks.any(&["*filter"])
        || (looks.name == "nftables.conf" || looks.name.ends_with(".nft"))
            && looks.any(&["table", "add"])
        || looks.path.contains("firewalld/")
            && looks.name.ends_with(".xml")
            && !looks.path.contains("lib/firewalld")
}

/// The words of a line, without punctuation and comments.
struct Line<'a>(Vec<&'a str>);

impl<'a> Line<'a> {
    fn new(text: &'a str) -> Line<'a> {
        let code = text.split('#').next().unwrap_or_default();
        let parts = code.split('"').scan(false, |is_comment, part| {
            let skips = std::mem::replace(is_comment, part.trim_end().ends_with("comment"));
            Some(if skips { "" } else { part })
        });
        let words = parts
            .flat_map(|part| part.split(|c: char| c.is_whitespace() || ",{};'=<>".contains(c)));
        Line(
            words
                .filter(|word| !word.is_empty() && !word.ends_with("comment"))
                // The counters of `iptables-save -c`.
                .skip_while(|word| word.starts_with('['))
                .collect(),
        )
    }

    fn has(&self, words: &str) -> bool {
        self.0.iter().any(|word| is_among(word, words))
    }

    /// The values that follow one of these keys; none if one is not understood or the line has a negation.
    fn list(&self, keys: &str, value: fn(&'a str) -> Option<&'a str>) -> String {
        let start = self
            .0
            .windows(2)
            .position(|two| is_among(two[0], keys) && value(two[1]).is_some());
        let rest = start.map_or(&[][..], |at| &self.0[at + 1..]);
        let values = Vec::from_iter(rest.iter().map_while(|word| value(word)));
        let is_open = rest.get(values.len()).is_some_and(|word| {
            !word.starts_with(['-', '/'])
                && ![PLAIN, PROTOCOLS, KEYWORDS]
                    .iter()
                    .any(|words| is_among(word, words))
        });
        match is_open || self.has("! invert") {
            true => String::new(),
            false => values.join(","),
        }
    }

    fn rule(&self, verdict: &str) -> String {
        let mut protocols = self.list("-p protocol value l4proto", protocol);
        if protocols.is_empty() && !self.has("! invert") {
            protocols = Vec::from_iter(
                self.0
                    .iter()
                    .copied()
                    .filter(|word| is_among(word, PROTOCOLS)),
            )
            .join(",");
        }
        let ports = self.list("--dport --dports dport port name", port);
        if protocols.is_empty() && !ports.is_empty() {
            "tcp,udp".clone_into(&mut protocols);
        }
        let sources = self.list("-s saddr source address", |word| {
            word.split(['/', '-'])
                .next()?
                .parse::<Ipv4Addr>()
                .ok()
                .map(|_| word)
        });
        format!("{verdict} {protocols} {ports} {sources}")
    }

    fn may_accept_new(&self) -> bool {
        let is_local = self
            .0
            .windows(3)
            .any(|three| three[1] == "lo" && is_among(three[2], "-j -m accept counter"));
        self.has("! new") || !(is_local || self.has("established"))
    }

    fn drops(&self) -> bool {
        let is_plain = |word: &&str| {
            is_among(word, PLAIN)
                || is_among(word, PROTOCOLS)
                || word.starts_with("icmp-")
                || port(word).is_some()
        };
        self.has("drop reject") && self.0.iter().all(is_plain)
    }
}

fn protocol(word: &str) -> Option<&str> {
    match word {
        "6" => Some("tcp"),
        "17" => Some("udp"),
        "112" => Some("vrrp"),
        _ => (is_among(word, PROTOCOLS) || word.parse::<u8>().is_ok_and(|number| number > 0))
            .then_some(word),
    }
}

/// A port or a range.
fn port(word: &str) -> Option<&str> {
    let service = import::all().find_map(|data| data.service_ports.get(word));
    let is_numeric = word
        .split([':', '-'])
        .all(|part| part.parse::<u16>().is_ok());
    service.map(String::as_str).or(is_numeric.then_some(word))
}

fn read(source: &Arc<Source>) -> Reading {
    let items = match source.text.trim_start().starts_with('<') {
        true => zone(source).unwrap_or_default(),
        false => chains(source),
    };
    (items, Vec::new())
}

/// The rules of iptables and nftables. What another chain accepts comes first, wherever it is called.
fn chains(source: &Arc<Source>) -> Vec<Item> {
    let (mut called, mut input) = (Vec::new(), Vec::new());
    let (mut end, mut hook, mut is_filter) = (0, None, true);
    for text in source.text.to_ascii_lowercase().split_inclusive('\n') {
        let (line, start) = (Line::new(text), end);
        end += text.len();
        let item =
            |rule: &str| Item::new("rule", rule, source, start..start + text.trim_end().len());
        match line.0[..] {
            [table] if table.starts_with('*') => is_filter = table == "*filter",
            ["table", family, ..] => is_filter = !is_among(family, "ip6 bridge arp"),
            ["chain", ..] => hook = None,
            _ => {}
        }
        if line.has("hook") {
            hook = Some(line.has("input"));
        }
        let is_outbound = matches!(line.0[..], ["-a", chain, ..] if chain.ends_with("output") || chain.ends_with("forward") || chain == "ufw-user-limit-accept");
        if !line.has("include") && (!is_filter || is_outbound || hook == Some(false)) {
            continue;
        }
        let is_input =
            hook == Some(true) || matches!(line.0[..], ["-a", "input" | "ufw-user-input", ..]);
        if line.has(":ufw-user-input") || line.has(":input policy") && line.has("drop") {
            input.push(item("default"));
        }
        let verdicts = line
            .0
            .iter()
            .filter(|word| is_among(word, "accept include vmap ufw-user-limit-accept"));
        let policies = usize::from(text.starts_with(':') || text.contains("policy accept"));
        if (verdicts.count() > policies || is_input && line.has("return")) && line.may_accept_new()
        {
            // Several rules on one line are not told apart.
            let rule = match line.has("vmap") || text.matches(" accept").count() > 1 {
                true => "accept".to_owned(),
                false => line.rule("accept"),
            };
            let list = if is_input { &mut input } else { &mut called };
            list.push(item(&rule));
        } else if is_input && line.drops() {
            input.push(item(&line.rule("drop")));
        }
    }
    called.extend(input);
    called
}

fn zone(source: &Arc<Source>) -> Option<Vec<Item>> {
    let document = roxmltree::Document::parse(&source.text).ok()?;
    let root = document.root_element();
    let is_zone = root.has_tag_name("zone");
    let is_open = root.attribute("target") == Some("ACCEPT");
    let is_active =
        source.name() == "public.xml" || root.children().any(|one| one.has_tag_name("interface"));
    let mut items = Vec::new();
    if is_open || is_zone && is_active {
        let start = root.range().start;
        items.push(Item::new(
            "rule",
            if is_open { "accept" } else { "default" },
            source,
            start..start + 1,
        ));
    }
    for element in root.children().filter(|one| {
        is_among(
            one.tag_name().name(),
            "port service protocol rule passthrough source-port forward-port",
        )
    }) {
        let text = source.text[element.range()].to_ascii_lowercase();
        let line = Line::new(&text);
        if !line.has(UNRELATED) && !line.has("drop/ reject/ drop reject") {
            items.push(Item::new(
                "rule",
                &line.rule("accept"),
                source,
                element.range(),
            ));
        }
    }
    Some(items)
}
