//! Helm charts give what `helm template` gives, or a guess that says why they stay unread.

use super::case::Case;
use super::manifests::{lines, workload};
use crate::support::{paths::folder, tools};
use quorate_import::configuration::discovery::{Gathered, gather};
use quorate_import::configuration::hints::Hints;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

const ABOUT: &str = "apiVersion: v2\nname: c\nversion: 1.0.0\nappVersion: 1.10\n";
const VALUES: &str = r#"
zero: 0
three: 3
half: 0.5
million: 1000000
text: abc
empty: ""
none: null
map: {b: 2, a: 1, gone: null}
list: [a, 1, null, {k: null}]
words: [yes, No, on, OFF, y, n, yEs, ~, 010, 0x1F, 1_000, ._1, 1e3, .5, +1, 09, 1.10, 1:30, 2001-01-01, inf]
keys: {y: a, 1: b, 1.5: c}
base: &base {a: 1, b: 1}
merged: {a: 2, <<: *base, b: 2}
template: '{{ include "twice" .Values.text }}{{ .Values.absent }}'
styles: {a10: "", a9: "1", a_: "yes", B: "a: b", c: "it's", d: "'q'", e: "a\nb\n", f: " a\nb", g: "a\tb", h: "1:30",
  i: "2001-01-01", j: "*", k: "-a", l: "a #b", m: {}, o: [], p: [[1, 2], {a: [b], c: {d: é}}], q: "a\n\n", r: "a \nb"}
long: [a very long text that goes on and on until it has passed the eightieth column and is then folded by the writer,
  "{ a very long text that goes on and on until it has passed the eightieth column and is then folded by the writer"]
"#;

