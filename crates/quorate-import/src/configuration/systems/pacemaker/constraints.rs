//! Constraints as pcs writes them: `a then b`, `a with b INFINITY`, `a prefers node1=100`.

use super::{Writer, score};
use crate::configuration::draft::{Draft, Protocol, list};
use crate::configuration::item::Item;

/// Somebody in a constraint, perhaps in the promoted role only.
struct Term {
    /// The resource or group; of a cloned group its members.
    names: Vec<String>,
    promoted: bool,
    /// Is it about its stop?
    stops: bool,
}

impl Writer<'_, '_> {
    pub(super) fn write_constraints(&self, draft: &mut Draft<'_>, protocol: &mut Protocol) {
        let all = [
            ("location", self.locations(draft)),
            ("order", self.orders()),
            ("colocation", self.colocations()),
        ];
        for (key, texts) in all {
            if !texts.is_empty() {
                protocol.table.put(key, list(texts), "");
            }
        }
    }

    /// A scenario clones resources only: a cloned group is its members there, each a clone.
    fn in_scenario(&self, name: &String) -> Vec<String> {
        let mut cloned = self.cloned_groups();
        let group =
            cloned.find(|group| self.configuration.names.get(group.name.as_str()) == Some(name));
        group.map_or(vec![name.clone()], |group| self.names_in(group))
    }

    fn cloned_groups(&self) -> impl Iterator<Item = &Item> {
        let groups = self.configuration.of("group");
        groups.filter(|group| self.configuration.clone_of(&group.name).is_some())
    }

    fn names_in(&self, group: &Item) -> Vec<String> {
        let known = |id: &str| self.configuration.names.get(id).cloned();
        group.words().filter_map(known).collect()
    }

    /// The members of a constraint; none if one of them is unknown here, such as a fence device.
    fn terms(&self, item: &Item) -> Option<Vec<Term>> {
        let term = |member: &Item| {
            let (id, role) = member.value.split_once(':').unwrap_or((&member.value, ""));
            let name = self.configuration.names.get(id)?;
            let mut resources = self.configuration.resources();
            let resource =
                resources.find(|one| self.configuration.names[one.name.as_str()] == *name);
            // Where all instances are promoted, there is no such role in the scenario.
            let has_role =
                resource.is_none_or(|one| self.configuration.promoted_max(&one.name) == 1.0);
            let promoted = ["promote", "promoted", "master"]
                .iter()
                .any(|one| role.eq_ignore_ascii_case(one));
            Some(Term {
                names: self.in_scenario(name),
                promoted: promoted && has_role,
                stops: ["stop", "demote"].contains(&role),
            })
        };
        item.all("member").map(term).collect()
    }

    fn locations(&self, draft: &mut Draft<'_>) -> Vec<String> {
        let mut found = Vec::new();
        for item in self.configuration.of("location") {
            let rsc = item
                .text("rsc")
                .and_then(|id| self.configuration.names.get(id));
            let Some(rsc) = rsc.and_then(|name| self.in_scenario(name).into_iter().next()) else {
                continue;
            };
            for (node, value) in item.all("node").zip(item.all("score")) {
                let machine = draft.machines.meet(&node.value, 0);
                if self.machines.contains(&machine) {
                    let names = draft.nodes(&[machine]);
                    item.used(format!("protocol.{}.location", self.name));
                    found.push(format!(
                        "{rsc} prefers {}={}",
                        names[0],
                        score(&value.value)
                    ));
                }
            }
        }
        found
    }

    fn orders(&self) -> Vec<String> {
        let mut found: Vec<String> = self
            .cloned_groups()
            .map(|group| self.names_in(group).join(" then "))
            .filter(|order| order.contains(" then "))
            .collect();
        for item in self.configuration.of("order") {
            let kind = item.text("kind");
            let is_optional = kind.is_some_and(|kind| !kind.eq_ignore_ascii_case("mandatory"));
            let terms = self.terms(item).filter(|terms| terms.len() > 1);
            let Some(mut terms) = terms.filter(|_| !is_optional && item.text("score") != Some("0"))
            else {
                continue;
            };
            // How things stop says nothing about their start where the order holds in one direction.
            let is_one_way = item.get("symmetrical").is_some_and(|item| !item.is_on());
            let stops = terms.iter().filter(|term| term.stops).count();
            if stops > 0 && (is_one_way || stops < terms.len()) {
                continue;
            }
            // Who stops first starts last.
            if terms.iter().all(|term| term.stops) {
                terms.reverse();
            }
            let word = |term: &Term, name: &String| match term.promoted {
                true => format!("promote {name}"),
                false => name.clone(),
            };
            let words = terms
                .iter()
                .flat_map(|term| term.names.iter().map(move |name| word(term, name)));
            item.used(format!("protocol.{}.order", self.name));
            found.push(words.collect::<Vec<_>>().join(" then "));
        }
        found
    }

    fn colocations(&self) -> Vec<String> {
        let mut found = Vec::new();
        // Who follows whom: sets that say it twice, or in a circle, say it once.
        let mut pairs: Vec<(String, String)> = Vec::new();
        let mut is_new = |name: &String, leader: &String| {
            let mut above = vec![name];
            while let Some(one) = above.pop() {
                if one == leader {
                    return false;
                }
                above.extend(pairs.iter().filter(|(_, of)| of == one).map(|(who, _)| who));
            }
            let pair = (name.clone(), leader.clone());
            let is_new = !pairs.contains(&pair);
            if is_new {
                pairs.push(pair);
            }
            is_new
        };
        for group in self.cloned_groups() {
            for pair in self.names_in(group).windows(2) {
                if is_new(&pair[1], &pair[0]) {
                    found.push(format!("{} with {} INFINITY", pair[1], pair[0]));
                }
            }
        }
        for item in self.configuration.of("colocation") {
            let value = score(item.text("score").unwrap_or("INFINITY"));
            let terms = self.terms(item).unwrap_or_default();
            for pair in terms.windows(2) {
                // In a set of more than two the later ones follow the earlier.
                let [a, b] = if terms.len() == 2 {
                    [&pair[0], &pair[1]]
                } else {
                    [&pair[1], &pair[0]]
                };
                // The first member of a group leads the others; who follows it needs all of them.
                let (Some(name), Some(leader)) = (a.names.first(), b.names.last()) else {
                    continue;
                };
                if !is_new(name, leader) {
                    continue;
                }
                let role = |term: &Term| if term.promoted { "Promoted " } else { "" };
                item.used(format!("protocol.{}.colocation", self.name));
                found.push(format!(
                    "{}{name} with {}{leader} {value}",
                    role(a),
                    role(b)
                ));
            }
        }
        found
    }
}
