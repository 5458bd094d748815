//! Follows plays, roles and tasks to the files and commands that each host is given. Nothing is executed.

use super::data::{self, Variables};
use super::filters::UNKNOWN;
use super::runs::Runs;
use super::scope::{Known, Project, STEP, Scope, copy_into};
use super::{containers, lines, loops, registered};
use crate::configuration::intake::{Tree, folder, joined};
use crate::configuration::machines::is_self;
use crate::configuration::source::{Generated, Place, Source, file_name};
use crate::configuration::syntax::shape::is_among;
use crate::data::import;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Roles, blocks and files of tasks inside each other.
const MAX_DEPTH: usize = 16;
/// Words of conditions that only adapt a task to the distribution, or skip work that is already done.
const ROUTINE: &str = "ansible_os_family os_family ansible_distribution distribution \
    ansible_distribution_major_version ansible_service_mgr ansible_pkg_mgr ansible_check_mode \
    stat changed rc failed succeeded";

/// A file as a playbook leaves it on a host.
pub struct Deployed {
    /// The template, file or task that it comes from.
    pub origin: String,
    pub content: Generated,
    pub lacks_values: bool,
}

pub struct Plays<'a> {
    tree: &'a Tree<'a>,
    project: Arc<Project>,
    /// The folder of each role, by its name.
    pub roles: BTreeMap<&'a str, &'a str>,
    /// By host and destination. The commands in a file of tasks count as one script.
    pub files: BTreeMap<(usize, String), Deployed>,
    /// The roles that plays apply, also those that are not in the tree.
    pub applied: BTreeSet<String>,
    /// The hosts that have left the current play.
    ended: BTreeSet<usize>,
    /// Templates that could not be rendered.
    pub failed: BTreeSet<String>,
    /// The keys of the files that depend on an undecided condition.
    pub undecided: BTreeSet<(usize, String)>,
    /// The variables that were set under one.
    undecided_facts: BTreeSet<String>,
    pub runs: Runs,
}

/// Where a task stands.
#[derive(Clone, Copy)]
struct Position<'a> {
    source: &'a Arc<Source>,
    playbook: &'a str,
    role: &'a str,
    depth: usize,
    /// Whether the hosts take turns.
    is_serial: bool,
}

/// The variables in `PATH`, `PATH.yml` or the files of the folder `PATH`.
pub fn variables_at(tree: &Tree<'_>, path: &str) -> Variables {
    let is_it = |one: &&String| {
        let rest = &one[path.len()..];
        ["", ".yml", ".yaml", ".json"].contains(&rest) || rest.starts_with('/')
    };
    let documents = tree
        .starting_with(path)
        .filter(is_it)
        .filter_map(|path| data::parse(&tree.read("", path)?));
    documents
        .flat_map(|document| data::variables(&document))
        .collect()
}

fn with_variables(scopes: &[Scope], variables: Variables) -> Vec<Scope> {
    let (mut scopes, layer) = (scopes.to_vec(), Arc::new(variables));
    if !layer.is_empty() {
        scopes
            .iter_mut()
            .for_each(|scope| scope.overrides.push(Arc::clone(&layer)));
    }
    scopes
}

fn identifiers(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_')
}

/// Whether a task may run. A condition that cannot be evaluated is taken to hold.
fn passes(scope: &mut Scope, task: &Value) -> bool {
    data::list(&task["when"]).iter().all(|condition| {
        // Ansible substitutes templates first, as in `inventory_hostname == "{{ primary }}"`.
        let mut condition = data::text(condition);
        for (open, close) in [("\"{{", "}}\""), ("'{{", "}}'")] {
            if condition.matches(open).count() == condition.matches(close).count() {
                condition = condition.replace(open, "((").replace(close, ") ~ \"\")");
            }
        }
        let value = scope.evaluate(&condition);
        let is_open = |part: &str| {
            !identifiers(part).any(|word| is_among(word, ROUTINE))
                && scope.evaluate(part).is_none_or(|value| !value.is_true())
        };
        scope.is_undecided |= value.is_none() && condition.split(" and ").any(is_open);
        scope.is_conditional |= value.is_none();
        // An INI inventory gives `false` as text, whose truth depends on the release of Ansible.
        let is_off = value
            .as_ref()
            .and_then(|value| value.as_str())
            .is_some_and(|text| is_among(text, "false"));
        scope.is_undecided |= is_off;
        !is_off && value.is_none_or(|value| value.is_true())
    })
}

