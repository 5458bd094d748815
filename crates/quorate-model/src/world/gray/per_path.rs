//! Reuse of a result for paths of equal quality.

use crate::automaton::gray::Path;
use std::cell::Cell;

/// The last value of one function of a path. An impaired node gives the same quality to the paths to
/// all its peers, and the probabilities of TCP take long to compute.
#[derive(Default)]
pub(crate) struct PerPath<T: Copy>(Cell<Option<(Path, T)>>);

impl<T: Copy> PerPath<T> {
    pub fn get_or(&self, path: &Path, compute: impl FnOnce(&Path) -> T) -> T {
        match self.0.get() {
            Some((last, value)) if last == *path => value,
            _ => {
                let value = compute(path);
                self.0.set(Some((*path, value)));
                value
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_path_of_another_quality_is_computed_again() {
        let (values, healthy) = (PerPath::default(), Path::default());
        let mut lossy = healthy;
        lossy.back.loss = 0.5;
        assert_eq!(values.get_or(&healthy, |_| 1), 1);
        assert_eq!(values.get_or(&healthy, |_| 2), 1);
        assert_eq!(values.get_or(&lossy, |_| 3), 3);
    }
}
