//! A configuration file of a daemon that is known.

use super::formats::{self, Format};
use super::item::Item;
use super::source::{Place, Problem, Source};
use std::collections::HashMap;
use std::sync::Arc;

/// A file that was recognised.
pub struct File {
    /// What it is.
    pub format: &'static Format,
    /// What it says.
    pub root: Item,
    /// What is wrong with it.
    pub problems: Vec<Problem>,
}

impl File {
    /// Reads a file, if it is one of a daemon that is known here.
    pub fn read(source: &Arc<Source>) -> Option<File> {
        let format = formats::recognise(source.installed_path(), &source.text)?;
        Some(File::read_as(format, source))
    }

    /// Reads a file whose format is known from elsewhere, such as the path at which it is installed.
    pub(crate) fn read_as(format: &'static Format, source: &Arc<Source>) -> File {
        let (items, problems) = format.items(source);
        let root = Item::new("", "", source, 0..0).with(items);
        File {
            format,
            root,
            problems,
        }
    }

    /// A copy that belongs to another host, with all that was included in it.
    pub(crate) fn on_host(&self, host: &str) -> File {
        let mut copies = HashMap::new();
        let mut assign = |place: &mut Place| {
            let copy = copies
                .entry(Arc::as_ptr(&place.source))
                .or_insert_with(|| place.source.on_host(host));
            place.source = Arc::clone(copy);
        };
        let (mut root, mut problems) = (self.root.clone(), self.problems.clone());
        let mut pending = vec![&mut root];
        while let Some(item) = pending.pop() {
            assign(&mut item.place);
            pending.extend(&mut item.items);
        }
        problems.iter_mut().for_each(|one| assign(&mut one.place));
        File {
            format: self.format,
            root,
            problems,
        }
    }

    /// Whether it is a daemon's file with more settings than this. Manifests and Compose files have their own limits.
    #[doc(hidden)]
    pub fn has_more_settings_than(&self, limit: usize) -> bool {
        use super::syntax::shape::Shape;
        self.root.count_inside() > limit
            && self.format.name != "hosts"
            && !matches!(
                self.root.place.source.shape(),
                Shape::Manifest | Shape::Compose
            )
    }

    /// The equivalent of settings that were given at `place` in another form, such as variables.
    pub(crate) fn derived(format: &'static Format, place: &Place, mut items: Vec<Item>) -> File {
        format.mark_times(&mut items);
        File {
            format,
            root: Item::at("", "", place).with(items),
            problems: Vec::new(),
        }
    }

    /// Where it was found.
    pub fn path(&self) -> &str {
        &self.root.place.source.path
    }
}