impl<'a> Plays<'a> {
    pub fn new(tree: &'a Tree<'a>, project: &Arc<Project>) -> Plays<'a> {
        let roles = tree
            .hosts
            .keys()
            .filter_map(|path| Some(path.rsplit_once("/tasks/main.y")?.0));
        Plays {
            tree,
            project: Arc::clone(project),
            roles: roles.map(|path| (file_name(path), path)).collect(),
            files: BTreeMap::new(),
            applied: BTreeSet::new(),
            ended: BTreeSet::new(),
            failed: BTreeSet::new(),
            undecided: BTreeSet::new(),
            undecided_facts: BTreeSet::new(),
            runs: Runs::default(),
        }
    }

    /// `limit`: the only hosts that run it, in turn, each with its extra variables.
    pub fn play(
        &mut self,
        source: &Arc<Source>,
        play: &Value,
        limit: Option<&BTreeMap<usize, Value>>,
    ) -> Option<()> {
        self.ended.clear();
        let playbook = folder(&source.path);
        let at = Position {
            source,
            playbook,
            role: playbook,
            depth: 0,
            is_serial: limit.is_some() || play.get("serial").or(play.get("throttle")).is_some(),
        };
        let mut any = Scope::new(&self.project, 0, &Arc::from([]));
        any.overrides.push(Arc::new(
            data::list(&play["vars"])
                .iter()
                .flat_map(data::variables)
                .collect(),
        ));
        for name in data::list(&play["vars_files"]) {
            let file = any
                .data(name)
                .and_then(|name| self.find(at, "vars", &data::text(&name)));
            any.overrides.extend(
                file.and_then(|file| data::parse(&file))
                    .map(|all| Arc::new(data::variables(&all))),
            );
        }
        // The roles of a play see each other's defaults.
        for role in data::list(&play["roles"]) {
            let path = self.role_folder(&role_name(role), at);
            any.defaults.extend(
                path.and_then(|path| self.role_variables(&path, "defaults"))
                    .map(Arc::new),
            );
        }
        let patterns = Vec::from_iter(
            data::list(&any.data(&play["hosts"])?)
                .iter()
                .map(data::text),
        );
        let hosts: Arc<[usize]> = self.project.inventory.select(&patterns.join(",")).into();
        let mut scopes = Vec::new();
        for host in hosts.iter() {
            self.project
                .spend(STEP * (1 + any.defaults.len() + any.overrides.len()))?;
            let mut scope = Scope::new(&self.project, *host, &hosts);
            (scope.defaults, scope.overrides) = (any.defaults.clone(), any.overrides.clone());
            if let Some(limit) = limit {
                let Some(extra) = limit.get(host) else {
                    continue;
                };
                self.project.spend(extra.to_string().len())?;
                let known = data::variables(extra)
                    .into_iter()
                    .filter(|(_, value)| !value.is_null());
                scope.overrides.push(Arc::new(known.collect()));
            }
            scopes.push(scope);
        }
        self.tasks(&play["pre_tasks"], &scopes, at);
        for role in data::list(&play["roles"]) {
            self.role(role, &scopes, at);
        }
        self.tasks(&play["tasks"], &scopes, at);
        self.tasks(&play["post_tasks"], &scopes, at);
        Some(())
    }

    fn role_folder(&self, name: &str, at: Position<'_>) -> Option<String> {
        let near =
            [format!("roles/{name}"), name.to_owned()].map(|path| joined(at.playbook, &path));
        let near = near.into_iter().find(|path| {
            self.tree
                .starting_with(&format!("{path}/tasks/"))
                .next()
                .is_some()
        });
        let short = file_name(name).rsplit('.').next()?;
        // A role from Galaxy is often kept under the name of its repository.
        let names = [
            file_name(name),
            short,
            &format!("ansible-role-{short}"),
            &format!("ansible-{short}"),
        ];
        near.or_else(|| {
            names
                .iter()
                .find_map(|name| Some((*self.roles.get(name)?).to_owned()))
        })
    }

    fn role_variables(&self, role: &str, kind: &str) -> Option<Variables> {
        self.project.spend(STEP)?;
        let variables = variables_at(self.tree, &format!("{role}/{kind}/main"));
        self.project
            .spend(serde_json::to_vec(&variables).ok()?.len())?;
        Some(variables)
    }

    fn role(&mut self, call: &Value, scopes: &[Scope], at: Position<'_>) -> Option<()> {
        let name = data::text(&scopes.first()?.data(&role_name(call).into())?);
        let Some(role) = self.role_folder(&name, at) else {
            if scopes.iter().any(|scope| passes(&mut scope.clone(), call)) {
                self.applied.insert(name);
            }
            return None;
        };
        let at = Position {
            role: &role,
            depth: at.depth + 1,
            ..at
        };
        self.project
            .spend(STEP * scopes.len())
            .filter(|()| at.depth < MAX_DEPTH)?;
        let mut variables = self.role_variables(&role, "vars")?;
        variables.extend(
            data::variables(call)
                .into_iter()
                .filter(|(key, _)| key != "role" && key != "name"),
        );
        variables.extend(data::variables(&call["vars"]));
        let defaults = Arc::new(self.role_variables(&role, "defaults")?);
        let mut scopes = with_variables(scopes, variables);
        scopes.retain_mut(|scope| {
            scope.defaults.push(Arc::clone(&defaults));
            passes(scope, call)
        });
        scopes.first()?;
        self.applied.insert(name);
        for dependency in self
            .role_variables(&role, "meta")?
            .get("dependencies")
            .into_iter()
            .flat_map(data::list)
        {
            self.role(dependency, &scopes, at);
        }
        self.include(call["tasks_from"].as_str().unwrap_or("main"), &scopes, at)
    }

    /// Looks for a file where Ansible does; `kind` is its usual folder.
    fn find(&self, at: Position<'_>, kind: &str, name: &str) -> Option<Arc<Source>> {
        self.project.spend(STEP)?;
        let mut bases = vec![at.role, folder(&at.source.path), at.playbook];
        // An absolute path is that of the author's copy of the project.
        let name = match name.starts_with(['/', '~']) {
            true => {
                bases.push(folder(at.playbook));
                file_name(name)
            }
            false => name,
        };
        let paths = bases
            .into_iter()
            .flat_map(|base| [joined(&joined(base, kind), name), joined(base, name)]);
        let mut paths =
            paths.flat_map(|path| ["", ".yml", ".yaml"].map(|suffix| format!("{path}{suffix}")));
        let source = paths.find_map(|path| self.tree.read("", &path))?;
        self.project.spend(source.text.len())?;
        Some(source)
    }

    fn include(&mut self, name: &str, scopes: &[Scope], at: Position<'_>) -> Option<()> {
        let source = &self.find(at, "tasks", name)?;
        self.tasks(&data::parse(source)?, scopes, Position { source, ..at });
        Some(())
    }

    fn tasks(&mut self, tasks: &Value, scopes: &[Scope], at: Position<'_>) {
        let at = Position {
            depth: at.depth + 1,
            ..at
        };
        for task in data::list(tasks).iter().filter(|_| at.depth < MAX_DEPTH) {
            self.task(task, scopes, at);
        }
    }

    /// One scope for each host and each item of the task's loop.
    fn iterations(&self, task: &Value, scopes: &[Scope]) -> Option<Vec<Scope>> {
        self.project.spend(STEP * scopes.len())?;
        let hosts = if task["run_once"] == true {
            scopes.get(..1)?
        } else {
            scopes
        };
        let name = task["loop_control"]["loop_var"].as_str().unwrap_or("item");
        let index = task["loop_control"]["index_var"].as_str().unwrap_or(name);
        let mut all = Vec::new();
        for scope in with_variables(hosts, data::variables(&task["vars"])) {
            let Some(items) = loops::items(task, &scope) else {
                all.push(scope);
                continue;
            };
            for (number, item) in items.iter().enumerate() {
                self.project
                    .spend(STEP * (8 + scope.defaults.len() + scope.overrides.len()))?;
                all.extend(with_variables(
                    std::slice::from_ref(&scope),
                    data::variables(&json!({ index: number, name: item })),
                ));
            }
        }
        all.retain_mut(|scope| !self.ended.contains(&scope.host) && passes(scope, task));
        Some(all)
    }

    fn task(&mut self, task: &Value, scopes: &[Scope], at: Position<'_>) -> Option<()> {
        let scopes = self
            .iterations(task, scopes)
            .filter(|scopes| !scopes.is_empty())?;
        let is_serial = at.is_serial || task.get("throttle").is_some();
        let at = Position { is_serial, ..at };
        self.runs.add(&at.source.path, task, &scopes, is_serial);
        let is_local = task["delegate_to"].as_str().is_some_and(is_self);
        for (module, given) in data::entries(task) {
            let arguments = &given
                .as_str()
                .map_or_else(|| given.clone(), |line| Value::Object(data::pairs(line)));
            let main = |key: &str| arguments.get(key).unwrap_or(given);
            match module.rsplit('.').next()? {
                "block" | "always" => self.tasks(given, &scopes, at),
                "include_role" | "import_role" => _ = self.role(arguments, &scopes, at),
                module @ ("include" | "include_tasks" | "import_tasks" | "include_vars") => {
                    let mut by_file: BTreeMap<String, Vec<Scope>> = BTreeMap::new();
                    for scope in &scopes {
                        for (name, scope) in alternatives(scope, main("file")) {
                            by_file.entry(name).or_default().push(scope);
                        }
                    }
                    for (name, scopes) in by_file {
                        match module {
                            "include_vars" => self.include_variables(&name, &scopes, at),
                            _ => self.include(&name, &scopes, at),
                        };
                    }
                }
                "meta" if given == "end_host" => {
                    let certain = scopes
                        .iter()
                        .filter(|scope| !scope.is_undecided && !scope.is_conditional);
                    self.ended.extend(certain.map(|scope| scope.host));
                }
                "set_fact" => {
                    for scope in &scopes {
                        for (name, value) in data::entries(arguments) {
                            if scope.is_undecided {
                                self.undecided_facts.insert(name.to_owned());
                            }
                            scope.set(name, scope.data(value).unwrap_or_else(|| UNKNOWN.into()));
                        }
                    }
                }
                module @ ("template" | "copy")
                    if !is_local
                        && arguments
                            .get("remote_src")
                            .is_none_or(|value| value == false || value == "no") =>
                {
                    scopes.iter().for_each(|scope| {
                        _ = self.install(module == "template", arguments, scope, at)
                    });
                }
                "lineinfile" | "blockinfile" | "replace" | "ini_file" if !is_local => {
                    scopes
                        .iter()
                        .for_each(|scope| _ = self.edit(arguments, scope, at));
                }
                "docker_container" | "podman_container" if !is_local => {
                    for scope in &scopes {
                        self.start_container(module, arguments, scope, at);
                    }
                }
                "shell" | "command" | "raw" => {
                    let (target, command) =
                        (format!("{}.sh", at.source.path), data::text(main("cmd")));
                    for scope in &scopes {
                        self.append(&target, &command, scope, at);
                        registered::set(task, &command, scope);
                    }
                }
                module => scopes
                    .iter()
                    .for_each(|scope| _ = self.equivalent(module, arguments, scope, at)),
            }
        }
        Some(())
    }

    /// Adds a container to the Compose file that stands for those of a file of tasks.
    fn start_container(
        &mut self,
        module: &str,
        given: &Value,
        scope: &Scope,
        at: Position<'_>,
    ) -> Option<()> {
        let service = containers::service(&scope.data(given)?)?;
        let key = (scope.host, format!("{}/compose.yml", at.source.path));
        if !self.files.contains_key(&key) {
            self.append(&key.1, "services:", scope, at);
        }
        self.project.spend(at.source.text.len() / STEP)?;
        let content = &mut self.files.get_mut(&key)?.content;
        content.is_paraphrase = true;
        content.push(&service, line_of(module, at.source));
        Some(())
    }

    /// Adds the command that does the same as a module.
    fn equivalent(
        &mut self,
        module: &str,
        arguments: &Value,
        scope: &Scope,
        at: Position<'_>,
    ) -> Option<()> {
        let (command, mut scope) = (import::module_command(module)?, scope.clone());
        scope
            .overrides
            .push(Arc::new(data::variables(&json!({ "given": arguments }))));
        let object = arguments.get("path").unwrap_or(&arguments["name"]);
        let object = data::text(scope.data(object).as_ref().unwrap_or(object));
        let target = format!("{}.{module}{object}.sh", at.source.path);
        let mut content = Generated::new(&target, true);
        content.is_paraphrase = true;
        scope
            .render_into(
                command,
                line_of(&format!("{module}:"), at.source),
                &mut content,
            )
            .filter(|known| *known == Known::All && !content.text().trim().is_empty())?;
        self.note_condition(&scope, &target, &arguments.to_string());
        let origin = at.source.path.clone();
        self.files.insert(
            (scope.host, target),
            Deployed {
                origin,
                content,
                lacks_values: false,
            },
        );
        Some(())
    }

    /// Records a file if its task, or a variable in its template, depends on an undecided condition.
    fn note_condition(&mut self, scope: &Scope, target: &str, template: &str) {
        if scope.is_undecided
            || identifiers(template).any(|word| self.undecided_facts.contains(word))
        {
            self.undecided.insert((scope.host, target.to_owned()));
        }
    }

    fn include_variables(&self, name: &str, scopes: &[Scope], at: Position<'_>) -> Option<()> {
        let document = data::parse(&self.find(at, "vars", name)?)?;
        for scope in scopes {
            self.project.spend(document.to_string().len())?;
            data::entries(&document).for_each(|(name, value)| scope.set(name, value.clone()));
        }
        Some(())
    }

    fn install(
        &mut self,
        is_template: bool,
        arguments: &Value,
        scope: &Scope,
        at: Position<'_>,
    ) -> Option<()> {
        let mut target = destination(arguments, scope)?;
        let inline = arguments["content"].as_str();
        let source = match inline {
            Some(_) => Arc::clone(at.source),
            None => {
                let kind = if is_template { "templates" } else { "files" };
                self.find(at, kind, scope.data(&arguments["src"])?.as_str()?)?
            }
        };
        if target.ends_with('/') {
            target.push_str(source.name().trim_end_matches(".j2"));
        }
        let mut content = Generated::new(&target, false);
        let known = match inline {
            Some(text) => scope.render_into(text, line_of(text, &source), &mut content),
            None if is_template => {
                let find = |name: &str| {
                    Some(
                        self.find(
                            Position {
                                source: &source,
                                ..at
                            },
                            "templates",
                            name,
                        )?
                        .text
                        .clone(),
                    )
                };
                scope.render_with(&source.text, 1, &mut content, &find)
            }
            None => Some(copy_into(&source.text, &mut content)),
        };
        let origin = source.path.clone();
        let Some(known) = known else {
            self.failed.insert(origin);
            return None;
        };
        self.note_condition(scope, &target, inline.unwrap_or(&source.text));
        let key = (scope.host, target);
        let is_alternative = scope.is_conditional
            && self
                .files
                .get(&key)
                .is_some_and(|old| old.content.text() != content.text());
        content.is_partial = known == Known::Part || is_alternative;
        self.files.insert(
            key,
            Deployed {
                origin,
                content,
                lacks_values: known != Known::All,
            },
        );
        Some(())
    }

    /// Lines that are put into a file of a package stand for that file. An edit of a deployed file that
    /// cannot be applied makes it uncertain.
    fn edit(&mut self, arguments: &Value, scope: &Scope, at: Position<'_>) -> Option<Known> {
        let key = (scope.host, destination(arguments, scope)?);
        if let Some(file) = self
            .files
            .get_mut(&key)
            .filter(|file| file.origin != at.source.path)
        {
            self.project
                .spend(STEP * STEP + file.content.text().len())?;
            match lines::edited(&file.content, arguments, scope) {
                Some(content) => file.content = content,
                None => file.content.is_partial = true,
            }
            return None;
        }
        self.append(&key.1, &lines::added(arguments)?, scope, at)
    }

    fn append(
        &mut self,
        target: &str,
        text: &str,
        scope: &Scope,
        at: Position<'_>,
    ) -> Option<Known> {
        self.project.spend(at.source.text.len() / STEP)?;
        self.note_condition(scope, target, text);
        let file = self
            .files
            .entry((scope.host, target.to_owned()))
            .or_insert_with(|| Deployed {
                origin: at.source.path.clone(),
                content: Generated::new(target, true),
                lacks_values: false,
            });
        // A command that is only the loop variable stands in the list of items.
        let item = (text == "{{ item }}")
            .then(|| scope.data(&text.into()))
            .flatten();
        let line = item
            .map(|item| line_of(&data::text(&item), at.source))
            .filter(|line| *line > 1);
        scope.render_into(
            text,
            line.unwrap_or_else(|| line_of(text, at.source)),
            &mut file.content,
        )
    }
}

