//! Stacks on the board: tiers, the demand, profiles, sizes and incidents.

use super::{after, ask, contains, edit, list, ok, subject, survives, template, text};
use quorate::api::{self, NewOptions, StackLayout};
use quorate::scenario::template::TEMPLATES;
use serde_json::{Value, json};

fn with_part(drawing: &Value, tier: &str, part: impl Into<Value>) -> Value {
    edit(
        drawing,
        json!({ "do": "set-part", "tier": tier, "part": part.into() }),
    )
}

fn write(drawing: &Value, field: &str, value: &str) -> Value {
    edit(
        drawing,
        json!({ "do": "write", "field": field, "value": value }),
    )
}

fn under_profile(name: &str) -> Value {
    ok(ask(
        json!({ "ask": "design", "subject": { "template": name } }),
    ))
}

fn in_terminal(name: &str, layout: Option<StackLayout>, profile: &str) -> String {
    let mut options = NewOptions::default();
    (options.template, options.layout) = (name.to_owned(), layout);
    options.profile = Some(profile.to_owned());
    api::new(&options).expect(name).text
}

/// What a text says, without its comments and the order of its groups.
fn meaning(text: &str) -> Value {
    let mut value: Value = toml::from_str(text).expect("TOML");
    value["node"]
        .as_array_mut()
        .expect("groups")
        .sort_by_key(|group| group["name"].to_string());
    value
}

#[test]
fn a_template_has_the_same_text_as_in_the_cli() {
    for name in ["galera", "three-tier", "keepalived+haproxy+app+galera"] {
        assert_eq!(
            text(&under_profile(name)),
            in_terminal(name, None, "data-centre")
        );
    }
}

#[test]
fn any_sequence_of_tier_edits_gives_the_same_stack_as_the_cli() {
    let parts = api::templates().parts;
    let mut made = 0;
    for (layout, name) in [
        (StackLayout::Shared, "shared"),
        (StackLayout::Tiered, "tiered"),
    ] {
        let mut drawing = ok(edit(
            &under_profile("haproxy+app"),
            json!({ "do": "set-layout", "layout": name }),
        ));
        let mut seed = 7_usize;
        for _ in 0..40 {
            seed = (seed * 75 + 74) % 65_537;
            let part = &parts[seed % parts.len()];
            let wanted = (!(seed / parts.len()).is_multiple_of(3)).then_some(part.name);
            let next = with_part(&drawing, &part.tier, wanted);
            if next["error"].is_object() {
                contains(&next["error"]["message"], "Not possible");
                continue;
            }
            let stack = next["title"].as_str().expect("a name");
            // A single part may have the name of a template.
            if stack.contains('+') {
                assert_eq!(
                    meaning(text(&next)),
                    meaning(&in_terminal(stack, Some(layout), "data-centre")),
                    "{stack}"
                );
                made += 1;
            }
            drawing = next;
        }
    }
    assert!(made > 50, "{made}");
}

#[test]
fn a_swap_keeps_comments_settings_sites_and_the_witness() {
    let mut drawing = ok(with_part(&template("galera", 2), "application", "app"));
    contains(&drawing["changes"][0], "read service");
    drawing = ok(write(&drawing, "service.write.target", "99.9"));
    for action in ["add-site", "add-witness", "add-site"] {
        drawing = after(&drawing, action);
    }
    let own = text(&drawing).replace("start = \"20s\"", "start = \"9s\" # measured");
    let swapped = ok(with_part(&super::written(&own), "database", "patroni"));
    for kept in [
        "start = \"9s\" # measured",
        "target = \"99.9%\"",
        "nodes = [\"witness\"]",
    ] {
        contains(&swapped["text"], kept);
    }
    assert!(!text(&swapped).contains("galera"), "{}", text(&swapped));
    assert!(survives(&swapped, json!(["db1"])));
    assert!(!survives(&swapped, json!(["db1", "witness"])));
    let plain = ok(with_part(&swapped, "database", "group-replication"));
    assert!(
        list(&plain["machines"])
            .iter()
            .all(|machine| machine["witness"] == false)
    );
    contains(
        &with_part(&template("etcd", 3), "cache", "redis")["error"]["message"],
        "not one of built-in parts",
    );
}

