//! Prepares the objects for the rules `in = "manifest"`, and the pods for their daemons' rules.
//! `models/kubernetes/audit.toml` describes the fields and variables that are added here.

use super::daemons::is_official;
use super::objects::{
    Fields, Objects, as_written, bytes, line_at, selects, share_namespace, short,
};
use super::pods::{self, Pod};
use super::{policies, references, schema};
use crate::configuration::declared::{Declared, Field, Group};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::contains_any;
use minijinja::{Value, context};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The bytes of settings that are searched in all pods together.
const MAX_TEXT: usize = 2 << 20;
/// The bytes of manifests and files that are copied for the containers of all pods.
const MAX_COPIED: usize = 32 << 20;
/// The most pods of one workload whose settings are compared.
const MAX_PODS: usize = 6;
/// The most workloads that are linked to one Service or budget.
const MAX_SELECTED: usize = 64;
/// Publishers whose images take their settings as the daemons' readers expect.
const PUBLISHERS: [&str; 7] = [
    "bitnami",
    "confluentinc/",
    "apache/",
    "coreos/",
    "etcd-development/",
    "hashicorp/",
    "proxysql/",
];

/// The summary of an object's workload, and of the cluster that it is a member of.
type Summary<'a> = (&'a Item, Option<&'a Item>);

fn summary<'a>(object: &Item, facts: &'a [Item]) -> Option<Summary<'a>> {
    let is_own = |one: &&Item| {
        one.key == "workload"
            && one.place.span == object.place.span
            && one.place.source.path == object.place.source.path
    };
    facts.iter().find_map(|fact| match fact.key.as_str() {
        "cluster" => Some((fact.items.iter().find(is_own)?, Some(fact))),
        _ => is_own(&fact).then_some((fact, None)),
    })
}

fn template(object: &Item) -> Option<&Item> {
    let inner = object.first_field(&["spec.template", "spec.jobTemplate.spec.template"]);
    Some(inner.unwrap_or(object)).filter(|one| one.has("spec.containers"))
}

/// `adopted` has the daemons' files beside the manifests, by the name of their workload.
pub(super) fn declare(
    all: &[Item],
    objects: &Objects<'_>,
    facts: &[Item],
    adopted: &[(String, Arc<Source>)],
) -> Declared {
    let (mut fields, mut views, mut groups) = (Vec::new(), Vec::new(), BTreeMap::<_, Group>::new());
    let (mut text_room, mut copy_room) = (MAX_TEXT, MAX_COPIED);
    let mut jobs = Vec::new();
    for object in all {
        let (mut root, summary) = (annotated(object, objects), summary(object, facts));
        let spec = template(object).and_then(|one| one.get("spec"));
        if let Some(spec) = spec {
            let pod = Pod {
                spec,
                owner: object,
                objects,
            };
            let own = adopted
                .iter()
                .filter(|(name, _)| name == object.id() && summary.is_some());
            let files = Vec::from_iter(own.map(|(_, file)| Arc::clone(file)));
            root.items.extend(texts(&pod, &files, &mut text_room));
            if let Some((workload, cluster)) = summary {
                root.items.extend(
                    cluster.and_then(|one| {
                        policies::blocked_peers(object, one.word("system"), objects)
                    }),
                );
                let key = (
                    cluster.is_none(),
                    object.word("metadata.namespace"),
                    &cluster.unwrap_or(workload).name,
                );
                let group = groups.entry(key).or_default();
                group.is_partial |= cluster.is_some_and(|one| one.has("partial"))
                    || may_change_settings(&pod, &root);
                group.is_partial |=
                    add_pods(group, &pod, workload, &files, &mut copy_room).is_none();
            }
        }
        let text =
            Vec::from_iter(root.each("text.whole").iter().map(|one| one.value.as_str())).join("\n");
        if root.key == "Job" {
            jobs.extend(spec.map(|spec| {
                (
                    Pod {
                        spec,
                        owner: object,
                        objects,
                    },
                    text.clone(),
                )
            }));
        }
        let field = Field::of(root);
        let value = |item: Option<&Item>| {
            item.map(|one| Field::of(one.clone()).value)
                .unwrap_or_default()
        };
        views.push(context! {
            object => field.value.clone(),
            name => short(object.id()),
            path => object.place.source.path.as_str(),
            pod => value(spec),
            text => text,
            workload => value(summary.map(|(workload, _)| workload)),
            group => value(summary.and_then(|(_, cluster)| cluster)),
        });
        fields.push(field);
    }
    // A Job that names the first pod of a system may set it up.
    for (job, text) in jobs {
        if let Some((_, group)) = groups
            .iter_mut()
            .find(|((.., name), _)| text.contains(&format!("{name}-0")))
        {
            let mut setup = Group::default();
            add_pods(
                &mut setup,
                &job,
                &Item::at("", "", &job.owner.place).named("setup"),
                &[],
                &mut copy_room,
            );
            group.jobs.extend(setup.containers);
        }
    }
    Declared {
        objects: related(all, fields, &views),
        groups: groups.into_values().collect(),
    }
}

