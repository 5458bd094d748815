//! The sizes of node groups that `plan` may choose from. See `docs/contributing/algorithms.md` for the search.

use crate::analysis::modification::{MAX_NODES, group_sizes};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::nearest::suggestion;
use quorate_core::scenario::question::{Input, NODES};
use quorate_core::scenario::size::Size;
use quorate_core::sort::Sort;

/// By default a group is tried with up to this many nodes more or fewer.
pub(super) const DEFAULT_REACH: u64 = 1;

/// The sizes that the user lists for one node group.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct NodeCounts {
    /// `None` for the first group.
    pub group: Option<String>,
    pub counts: Vec<u64>,
}

/// All sizes that the user lists.
#[derive(Debug, Default, PartialEq)]
pub struct ListedSizes {
    /// Sizes of the whole design, as `compare` takes them.
    pub(super) whole: Vec<Size>,
    pub(super) of_groups: Vec<NodeCounts>,
}

impl ListedSizes {
    /// Parses entries such as `2..5`, `2,2+witness,3` or `db=1..3`.
    pub fn parse(entries: &[String]) -> Result<ListedSizes, Diagnostic> {
        let mut listed = ListedSizes::default();
        for text in entries {
            let invalid = || {
                let invalid = Diagnostic::error("plan-invalid-sizes");
                invalid.value("text", text).value("max", MAX_NODES)
            };
            let (group, list) = match text.split_once('=') {
                // `2..=5` is a range.
                Some((group, list)) if !group.contains('.') => (Some(group.trim()), list),
                _ => (None, text.as_str()),
            };
            let sizes = sizes_in(list).ok_or_else(invalid)?;
            match group {
                None => listed.whole.extend(sizes),
                Some(_) if sizes.iter().any(|size| size.has_witness) => return Err(invalid()),
                Some(group) => listed.of_groups.push(NodeCounts {
                    group: Some(group.to_owned()),
                    counts: sizes.iter().map(|size| u64::from(size.nodes)).collect(),
                }),
            }
        }
        Ok(listed)
    }
}

fn sizes_in(list: &str) -> Option<Vec<Size>> {
    let size = |text: &str| Size::parse(text).filter(|size| u64::from(size.nodes) <= MAX_NODES);
    let mut sizes = Vec::new();
    for value in Input::named(NODES)?
        .read_all(&list.replace("..=", ".."))
        .ok()?
    {
        let (from, to) = value.split_once("..").unwrap_or((&value, &value));
        let (from, to) = (size(from)?, size(to)?);
        if from.nodes > to.nodes || from.has_witness != to.has_witness {
            return None;
        }
        sizes.extend((from.nodes..=to.nodes).map(|nodes| Size { nodes, ..from }));
    }
    Some(sizes)
}

/// For each node group, the sizes to try in ascending order, and whether the user listed them.
pub(super) fn by_group(
    listed: &[NodeCounts],
    scenario: &Scenario,
) -> Result<(Vec<Vec<u64>>, Vec<bool>), Diagnostic> {
    let groups = group_sizes(scenario);
    let names = || groups.iter().map(|(name, _)| name);
    let mut sizes = vec![Vec::new(); groups.len()];
    for NodeCounts { group, counts } in listed {
        let index = match group {
            None => 0,
            Some(group) => names().position(|name| name == group).ok_or_else(|| {
                Diagnostic::error("plan-no-such-group")
                    .value("group", group)
                    .value("help", suggestion(group, names()).unwrap_or_default())
            })?,
        };
        sizes[index].extend(counts);
    }
    let is_listed = sizes.iter().map(|sizes| !sizes.is_empty()).collect();
    for (sizes, (name, now)) in sizes.iter_mut().zip(&groups) {
        if sizes.is_empty() {
            // VM groups keep their size: they are the workload for which the hosts are sized.
            let reach = DEFAULT_REACH * u64::from(!scenario.vms.has_group(name));
            sizes.extend(now.saturating_sub(reach).max(1)..=now + reach);
        }
        sizes.order();
        sizes.dedup();
    }
    Ok((sizes, is_listed))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_are_ranges_or_lists_with_an_optional_group() {
        let parsed = |text: &str| ListedSizes::parse(&[text.to_owned()]);
        let whole = |text| Vec::from_iter(parsed(text).unwrap().whole.iter().map(Size::to_string));
        for text in ["2..4", "2..=4", "2-4", "2, 3, 4"] {
            assert_eq!(whole(text), ["2", "3", "4"], "{text}");
        }
        assert_eq!(whole("2,2+witness"), ["2", "2+witness"]);
        let of_db = NodeCounts {
            group: Some("db".into()),
            counts: vec![3, 5],
        };
        assert_eq!(parsed("db = 3, 5").unwrap().of_groups, [of_db]);
        for text in ["", "0..2", "65", "4..2", "db=", "db=2+witness"] {
            assert!(parsed(text).is_err(), "{text}");
        }
    }
}
