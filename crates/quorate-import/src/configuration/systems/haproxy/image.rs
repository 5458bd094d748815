//! The variables of the image eeacms/haproxy.

use crate::configuration::container::Container;
use crate::configuration::formats::haproxy::FORMAT;
use crate::configuration::item::Item;
use crate::configuration::machines::{bare, port_of};
use crate::configuration::site::File;

/// The haproxy.cfg that the image writes, unless the container brings its own.
pub fn from_container(container: &Container) -> Vec<File> {
    let has_file = container.has_file(FORMAT.name);
    let is_generated = container.image_name() == "haproxy" && !has_file;
    let Some(backends) = container.variable("BACKENDS").filter(|_| is_generated) else {
        return Vec::new();
    };
    let fixed = |key: &str, value: &str| Item::at(key, value, &backends.place);
    let setting = |key: &str, name: &str, default: &str| match container.variable(name) {
        Some(item) => Item::at(key, &item.value, &item.place),
        None => fixed(key, default),
    };
    let checks = vec![
        setting("inter", "INTER", "2s"),
        setting("fall", "FALL", "3"),
        setting("rise", "RISE", "2"),
    ];
    let mode = setting(
        "mode",
        "BACKENDS_MODE",
        &setting("", "FRONTEND_MODE", "http").value,
    );
    let mut items = vec![
        fixed(
            "bind",
            &format!("*:{}", setting("", "FRONTEND_PORT", "5000").value),
        ),
        setting("balance", "BALANCE", "roundrobin"),
        setting("timeout", "TIMEOUT_CONNECT", "5000").named("connect"),
        setting("timeout", "TIMEOUT_CLIENT", "50000").named("client"),
        setting("timeout", "TIMEOUT_SERVER", "50000").named("server"),
        fixed("default-server", "").with(checks),
    ];
    if mode.value == "http" {
        items.push(fixed(
            "option",
            &format!("httpchk {}", setting("", "HTTPCHK", "HEAD /").value),
        ));
    }
    items.push(mode);
    let port = setting("", "BACKENDS_PORT", "80").value;
    items.extend(backends.words().map(|who| {
        let address = port_of(who).map_or(format!("{who}:{port}"), |_| who.to_owned());
        fixed("server", &address)
            .named(&bare(who))
            .with(vec![fixed("check", "")])
    }));
    vec![container.file(
        &FORMAT,
        vec![fixed("listen", "").named("backends").with(items)],
    )]
}