/// Gives each object the variables that lead to the others.
fn related(all: &[Item], fields: Vec<Field>, views: &[Value]) -> Vec<(Field, Value)> {
    let mut kinds: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    for field in &fields {
        kinds
            .entry(field.item.key.clone())
            .or_default()
            .push(field.value.clone());
    }
    let templates = Vec::from_iter(
        all.iter()
            .enumerate()
            .filter_map(|(at, one)| Some((at, template(one)?))),
    );
    let mut linked = vec![Vec::new(); all.len()];
    for (at, object) in all.iter().enumerate() {
        let is_selecting = ["Service", "PodDisruptionBudget"].contains(&object.word("kind"));
        if let Some(selector) = object
            .field("spec.selector")
            .filter(|one| is_selecting && !one.items.is_empty())
        {
            let selected = templates.iter().filter(|(other, template)| {
                selects(selector, template) && share_namespace(&all[*other], object)
            });
            for (other, _) in selected.at_most(MAX_SELECTED, "workloads of a Service or budget") {
                linked[at].push(views[*other].clone());
                linked[*other].push(views[at].clone());
            }
        }
    }
    let shared = context! {
        objects => Value::from(kinds),
        manifests => Value::from(views.to_vec()),
        bytes => Value::from_function(|size: Value| bytes(&size.to_string()).unwrap_or_default()),
    };
    let around = views.iter().zip(linked).map(|(view, linked)| {
        let own = context! { linked => Value::from(linked), ..view.clone() };
        minijinja::value::merge_maps([shared.clone(), own])
    });
    fields.into_iter().zip(around).collect()
}

/// A copy of an object under the key of its kind, with the results of the checks as further fields.
fn annotated(object: &Item, objects: &Objects<'_>) -> Item {
    let mut root = object.clone();
    object.word("kind").clone_into(&mut root.key);
    root.items.retain(|one| one.key != "status");
    let added = [schema::flaws(&root), references::resolve(&root, objects)].concat();
    root.items.extend(added);
    let mut claims = object.each("spec.volumeClaimTemplates");
    claims.extend((root.key == "PersistentVolumeClaim").then_some(object));
    root.items.extend(
        claims
            .iter()
            .map(|claim| references::supply(claim, objects)),
    );
    if let Some((selector, template)) = object.field("spec.selector").zip(template(object))
        && !selects(selector, template)
    {
        root.set("foreign_selector", true, &selector.place);
    }
    root
}

/// An item `text` for the variables, each command and each mounted file of each container.
fn texts(pod: &Pod<'_>, adopted: &[Arc<Source>], room: &mut usize) -> Vec<Item> {
    let mut found = Vec::new();
    let mut add = |origin: &str, container: &Item, parts: Vec<&Item>| {
        *room = room.saturating_sub(parts.iter().map(|one| one.value.len()).sum());
        if *room > 0 && !parts.is_empty() {
            found.push(text(origin, container, &parts, pod.objects));
        }
    };
    for container in pod.containers() {
        let mut variables = pod.variables(container);
        for one in &mut variables {
            one.value = format!("{}={}", one.key, one.value);
        }
        add("env", container, variables.iter().collect());
        add(
            "command",
            container,
            container
                .all("command")
                .chain(container.all("args"))
                .collect(),
        );
        for hook in [
            "lifecycle.postStart",
            "lifecycle.preStop",
            "livenessProbe",
            "readinessProbe",
            "startupProbe",
        ] {
            add(
                hook,
                container,
                container.each(&format!("{hook}.exec.command")),
            );
        }
        for (path, entry) in pod.mounted(container) {
            add(&path, container, vec![entry]);
        }
    }
    for file in adopted {
        add(
            "image",
            pod.spec,
            vec![&Item::at("", &file.text, &file.whole())],
        );
    }
    found
}

fn text(origin: &str, container: &Item, parts: &[&Item], objects: &Objects<'_>) -> Item {
    let (mut text, mut whole) = (Item::at("text", "", &parts[0].place), Vec::new());
    for part in parts {
        let lines = as_written(part).lines().map(str::trim).enumerate();
        for (index, line) in lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#')) {
            let place = line_at(&part.place, index);
            text.items.push(Item::at("line", line, &place));
            text.items.extend(
                references::unresolved(line, objects)
                    .map(|why| Item::at("unresolved", why, &place)),
            );
            whole.push(line);
        }
    }
    text.note("whole", whole.join("\n"));
    text.note("origin", origin);
    text.note("container", container.word("name"));
    text.note("is_init", container.key == "initContainers");
    text
}

/// Whether an image of unknown make, a Secret or a script may give the daemon other settings.
fn may_change_settings(pod: &Pod<'_>, annotated: &Item) -> bool {
    let is_known = |one: &Item| {
        let image = one.word("image");
        is_official(one)
            || image.starts_with("haproxy")
            || image.starts_with("consul")
            || contains_any(image, &PUBLISHERS)
    };
    let edits = |text: &Item| {
        let origin = text.word("origin");
        (origin == "command" || origin.ends_with(".sh"))
            && [">", "sed ", "cp ", "export ", "if ", ".sh"]
                .iter()
                .any(|sign| text.word("whole").contains(sign))
    };
    !pod.spec.all("containers").take(1).all(is_known)
        || pod.spec.has("containers.envFrom.secretRef")
        || annotated.all("text").any(edits)
}

/// None if not all pods could be added.
fn add_pods(
    group: &mut Group,
    pod: &Pod<'_>,
    workload: &Item,
    adopted: &[Arc<Source>],
    room: &mut usize,
) -> Option<()> {
    for ordinal in 0..workload.replicas().min(MAX_PODS) {
        for container in pod.containers() {
            let mounted = pod.mounted(container);
            let size: usize = mounted
                .iter()
                .map(|(_, entry)| entry.value.len())
                .chain(adopted.iter().map(|one| one.text.len()))
                .sum();
            *room = room.checked_sub(size + pod.owner.place.source.text.len())?;
            let mut files =
                Vec::from_iter(mounted.iter().map(|(path, entry)| pods::file(path, entry)));
            if files.is_empty() && container.key == "containers" && !adopted.is_empty() {
                files = adopted.to_vec();
                group.is_partial = true;
            }
            group.containers.push((
                pod.service(container, &format!("{}-{ordinal}", workload.name)),
                files,
            ));
        }
    }
    (workload.integer("replicas")? <= MAX_PODS).then_some(())
}
