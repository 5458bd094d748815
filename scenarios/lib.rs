//! The shipped scenarios as a package, which the build script of `quorate-core` embeds.

/// Where this package was compiled.
pub const FOLDER: &str = env!("CARGO_MANIFEST_DIR");
