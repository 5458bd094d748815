//! The variables of the images osixia/keepalived and arcts/keepalived.

use crate::configuration::container::Container;
use crate::configuration::formats::keepalived::FORMAT;
use crate::configuration::item::Item;
use crate::configuration::site::File;

/// The keepalived.conf that the image writes, unless the container brings its own.
pub fn from_container(container: &Container) -> Vec<File> {
    let addresses = list(container, "virtual_ipaddress", "KEEPALIVED_VIRTUAL_IP");
    let has_file = container.has_file(FORMAT.name);
    if has_file || addresses.items.is_empty() {
        return Vec::new();
    }
    let is_osixia = container.variable("KEEPALIVED_VIRTUAL_IPS").is_some();
    let defaults: &[(&str, &str)] = match is_osixia {
        true => &[
            ("virtual_router_id", "51"),
            ("priority", "150"),
            ("nopreempt", ""),
        ],
        false => &[
            ("virtual_router_id", "1"),
            ("priority", "200"),
            ("state", "MASTER"),
        ],
    };
    let mut items = vec![
        addresses,
        list(container, "unicast_peer", "KEEPALIVED_UNICAST_PEER"),
    ];
    items.retain(|list| !list.items.is_empty());
    let keys = [
        "interface",
        "state",
        "priority",
        "advert_int",
        "unicast_src_ip",
        "virtual_router_id",
    ];
    for (key, name) in keys
        .map(|key| (key, key))
        .into_iter()
        .chain([("virtual_router_id", "router_id")])
    {
        let variable = container.variable(&format!("KEEPALIVED_{}", name.to_uppercase()));
        items.extend(variable.map(|item| Item::at(key, &item.value, &item.place)));
    }
    for (key, value) in defaults.iter().chain(&[("interface", "eth0")]) {
        if !items.iter().any(|item| item.is(key)) {
            items.push(Item::at(key, value, &container.place));
        }
    }
    let instance = Item::at("vrrp_instance", "", &container.place);
    vec![container.file(&FORMAT, vec![instance.named("MAIN").with(items)])]
}

/// The addresses in all variables with a prefix, also written as `#PYTHON2BASH:['a', 'b']`.
fn list(container: &Container, key: &str, prefix: &str) -> Item {
    let mut items = Vec::new();
    for variable in container
        .environment
        .iter()
        .filter(|item| item.key.starts_with(prefix))
    {
        let value = variable.value.rsplit("2BASH:").next().unwrap_or_default();
        let entries = value
            .split(',')
            .map(|one| one.trim_matches(['[', ']', '\'', '"', ' ']));
        let entries = entries.filter(|one| !one.is_empty());
        items.extend(entries.map(|one| Item::at("", one, &variable.place)));
    }
    Item::at(key, "", &container.place).with(items)
}