#[test]
fn utilisation_follows_the_demand_and_the_capacity() {
    let tiered = ok(edit(
        &under_profile("haproxy+app+patroni"),
        json!({ "do": "set-layout", "layout": "tiered" }),
    ));
    let peak = "service.site.demand.peak";
    let loaded = ok(write(
        &ok(write(&tiered, peak, "3000")),
        "service.site.demand.per_server",
        "2000",
    ));
    // Three web servers share the requests; 40% of them reach the one primary, which handles 3,000.
    assert_eq!(utilisations(&loaded), json!([null, 0.5, 0.4]));
    assert_eq!(text(&ok(write(&loaded, peak, ""))), text(&tiered));
    contains(
        &write(&loaded, peak, "many")["error"]["message"],
        "not accepted",
    );
    let other = ok(write(
        &under_profile("etcd"),
        "service.write.demand.peak",
        "900",
    ));
    assert!(other["architecture"]["tiers"][0]["utilisation"].as_f64() >= Some(0.3));
}

#[test]
fn failed_requests_lead_the_estimate_of_an_overloaded_design() {
    let refined = |peak: &str| {
        let loaded = ok(write(
            &template("etcd", 1),
            "service.write.demand.peak",
            peak,
        ));
        let loaded = ok(write(&loaded, "service.write.demand.per_server", "1000"));
        let loaded = ok(write(&loaded, "service.write.target", "90"));
        super::estimate(&loaded, "refined")["services"][0].clone()
    };
    let (light, heavy) = (refined("100"), refined("2000"));
    assert_eq!(light["requests"], Value::Null);
    assert_eq!(
        [&light["target_status"], &heavy["target_status"]],
        ["met", "missed"]
    );
    // Half of 2,000 requests per second fail, which is 0.3 nines.
    let requests = &heavy["requests"];
    contains(&requests["shown"]["failed"][0], "50");
    contains(&requests["cause"], "Overload");
    let nines = requests["nines"][0].as_f64().expect("nines");
    assert!((nines - 0.3).abs() < 0.01, "{requests}");
}

#[test]
fn a_comparison_names_machines_and_sites_and_shows_the_loss_of_a_site() {
    let one = after(&template("etcd", 3), "add-site");
    let two = after(&one, "add-site");
    let three = after(&two, "add-site");
    let larger = after(&three, "add-machine");
    let designs = [one, two, three, larger].map(|drawing| json!({ "subject": subject(&drawing) }));
    let compared = ok(ask(json!({ "ask": "compare", "designs": designs })));
    let table = &compared["summary"]["table"];
    assert_eq!(table["header"][4], "etcd (4 nodes, 3 sites)");
    contains(&json!(table["rows"].to_string()), "If one site is lost");
    // Losses that decide nothing have a line in place of a row.
    let facts = compared["summary"]["facts"].as_array().expect("a list");
    let data = facts.iter().find(|fact| fact["label"] == "Data");
    contains(&data.expect("a line on data")["text"], "writes");
}

#[test]
fn the_profile_can_be_taken_away_and_given_back() {
    let choose = |drawing: &Value, profile| {
        ok(edit(
            drawing,
            json!({ "do": "set-profile", "profile": profile }),
        ))
    };
    for name in TEMPLATES
        .iter()
        .filter(|template| template.has_nodes())
        .map(|template| template.name)
    {
        let start = under_profile(name);
        let bare = choose(&start, "none");
        // Without a profile, one has crashes of its own and the other no zone.
        if !["server", "three-tier"].contains(&name) {
            assert_eq!(
                meaning(text(&bare)),
                meaning(&in_terminal(name, None, "none"))
            );
        }
        assert_eq!(
            meaning(text(&choose(&bare, "data-centre"))),
            meaning(text(&start))
        );
    }
}

#[test]
fn a_change_of_the_profile_keeps_the_users_own_data_size() {
    let mut drawing = under_profile("galera");
    let own = text(&drawing).lines().map(|line| {
        if line.starts_with("data_size") {
            "data_size = \"1TB\"\n".to_owned()
        } else {
            format!("{line}\n")
        }
    });
    drawing["text"] = json!(String::from_iter(own));
    let bare = ok(edit(
        &drawing,
        json!({ "do": "set-profile", "profile": "none" }),
    ));
    assert!(
        text(&bare).contains("data_size = \"1TB\""),
        "{}",
        text(&bare)
    );
    assert!(
        text(&bare).contains("write_rate = \"20kB/s\""),
        "{}",
        text(&bare)
    );
}

