//! Lets the program and the Python module run with glibc 2.34. No part of the library.

/// The font reader calls `hypotf`, which would otherwise bind to the version of glibc 2.35.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
#[allow(unsafe_code)]
// SAFETY: it has the signature and the meaning of the C function that it replaces.
#[unsafe(no_mangle)]
extern "C" fn hypotf(x: f32, y: f32) -> f32 {
    libm::hypotf(x, y)
}
