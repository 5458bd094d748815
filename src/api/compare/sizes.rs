//! The variants and sizes that `compare` uses if the user names none.
//!
//! A *template* is a built-in design that stands for a technology, and a *size* is a number of servers with or
//! without a witness. The *varied* overrides of a design are those for which several values are compared.

use crate::api::Design;
use quorate_analysis::analysis::demand_sizes;
use quorate_core::data::design;
use quorate_core::scenario::library;
use quorate_core::scenario::overrides::WITNESS;
use quorate_core::scenario::question::{self, Lost, NODES, Role};
use quorate_core::scenario::size::Size;
use quorate_runner::experiments::inspect;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

/// The number of servers in the largest of [`Size::usual`].
const LARGEST_USUAL: u16 = 5;

impl Design {
    /// The paths of the designs to compare, if `name` is that of the reference design, `full-copy`, and of no file. An
    /// empty list of `services` is then filled with four of its many services, which its documentation compares and by
    /// which the designs are judged.
    pub fn reference_variants(name: &Path, services: &mut Vec<String>) -> Option<Vec<PathBuf>> {
        let (family, variants, counted) = library::REFERENCE;
        if name.is_file() || name.to_string_lossy().trim_start_matches('@') != family {
            return None;
        }
        if services.is_empty() {
            services.extend(counted.map(str::to_owned));
        }
        Some(
            variants
                .map(|variant| format!("@{family}/{variant}").into())
                .into(),
        )
    }

    /// Expands a template without a stated size into one design for each size: 1, 2, 2 and a witness, 3, 4 and 5
    /// servers as far as its systems allow, or the sizes around what its demand needs.
    ///
    /// The user may have varied an input, which gives several `designs`. If it is a *condition* (such as the MTBF) or a
    /// *goal* (such as the RPO), each of its values gets all sizes. If it is a *choice* of the designer (such as a
    /// timeout), the designs are returned unchanged.
    pub fn to_compare(designs: Vec<Design>) -> Vec<Design> {
        let is_open = |design: &Design| {
            let mut varied = design.varied().iter();
            design.source().is_template()
                && design.scenario().has_nodes
                && !design.is_sized()
                && varied.all(|(path, _)| question::role(path) != Role::Choice)
        };
        // Several designs of one template are cases if they vary only conditions or goals, such as the MTBF. If the
        // user varies a choice, that is the comparison, and no sizes are added.
        let has_cases = designs.iter().all(|design| !design.varied().is_empty());
        let is_one_template = designs.len() == 1 || has_cases && super::is_one_scenario(&designs);
        if !is_one_template || !designs.iter().all(is_open) {
            return designs;
        }
        let with_sizes = |design: &Design| {
            // The overrides that sizing appends are marked as derived, so that results do not list them as the user's.
            let derive = |sized: Design| {
                let added = sized.options().set[design.options().set.len()..].to_vec();
                sized.deriving(added)
            };
            let sized = design.at_sizes(NODES, design.wanted_sizes());
            Some(Vec::from_iter(sized.into_iter().map(derive))).filter(|sized| !sized.is_empty())
        };
        // If any case has no valid size, the designs stay as they were given.
        let sized: Option<Vec<_>> = designs.iter().map(with_sizes).collect();
        sized.map_or(designs, |sized| sized.concat())
    }

    /// Whether the user has stated a size. The short path `nodes` stands for the count of the first group.
    fn is_sized(&self) -> bool {
        let first = self.scenario().groups.first();
        let first_count = first.map(|group| format!("node.{}.count", group.name));
        self.options().set.iter().any(|(path, _)| {
            [NODES, WITNESS].contains(&path.as_str()) || Some(path) == first_count.as_ref()
        })
    }

    /// The usual sizes, unless the demand or the loss to survive needs more.
    fn wanted_sizes(&self) -> Vec<Size> {
        let scenario = self.scenario();
        let never_stops = AtomicBool::new(false);
        // Only the seed of a default run is needed, so its number of runs does not matter.
        let (request, max_runs) = (crate::api::SimulationOptions::default().request(), u64::MAX);
        let seed = request.effort(scenario, max_runs).seed;
        // The servers that each group of nodes needs to carry the peak after the planned loss. None without a demand, or if
        // no number will do.
        let by_group =
            demand_sizes::after_loss(&self.variant(), scenario, seed, &never_stops).flatten();
        // The sizes apply to the first group, which is the one that `nodes` resizes.
        let for_demand = by_group.and_then(|counts| counts.first().copied());
        let plain = |nodes| Size {
            nodes,
            has_witness: false,
        };
        let mut sizes = match for_demand.and_then(|count| u16::try_from(count).ok()) {
            // One fewer shows why that number is needed. Two more are enough for a majority to survive one more
            // failure, whether the number is odd or even.
            Some(needed) if needed >= LARGEST_USUAL => {
                Vec::from_iter((needed - 1..=needed + 2).map(plain))
            }
            _ => Size::usual().to_vec(),
        };
        if let Some(Lost::Nodes(lost)) = scenario.criteria.lost {
            // To survive the loss of so many nodes, a pool needs one server left, and a quorum a majority. Each
            // size is added unless one as large is there.
            let surviving = [lost + 1, 2 * lost + 1]
                .into_iter()
                .filter_map(|count| u16::try_from(count).ok());
            for count in surviving {
                if sizes.iter().all(|size| size.nodes < count) {
                    sizes.push(plain(count));
                }
            }
        }
        sizes
    }

    /// The usual sizes of the group that an override of this path resizes.
    pub(crate) fn usual_sizes_of(&self, path: &str) -> Vec<Design> {
        self.at_sizes(path, Size::usual())
    }

    /// This design at each of the sizes that its systems allow, set through the override `path`.
    fn at_sizes(&self, path: &str, sizes: impl IntoIterator<Item = Size>) -> Vec<Design> {
        let resized = |size: Size| {
            let size = (path.to_owned(), size.to_string());
            let mut set = self.options().set.clone();
            // A template may have a witness of its own, which is removed first. A size such as `2+witness` adds it
            // again.
            set.extend([(WITNESS.to_owned(), false.to_string()), size.clone()]);
            Some(
                self.with_overrides(set)
                    .ok()?
                    .varying([self.varied(), &[size]].concat()),
            )
        };
        let is_large_enough = |resized: &Design| {
            let mut protocols = resized.scenario().protocols.iter();
            protocols.all(|protocol| {
                protocol.nodes.len() >= usize::from(design::of(&protocol.kind).min_nodes)
            })
        };
        sizes
            .into_iter()
            .filter_map(resized)
            .filter(|design| is_large_enough(design) && design.builds())
            .collect()
    }

    /// Whether its model can be built, which checks the values that only a protocol understands.
    pub(crate) fn builds(&self) -> bool {
        inspect::check(self.scenario(), self.files()).is_ok()
    }
}