#[test]
fn replaying_each_of_the_largest_risks_shows_an_outage() {
    for (template, service) in [("patroni", "write"), ("three-tier", "app")] {
        let drawing = under_profile(template);
        let estimate = super::estimate(&drawing, "first");
        for row in &list(&estimate["services"][0]["risks"])[..6] {
            let incident = ok(ask(
                json!({ "ask": "incident", "subject": subject(&drawing), "risk": row["risk"] }),
            ));
            let played = ok(ask(
                json!({ "ask": "play", "subject": subject(&drawing), "faults": incident["faults"], "until_s": 3600 }),
            ));
            let mut states = list(&played["frames"])
                .iter()
                .filter_map(|frame| frame["services"][service]["state"].as_str());
            assert!(states.any(|state| state != "up"), "{row}: {incident}");
        }
    }
}

#[test]
fn the_sandbox_drops_what_the_last_server_cannot_handle() {
    let faults = "[[fault]]\nat = '10s'\ndo = 'power_off'\nnodes = ['web1', 'web2']\n";
    let played = ok(ask(
        json!({ "ask": "play", "subject": { "template": "three-tier" }, "faults": faults, "busiest_hour": true }),
    ));
    let samples = list(&played["load"]["app"]);
    let [first, last] = [&samples[0], &samples[samples.len() - 1]];
    let rate = |sample: &Value, key: &str| sample[key].as_f64().expect("a number").round();
    assert_eq!(
        [rate(first, "requests_per_s"), rate(first, "goodput_per_s")],
        [2000.0, 2000.0]
    );
    // One server handles 1,500 a second, so its queue outgrows the 2 s that clients wait.
    assert_eq!(rate(last, "goodput_per_s"), 0.0);
    assert!(
        (rate(last, "queue") / 150_000.0 - 1.0).abs() < 0.01,
        "{last}"
    );
    // Users reach only the balancers, which pass requests to the web servers.
    assert_eq!(played["frames"][0]["serving"]["app"], json!([9, 10]));
    assert!(list(&played["frames"][0]["calls"]["app"]).contains(&json!([9, 0])));
}

fn utilisations(drawing: &Value) -> Value {
    let tiers = list(&drawing["architecture"]["tiers"]).iter();
    tiers.map(|tier| tier["utilisation"].clone()).collect()
}

#[test]
fn one_server_takes_all_requests_behind_dns_or_a_virtual_ip() {
    for stack in ["dns+app", "keepalived+app"] {
        let loaded = ok(write(
            &under_profile(stack),
            "service.site.demand.peak",
            "3,000",
        ));
        assert_eq!(utilisations(&loaded), json!([null, 2.0]), "{stack}");
    }
}

#[test]
fn settings_and_comments_survive_layout_changes_and_tier_removal() {
    let own = text(&under_profile("haproxy+app+patroni")).replace(
        "\n\n[process.haproxy]",
        "\nsize = 2\n# bought in May\n\n[process.haproxy]",
    );
    let mut drawing = ok(with_part(&super::written(&own), "balancer", Value::Null));
    contains(
        &drawing["text"],
        "size = 2\n# bought in May\n\n[process.app]",
    );
    drawing = ok(super::set(
        &after(&drawing, "add-witness"),
        "node.witness.mttr",
        7200.0,
    ));
    drawing = ok(edit(
        &drawing,
        json!({ "do": "set-layout", "layout": "tiered" }),
    ));
    contains(&drawing["text"], "mttr = \"2h\"");
    drawing = ok(write(&drawing, "service.site.demand.peak", "1000"));
    drawing = ok(write(
        &drawing,
        "service.site.demand.tiers.db.per_server",
        "800",
    ));
    // The primary has twice the standard size, and now gets all requests.
    let alone = ok(with_part(&drawing, "application", Value::Null));
    assert_eq!(utilisations(&alone), json!([1000.0 / 1600.0]));
    let back = ok(with_part(&alone, "application", "app"));
    assert_eq!(utilisations(&back)[1], 400.0 / 1600.0);
}

#[test]
fn machines_that_change_their_zone_are_named() {
    let tiered = in_terminal("app+galera", Some(StackLayout::Tiered), "data-centre");
    let grown = after(
        &super::written(&format!("zones = 2\n{tiered}")),
        "add-machine",
    );
    assert!(
        list(&grown["changes"]).contains(&json!("db1 now belongs to zone1.")),
        "{}",
        grown["changes"]
    );
}

