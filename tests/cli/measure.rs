//! The load model against a real HAProxy, a request-level simulator and public post-mortems.

mod fluid;
mod haproxy;
mod incidents;
mod model;
mod requests;
mod timeline;
