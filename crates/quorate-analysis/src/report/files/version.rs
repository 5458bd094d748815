//! Which stored rows this release continues.

/// The version of the program, as rows and manifests state it.
pub const CURRENT: &str = env!("CARGO_PKG_VERSION");

/// Whether results of that version are continued: those of this release, and of earlier ones with the
/// same first two numbers. A later release may have corrected a model of which this one knows nothing.
pub fn is_continued(version: &str) -> bool {
    continues(CURRENT, version)
}

fn continues(ours: &str, theirs: &str) -> bool {
    fn series_and_patch(version: &str) -> Option<(&str, u64)> {
        let (series, patch) = version.rsplit_once('.')?;
        Some((series, patch.parse().ok()?))
    }
    match (series_and_patch(ours), series_and_patch(theirs)) {
        (Some((series, patch)), Some((other, earlier))) => series == other && earlier <= patch,
        _ => ours == theirs,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_release_continues_the_earlier_ones_of_its_series() {
        for theirs in ["0.1.0", "0.1.9", "0.1.10"] {
            assert!(continues("0.1.10", theirs), "{theirs}");
        }
        for theirs in ["0.1.11", "0.0.1", "0.2.0", "1.1.0", "0.1.2-rc1", "0.1", ""] {
            assert!(!continues("0.1.10", theirs), "{theirs}");
        }
    }
}