/// The name of an included file. Where it depends on the distribution, those of the common ones.
fn alternatives(scope: &Scope, name: &Value) -> Vec<(String, Scope)> {
    let name_in = |scope: &Scope| Some(scope.data(name)?.as_str()?.split(' ').next()?.to_owned());
    if let Some(name) = name_in(scope) {
        return vec![(name, scope.clone())];
    }
    let assumed = [("Debian", "Ubuntu"), ("RedHat", "CentOS")].map(|(family, distribution)| {
        let facts = json!({
            "ansible_os_family": family,
            "ansible_distribution": distribution,
            "ansible_facts": { "os_family": family, "distribution": distribution },
        });
        let name =
            name_in(with_variables(std::slice::from_ref(scope), data::variables(&facts)).first()?)?;
        let mut scope = scope.clone();
        scope.is_conditional = true;
        Some((name, scope))
    });
    assumed.into_iter().flatten().collect()
}

fn role_name(call: &Value) -> String {
    data::text(call.get("role").or(call.get("name")).unwrap_or(call))
}

fn destination(arguments: &Value, scope: &Scope) -> Option<String> {
    let path = arguments.get("dest").or(arguments.get("path"))?;
    Some(data::text(scope.data(path).as_ref().unwrap_or(path)))
}

/// The line of a file of tasks in which a text begins.
fn line_of(text: &str, source: &Arc<Source>) -> usize {
    let start: String = text.chars().take_while(|c| *c != '\n').take(32).collect();
    let whole = text.lines().next().and_then(|line| source.text.find(line));
    let at = whole
        .or_else(|| source.text.find(&start))
        .unwrap_or_default();
    Place::new(source, at..at).line()
}