#[test]
fn hosts_have_a_row_beside_the_path_and_each_vm_names_its_host() {
    let tiered = in_terminal("app+galera", Some(StackLayout::Tiered), "none");
    let in_vms = tiered.replace("name = \"web\"\n", "name = \"web\"\nhosts = \"metal\"\n");
    let metal = "[[node]]\nname = \"metal\"\ncount = 2\nmtbf = \"2y\"\nmttr = \"4h\"\n";
    let drawing = super::written(&format!("{in_vms}\n{metal}"));

    let rows = list(&drawing["architecture"]["tiers"]);
    let are_steps = Value::from_iter(rows.iter().map(|row| row["is_step"].clone()));
    assert_eq!(are_steps, json!([true, true, false]));
    assert_eq!(rows[2]["machines"], json!(["metal1", "metal2"]));
    let host = |name| {
        let mut machines = list(&drawing["machines"]).iter();
        machines
            .find(|machine| machine["name"] == name)
            .expect(name)["host"]
            .clone()
    };
    assert_eq!(
        json!(["web1", "web2", "db1", "metal1"].map(host)),
        json!(["metal1", "metal2", null, null])
    );
}

#[test]
fn sites_take_hosts_and_their_vms_follow() {
    let text = "schema = 1\nname = 'vms'\n\
        [[node]]\nname = 'host'\ncount = 3\nmtbf = '2y'\nmttr = '4h'\n\
        [[node]]\nname = 'vm'\ncount = 3\nhosts = 'host'\n\
        [service.s]\nup = 'any(vm & node.running)'\n";
    let spread = (0..3).fold(super::written(text), |drawing, _| {
        after(&drawing, "add-site")
    });
    let grown = ok(edit(&spread, json!({ "do": "add-machine", "group": "vm" })));
    let members = Value::from_iter(
        list(&grown["sites"])
            .iter()
            .map(|site| site["machines"].clone()),
    );
    assert_eq!(members, json!([["host1"], ["host3"], ["host2"]]));
    let site_warnings = |drawing: &Value| {
        let codes = list(&drawing["diagnostics"])
            .iter()
            .map(|diagnostic| diagnostic["code"].clone());
        Value::from_iter(codes.filter(|code| code.to_string().contains("site")))
    };
    assert_eq!(site_warnings(&grown), json!([]));
    let moved = edit(
        &grown,
        json!({ "do": "move", "machine": "vm1", "site": "site2" }),
    );
    contains(&moved["error"]["message"], "Move the host");

    let by_hand = super::text(&grown).replace("[\"host3\"]", "[\"host3\", \"vm1\"]");
    assert_eq!(
        site_warnings(&super::written(&by_hand)),
        json!(["design-vm-in-other-site"])
    );
}

#[test]
fn two_sites_split_each_tier_and_fail_like_a_two_zone_design() {
    let design = |top: &str, end: &str| {
        format!(
            "schema = 1\nname = 'd'\nprofile = 'data-centre'\n{top}\n[[node]]\nname = 'web'\ncount = 2\n\
        [[node]]\nname = 'db'\ncount = 4\n[service.s]\nup = 'any(node.up & net.clients)'\n{end}"
        )
    };
    let drawn = after(
        &after(&super::written(&design("", "")), "add-site"),
        "add-site",
    );
    assert_eq!(drawn["sites"][1]["machines"], json!(["web2", "db4", "db3"]));
    let failures = |text: &str| {
        let file = crate::support::paths::folder("board-two-sites").join("d.toml");
        std::fs::write(&file, text).unwrap();
        let (scenario, _) = crate::support::scenarios::load(file.to_str().unwrap(), &[]);
        let parts = scenario
            .components
            .iter()
            .map(|part| format!("{:?} {} {:?}", part.kind, part.nodes.len(), part.failure));
        let links = scenario
            .partitions
            .iter()
            .map(|link| format!("{:?}", link.every));
        let mut all = Vec::from_iter(parts.chain(links));
        all.sort();
        all
    };
    assert_eq!(
        failures(text(&drawn)),
        failures(&design(
            "zones = 2",
            "[environment.site_links]\nmtbf = '2y'\nmttr = '1h'"
        ))
    );
}

#[test]
fn sites_still_fail_when_their_profile_is_taken_away() {
    let two = after(&after(&under_profile("etcd"), "add-site"), "add-site");
    let bare = ok(edit(
        &two,
        json!({ "do": "set-profile", "profile": "none" }),
    ));
    let sites = &meaning(text(&bare))["component"];
    assert_eq!([&sites[0]["mtbf"], &sites[1]["mtbf"]], ["5y"; 2]);
}
