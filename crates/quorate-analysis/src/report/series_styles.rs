//! Which colour and marker each design gets, in figures and in reports.

use quorate_core::scenario::size::Size;

/// Sizes with a witness that is not usual start here, beyond the plain sizes of any figure.
const WITH_WITNESS: usize = 21;

/// The index of each design's style. If all designs are named after sizes, such as `3 nodes` or
/// `nodes=3`, each has that of its size, whichever others appear.
pub(crate) fn of_sizes(names: &[impl AsRef<str>]) -> Option<Vec<usize>> {
    let usual = Size::usual();
    let index = |name: &str| {
        // A bare number could be the value of any setting.
        let size = Size::parse(name.strip_prefix("nodes=").unwrap_or(name))
            .filter(|_| name.parse::<u16>().is_err())?;
        let beyond = usize::from(size.nodes) + usize::from(size.has_witness) * WITH_WITNESS;
        Some(usual.iter().position(|it| *it == size).unwrap_or(beyond))
    };
    names.iter().map(|name| index(name.as_ref())).collect()
}

/// The index of the style of the design at `position` among `names`.
#[cfg(any(test, feature = "pictures"))]
pub(crate) fn index(names: &[impl AsRef<str>], position: usize) -> usize {
    let of_size = of_sizes(names).and_then(|indices| indices.get(position).copied());
    of_size.unwrap_or(position)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_size_keeps_its_style_in_any_company_and_language() {
        let all = ["1 node", "2 nodes", "2 + witness", "3 nodes", "7 nodes"];
        assert_eq!(of_sizes(&all), Some(vec![0, 1, 2, 3, 7]));
        assert_eq!(of_sizes(&["3노드", "2+위트니스"]), Some(vec![3, 2]));
        assert_eq!(index(&["nodes=3", "nodes=5"], 0), 3);
        assert_eq!(index(&["3 nodes", "corrected"], 0), 0);
        assert_eq!(of_sizes(&["3", "5"]), None);
    }
}