/// Templates that must give Helm's text, one in each line.
const EXACT: &str = r#"
{{ range list 0 0.0 1 "" "0" false nil list dict (list 0) }}{{ if . }}t{{ else }}f{{ end }}{{ empty . }}{{ end }}
{{ and .Values.absent .Values.absent.a }} {{ or 1 (fail "no") }} {{ and 1 2 }} {{ or 0 "" }} {{ 0 | and 1 }} {{ not 1 }}
{{ .Values.absent }} {{ .Values.none }} {{ (.Values.absent).a.b }} {{ $a := .Values.absent }}{{ $a.b }}
{{ .Values.three }} {{ .Values.million }} {{ .Values.half }} {{ 1234567.0 }} {{ 0.00001 }} {{ int .Values.million }} {{ -3 }}
{{ .Values.map }} {{ .Values.list }} {{ .Values.words }} {{ .Values.keys }} {{ .Values.merged }} {{ hasKey .Values "none" }}
{{ eq .Values.three 3.0 }} {{ eq .Values.absent "a" }} {{ eq nil nil }} {{ eq 1 2 1 "a" }} {{ ne .Values.map nil }}
{{ lt "a" "b" }} {{ ge .Values.three 3.0 }} {{ gt (len .Values.list) 3 }} {{ le 2 1 }}
{{ print 1 2 "a" 3 nil .Values.million }} {{ toString .Values.absent }} {{ toString .Values.list }}
{{ printf "%s %d %v %q 100%% %d %s %s" "a" 1 .Values.million "\"" .Values.three .Values.three .Values.absent }}
{{ quote .Values.absent }}|{{ quote 1 "a\n\\'é" .Values.million }}|{{ squote .Values.absent }}|{{ squote "a'" true }}
{{ default 1 0 }} {{ default 1 false }} {{ default 1 "a" }} {{ default 1 }} {{ coalesce 0 "" }} {{ ternary 1 2 false }}
{{ required "a" 0 }} {{ required "a" false }} {{ required "a" list }}
{{ toYaml .Values.styles }}
{{ toYaml .Values.long }} {{ toYaml .Values.list }} {{ toYaml .Values.million }} {{ toYaml .Values.absent }} {{ toYaml "a\nb" }}
{{ toJson .Values.list }} {{ dict "b" "<&>" "a" .Values.million "c" | toJson }}
{{ trunc 2 "abc" }} {{ trunc -2 "abc" }} {{ trunc 9 "abc" }} {{ trunc -9 "abc" }} {{ trunc 2 "éa" }}
{{ int "12" }} {{ int "a" }} {{ int 2.9 }} {{ int true }} {{ int nil }} {{ atoi "010" }} {{ atoi "1.5" }}
{{ add 1 "2" 3.9 }} {{ sub 1 2 }} {{ mul 2 3 4 }} {{ div -7 2 }} {{ mod -7 2 }} {{ max 1 .Values.three }} {{ min 4 2 }} {{ add1 1 }}
{{ range 3 }}{{ . }}{{ end }} {{ range $k, $v := .Values.map }}{{ $k }}{{ $v }}{{ end }} {{ range .Values.absent }}{{ else }}e{{ end }}
{{ range $i := until 9 }}{{ if eq $i 1 }}{{ continue }}{{ else if eq $i 3 }}{{ break }}{{ end }}{{ $i }}{{ end }}
{{ with .Values.zero }}a{{ else with .Values.text }}{{ . }}{{ $.Values.three }}{{ end }} {{ if $a := 0 }}{{ else }}{{ $a }}{{ end }}
{{ $a := 1 }}{{ if true }}{{ $a := 2 }}{{ end }}{{ $a }}{{ range until 3 }}{{ $a = add $a . }}{{ end }}{{ $a }}
{{ template "twice" }} {{ template "twice" "a" | upper }} {{ include "twice" nil | len }} {{ tpl .Values.template . | len }}
a {{- 1 -}} b {{-1}} {{- /* }} */ -}} c {{/* d */}} {{ "}}" }} {{ `\n` }}
{{ with.Values.text }}{{ . | upper | }}{{ end }}
{{ .Release }} {{ .Template }} {{ .Chart.Name }} {{ .Chart.Version }} {{ .Chart.AppVersion }} {{ lookup "v1" "Pod" "a" "b" }}
{{ with .Capabilities.KubeVersion }}{{ .Version }} {{ .GitVersion }} {{ .Major }} {{ .Minor }}{{ end }}
{{ range list "apps/v1" "policy/v1beta1" "apps/v1/Deployment" "monitoring.coreos.com/v1" }}{{ $.Capabilities.APIVersions.Has . }} {{ end }}
{{ range list ">=1.21-0 <2.0.0-0" "<1.21-0" ">1.21" "<=1.21" ">= 1.9, <1.21.3" "^1.8-0" "~1.20" "1.21.x" "<1 || =1.21.3" "*" }}{{ semverCompare . "v1.21.3" }} {{ end }}
{{ index .Values.list 1 }} {{ index .Values "map" "x" }} {{ get .Values.map "x" }} {{ join "," .Values.list }} {{ join "," 1 }}
{{ splitList "." "a.b" | last }} {{ first list }} {{ has "a" .Values.list }} {{ append (list 1) 2 }} {{ len "é" }}
{{ kindIs "map" .Values.map }} {{ kindIs "invalid" .Values.none }} {{ typeIs "float64" .Values.three }} {{ typeIs "string" 1 }}
{{ hasSuffix "c" "abc" }} {{ replace "" "-" "ab" }} {{ trimPrefix "a" "aab" }} {{ nindent 2 "a\n\nb" }} {{ trim " a " }}
{{ b64enc "" }} {{ b64enc "a" }} {{ b64enc "ab" }} {{ b64enc "é?>~" }} {{ if randAlphaNum 8 }}t{{ end }}
{{ .Files.Get "a" | sha256sum | trunc 8 | empty }}
"#;

