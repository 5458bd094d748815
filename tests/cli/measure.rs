//! The load model against a real HAProxy, a request-level simulator and public post-mortems, and
//! client downtime against real stacks.

mod fluid;
mod haproxy;
mod incidents;
mod model;
mod requests;
mod stack;
mod timeline;
