//! The order and grouping of operands change no result of any command.

use super::causes::{json, written};
use crate::support::program::folder;
use serde_json::Value;

/// A seeded generator (SplitMix64).
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ self.0 >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ mixed >> 31) % limit as u64) as usize
    }

    fn pick<T: Copy>(&mut self, of: &[T]) -> T {
        of[self.below(of.len())]
    }
}

enum Expression {
    Name(&'static str),
    /// An operand between two texts, such as `any(` and `)`.
    Inside(&'static str, Box<Expression>, &'static str),
    Commutative(&'static str, Vec<Expression>),
}

impl Expression {
    fn set(names: &[&'static str], depth: usize, random: &mut Random) -> Expression {
        if depth == 0 || depth == 1 && random.below(3) > 0 {
            return Expression::Name(random.pick(names));
        }
        let operands = (0..2 + random.below(2)).map(|_| Expression::set(names, depth - 1, random));
        let operands = operands.collect();
        Expression::Commutative(random.pick(&["&", "&", "|"]), operands)
    }

    fn condition(names: &[&'static str], depth: usize, random: &mut Random) -> Expression {
        if depth == 0 || depth == 1 && random.below(3) > 0 {
            let (before, after) =
                random.pick(&[("any(", ")"), ("any(", ")"), ("count(", ") >= 1")]);
            return Expression::Inside(before, Box::new(Expression::set(names, 2, random)), after);
        }
        let operands =
            (0..2 + random.below(2)).map(|_| Expression::condition(names, depth - 1, random));
        let operands = operands.collect();
        Expression::Commutative(random.pick(&["and", "and", "or"]), operands)
    }

    /// Its text, with operands in a random order and random parentheses.
    fn spelled(&self, random: &mut Random) -> String {
        match self {
            Expression::Name(name) => (*name).to_owned(),
            Expression::Inside(before, inner, after) => {
                format!("{before}{}{after}", inner.spelled(random))
            }
            Expression::Commutative(sign, operands) => {
                let mut texts: Vec<String> = operands
                    .iter()
                    .map(|operand| operand.spelled(random))
                    .collect();
                for last in (1..texts.len()).rev() {
                    texts.swap(last, random.below(last + 1));
                }
                let sign = format!(" {sign} ");
                if texts.len() > 2 && random.below(2) == 0 {
                    let grouped = texts.split_off(1).join(&sign);
                    texts.push(format!("({grouped})"));
                }
                format!("({})", texts.join(&sign))
            }
        }
    }
}

/// The tables of a design but for its service, and its signals. Without `protocols` all its times
/// are exponential, so that every engine applies.
fn design(protocols: bool, random: &mut Random) -> (String, Vec<&'static str>) {
    let time = |hours: usize| format!("{{ dist = \"exponential\", mean = \"{hours}h\" }}");
    let mut tables = format!(
        "[run]\nreplications = 8\nhorizon = \"1y\"\n\
         [[node]]\nname = \"s\"\ncount = {}\nfailure = {}\nrepair = {}\n",
        2 + random.below(2),
        time(300 + random.below(700)),
        time(5 + random.below(20)),
    );
    for (name, kind) in [("tor", "switch"), ("feed", "power")] {
        let (failure, repair) = (time(2000 + random.below(4000)), time(1 + random.below(8)));
        tables += &format!(
            "[[component]]\nname = \"{name}\"\nkind = \"{kind}\"\nfailure = {failure}\nrepair = {repair}\n"
        );
    }
    let mut names = vec!["node.up", "net.clients", "component.tor", "{s1, s2}"];
    if protocols {
        tables += &format!(
            "[process.app]\nrestart = \"always\"\nstart = \"20s\"\nfailure = {}\n\
             [process.keepalived]\n[protocol.keepalived]\nkind = \"keepalived\"\n\
             [process.etcd]\n[protocol.etcd]\nkind = \"raft\"\n",
            time(500 + random.below(500))
        );
        names.extend(["proc.app", "vip", "etcd.writable"]);
    }
    (tables, names)
}

/// Takes out what stands for the text of the file.
fn without_fingerprints(value: &mut Value) {
    match value {
        Value::Object(table) => {
            table.retain(|key, _| key != "fingerprint");
            table.values_mut().for_each(without_fingerprints);
        }
        Value::Array(list) => list.iter_mut().for_each(without_fingerprints),
        _ => {}
    }
}

#[test]
fn reordering_operands_changes_nothing() {
    let folder = folder("spelling");
    let mut random = Random(34);
    for case in 0..8 {
        let protocols = case % 2 == 1;
        let (tables, mut names) = design(protocols, &mut random);
        let signal = Expression::set(&names, 2, &mut random);
        names.push("mine");
        // The first part keeps the service from being always up.
        let operands = vec![
            Expression::Inside("any(", Box::new(Expression::Name("node.up")), ")"),
            Expression::condition(&names, 2, &mut random),
            Expression::condition(&names, 0, &mut random),
        ];
        let up = Expression::Commutative("and", operands);
        let mut commands = vec![
            &["run", "--engine", "simulate"][..],
            &["run", "--engine", "rare", "--replications", "8"],
            &["explain", "--outage", "2"],
        ];
        commands.extend::<&[&[&str]]>(match case {
            0 => &[&["run"], &["explain"], &["explore"]],
            1 => &[&["explain"], &["advise"], &["slo", "--target", "99%"]],
            2 => &[
                &["run", "--engine", "rare", "--method", "biasing"],
                &["advise"],
            ],
            3 => &[&["explore"], &["plan", "--target", "99%"]],
            4 | 6 => &[&["run", "--engine", "solve"]],
            _ => &[],
        });
        let results = [(); 2].map(|()| {
            let (signal, up) = (signal.spelled(&mut random), up.spelled(&mut random));
            let text =
                format!("{tables}[signals]\nmine = \"{signal}\"\n[service.web]\nup = \"{up}\"\n");
            let file = written(&folder, "design", &text);
            let results = commands.iter().map(|command| {
                let mut result = json(&[&command[..1], &[&file], &command[1..]].concat());
                without_fingerprints(&mut result);
                result
            });
            (results.collect::<Vec<_>>(), text)
        });
        let [(first, one), (second, other)] = results;
        assert_ne!(one, other, "case {case} was not respelled");
        for ((a, b), command) in first.iter().zip(&second).zip(&commands) {
            assert_eq!(a, b, "{command:?} of\n{one}\nand\n{other}");
        }
    }
}