/// Templates that must be declined, each after the word that the guess names.
const DECLINED: &str = r#"
regexFind {{ regexFind "a" "a" }}
set {{ $_ := set .Values "a" 1 }}
block {{ block "a" . }}{{ end }}
.Files.Get {{ .Files.Get "a" }}
$files.Get {{ $files := .Files }}{{ $files.Get "a" }}
.Capabilities.HelmVersion {{ .Capabilities.HelmVersion }}
toYaml {{ toYaml . }}
.Values.absent.a {{ .Values.absent.a }}
.Values.text.a {{ .Values.text.a }}
eq {{ eq .Values.three 3 }}
gt {{ gt .Values.three 1 }}
until {{ until .Values.three }}
range {{ range .Values.three }}{{ end }}
int {{ int "010" }}
index {{ index .Values.list 9 }}
upper {{ upper .Values.absent }}
printf {{ printf "%03d" 1 }}
required {{ required "a" .Values.empty }}
fail {{ fail "a" }}
define {{ include "absent" . }}
else {{ if 0 }}{{ else with 1 }}{{ end }}
semverCompare {{ semverCompare ">1" "2.0.0-rc1" }}
eq {{ if eq (randAlphaNum 1) "a" }}{{ end }}
int {{ sha256sum "a" | trunc 1 | int }}
contains {{ dict "a" (sha256sum "a") | toYaml | contains "0" }}
{{ {{ "secret" 1 }}
"#;

fn write(name: &str, files: &[(impl AsRef<str>, impl AsRef<str>)]) -> PathBuf {
    let root = folder(&format!("helm-{name}")).join("c");
    let usual = [("Chart.yaml", ABOUT), ("values.yaml", VALUES)];
    let own = files
        .iter()
        .map(|(path, text)| (path.as_ref(), text.as_ref()));
    for (path, text) in usual.into_iter().chain(own) {
        let path = root.join(path);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("created");
        std::fs::write(path, text).expect("written");
    }
    root
}

fn read(chart: &Path) -> Gathered {
    gather(&[chart.to_owned()], &[], &Hints::default())
}

/// What the guess about an unread chart names.
fn reason(found: &Gathered) -> Option<&str> {
    let guess = found
        .assumptions
        .iter()
        .find(|guess| guess.key == "unread-chart");
    guess.map(|guess| guess.about.as_str())
}

/// The reason for a chart of which nothing may be read.
fn declined(name: &str, files: &[(&str, &str)]) -> String {
    let found = read(&write(name, files));
    assert_eq!(found.site.files().count(), 0, "{files:?}");
    reason(&found).expect("a guess").to_owned()
}

/// A manifest whose line `shown: ` has the text of a template.
fn showing(template: &str) -> String {
    format!("apiVersion: v1\nkind: ConfigMap\nshown: {{{{ {template} | toJson }}}}\n")
}

fn assert_same_as_helm(chart: &Path, count: usize) {
    let shown = |text: &str| {
        let all = text.lines().filter(|line| line.starts_with("shown: "));
        BTreeSet::from_iter(all.map(str::to_owned))
    };
    let found = read(chart);
    assert_eq!(reason(&found), None);
    let texts = found.site.files().map(|file| &*file.root.place.source.text);
    let ours = shown(&Vec::from_iter(texts).join("\n"));
    assert_eq!(ours.len(), count, "{ours:#?}");
    let Ok(ran) = Command::new("helm")
        .args(["template", "c"])
        .arg(chart)
        .output()
    else {
        return tools::missing("helm", "micromamba install kubernetes-helm=4.2.0");
    };
    assert!(
        ran.status.success(),
        "{}",
        String::from_utf8_lossy(&ran.stderr)
    );
    let theirs = shown(&String::from_utf8_lossy(&ran.stdout));
    let different = Vec::from_iter(ours.symmetric_difference(&theirs));
    assert!(different.is_empty(), "{different:#?}");
}

#[test]
fn templates_give_the_text_that_helm_gives() {
    let mut files = Vec::from_iter(EXACT.trim().lines().enumerate().map(|(number, case)| {
        let definition = format!("{{{{ define \"{number}\" }}}}{number} {case}{{{{ end }}}}");
        let text = definition + &showing(&format!("include \"{number}\" ."));
        (format!("templates/{number}.yaml"), text)
    }));
    let (count, twice) = (
        files.len(),
        r#"{{ define "twice" }}{{ . }}{{ . }}{{ end }}"#,
    );
    files.push(("templates/_a.tpl".into(), twice.into()));
    assert_same_as_helm(&write("exact", &files), count);
}

#[test]
fn files_and_subcharts_count_as_in_helm() {
    let dependencies = "dependencies:
- {name: d, version: 1.x, alias: first}
- {name: a, version: ^1.0.0, alias: second, condition: 'absent,second.use', tags: [back]}
- {name: a, version: 1.0.0, alias: third, tags: [back]}
- {name: a, version: 1.0.0, alias: fourth, condition: fourth.idle}
- {name: lib, version: 1.0.0}";
    let values = "global: {g: 1, m: {a: 1}}\ntags: {back: false}\nfirst: {size: 2, m: {b: 2}}\nb: {enabled: false}";
    let shown =
        &showing(r#"list .Template.Name .Chart.Name .Release.Name .Values (include "who" .)"#);
    let who = |name: &str| format!("{{{{ define \"who\" }}}}{name}{{{{ end }}}}");
    let about = |name: &str| ABOUT.replace("name: c", &format!("name: {name}"));
    let files = [
        ("Chart.yaml", &*format!("{ABOUT}{dependencies}")),
        ("values.yaml", values),
        ("values-production.yaml", "first: {size: 9}"),
        (".helmignore", "# a\n*.bak\nold/\n/templates/b*"),
        ("crds/a.yaml", "apiVersion: v1\nkind: ConfigMap\nshown: 1"),
        ("templates/_a.tpl", &who("")),
        ("templates/_b.tpl", &who("b")),
        ("templates/_c.tpl", &who("c")),
        ("templates/a.txt", shown),
        ("templates/a.bak", shown),
        ("templates/b.yaml", shown),
        ("templates/.a.yaml", shown),
        ("templates/old/a.yaml", shown),
        ("templates/tests/a.yaml", shown),
        ("templates/NOTES.txt", "shown: {{ now }}"),
        ("charts/a/Chart.yaml", &about("a")),
        (
            "charts/a/values.yaml",
            "size: 1\nuse: true\nidle: false\nm: {a: 1, z: null}\nglobal: {g: 2, h: 2, m: {b: 2}}",
        ),
        ("charts/a/templates/a.yaml", &(who("a") + shown)),
        ("charts/d/Chart.yaml", &about("d")),
        ("charts/d/values.yaml", "size: 1\nm: {a: 1}"),
        ("charts/d/templates/a.yaml", shown),
        ("charts/other/Chart.yaml", &about("b")),
        ("charts/other/templates/a.yaml", shown),
        ("charts/lib/Chart.yaml", &(about("lib") + "type: library")),
        ("charts/lib/templates/a.yaml", shown),
    ];
    assert_same_as_helm(&write("files", &files), 5);
}

#[test]
fn an_unsupported_template_construct_is_reported_with_its_line() {
    for (word, case) in DECLINED.lines().filter_map(|line| line.split_once(' ')) {
        let helper = format!("{{{{ define \"a\" }}}}\n{case}{{{{ end }}}}");
        let files = [
            ("templates/_a.tpl", &*helper),
            ("templates/a.yaml", "{{ include `a` . }}"),
        ];
        assert_eq!(
            declined("word", &files),
            format!("c/templates/_a.tpl:2 (`{word}`)"),
            "{case}"
        );
    }
}

#[test]
fn unsupported_input_elsewhere_in_a_chart_is_reported() {
    let needing = |dependency: &str| format!("{ABOUT}dependencies: [{dependency}]");
    for (path, text, expected) in [
        (
            "templates/NOTES.txt",
            "{{ fail `a` }}",
            "c/templates/NOTES.txt:1 (`fail`)",
        ),
        (
            "templates/b.yaml",
            "\n{{ tpl `\n\n{{ now }}` . }}",
            "c/templates/b.yaml:2 (`now`)",
        ),
        (
            "templates/b.yaml",
            "a: b: c",
            "c/templates/b.yaml:1 (`YAML`)",
        ),
        ("values.yaml", "a: !!str 1", "c (`values.yaml`)"),
        ("charts/a-1.0.0.tgz", "\0", "c (`charts/`)"),
        (".helmignore", "!a", "c (`.helmignore`)"),
        ("Chart.yaml", &needing("{name: a}"), "c (`dependencies: a`)"),
        (
            "Chart.yaml",
            &format!("{ABOUT}kubeVersion: <1.20"),
            "c (`kubeVersion`)",
        ),
    ] {
        let files = [("templates/a.yaml", &*showing("1")), (path, text)];
        assert_eq!(declined("outside", &files), expected);
    }
}

#[test]
fn exceeding_a_rendering_limit_is_reported_as_a_guess() {
    for (text, limit) in [
        ("{{ include `c/templates/a.yaml` . }}", "depth > 48"),
        ("{{ tpl `{{ tpl . . }}` `{{ tpl . . }}` }}", "depth > 48"),
        (
            "{{ $a := 1 }}{{ range 99 }}{{ $a = print $a $a }}{{ end }}",
            "work > 32 MiB",
        ),
        (&"{{ $a := 1 }}".repeat(300), "variables > 256"),
        (&"#".repeat(2 << 20), "size > 2 MiB"),
    ] {
        let reason = declined("limit", &[("templates/a.yaml", text)]);
        assert!(reason.contains(limit), "{reason}");
    }
    let chart = |number| {
        let manifest = workload(&format!("web{number}"), "web", "{{ 2 }}", "");
        [
            (format!("{number}/Chart.yaml"), ABOUT.to_owned()),
            (format!("{number}/templates/a.yaml"), manifest),
        ]
    };
    let root = write("many", &Vec::from_iter((10..27).flat_map(chart)));
    std::fs::remove_file(root.join("Chart.yaml")).expect("removed");
    assert_eq!(reason(&read(&root)), Some("26 (`charts > 16`)"));
}

fn zookeeper(name: &str, replicas: &str, more: &[(&str, &str)]) -> Vec<(String, String)> {
    let servers =
        format!("'--servers={{{{ range 3 }}}}{name}-{{{{ . }}}}:2888:3888 {{{{ end }}}}'");
    let members = workload(name, "zookeeper", replicas, &servers);
    let usual = [("Chart.yaml", ABOUT), ("templates/a.yaml", &members)];
    Vec::from_iter(
        usual
            .iter()
            .chain(more)
            .map(|(path, text)| (path.to_string(), text.to_string())),
    )
}

#[test]
fn a_range_of_versions_chooses_the_replicas() {
    let replicas = r#"{{ if semverCompare ">=1.21-0 <2.0.0-0" .Capabilities.KubeVersion.Version }}2{{ else }}1{{ end }}"#;
    let case = Case::of("chart-range", &zookeeper("zk", replicas, &[]));
    assert_eq!(case.running("zookeeper").len(), 2);
    assert_eq!(lines(&case, "Q2048"), [7]);
    assert!(!case.guesses().contains(&"unread-chart"));
}

#[test]
fn documents_are_split_as_by_helm_and_tests_are_left_out() {
    let joined = workload("joined", "web", "2", "").replace("---\n", "---\n{{- `` -}}\n");
    let hooked = |name: &str, event: &str| {
        let annotations = format!("metadata:\n  annotations: {{helm.sh/hook: '{event}'}}\n");
        workload(name, "web", "2", "").replace("metadata:\n", &annotations)
    };
    let text = joined + &hooked("check", "test-success") + &hooked("early", "pre-install, test");
    let case = Case::of(
        "chart-hooks",
        &zookeeper("zk", "3", &[("templates/b.yaml", &text)]),
    );
    assert!(!case.running("pods/joined").is_empty() && !case.running("pods/early").is_empty());
    assert!(case.running("pods/check").is_empty());
}

#[test]
fn extra_values_files_are_reported_but_not_applied() {
    let case = Case::stored("helm-chart");
    assert_eq!(case.running("zookeeper").len(), 3);
    assert!(case.guesses().contains(&"kubernetes-chart-values"));
    assert!(
        case.text().contains("values-prod.yaml") && case.text().contains("helm template CHART -f")
    );
    assert!(!case.json.to_string().contains("not-for-output"));
}

#[test]
fn chart_files_outside_templates_are_not_imported() {
    let example = workload("example", "web", "2", "");
    let others = [
        ("test/a.yaml", &*example),
        ("example.yaml", &example),
        ("templates/plain.yaml", &workload("plain", "web", "2", "")),
        ("files/redis.conf", "port 6379\nappendonly yes\n"),
        ("init/start.sh", "mongod --replSet rs\n"),
    ];
    let case = Case::of("chart-others", &zookeeper("zk", "3", &others));
    assert_eq!(case.running("zookeeper").len(), 3);
    assert!(case.running("pods/example").is_empty() && !case.running("pods/plain").is_empty());

    let mut files = zookeeper("zk", "{{ randInt 1 4 }}", &others);
    let found = read(&write("others", &files));
    assert_eq!(found.site.files().count(), 0);
    assert_eq!(reason(&found), Some("c/templates/a.yaml:7 (`randInt`)"));

    files.push((
        "manifests.yaml".into(),
        format!("# Source: c/a.yaml\n{}", workload("real", "web", "2", "")),
    ));
    let case = Case::of("chart-output", &files);
    assert!(case.running("pods/example").is_empty() && !case.running("pods/real").is_empty());
    assert!(!case.guesses().contains(&"unread-chart"));
}
