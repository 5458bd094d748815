//! The examples of the manual are run: each `$ quorate ...` line of a `console` block must print
//! exactly the lines below it. A `toml NAME` or `csv NAME` block is a file for the page's commands.
//!
//! `UPDATE_README=1 cargo test --test project readme::` rewrites the output.

use std::path::{Path, PathBuf};
use std::process::Command;

const BLOCK: &str = "```console\n";
const PROMPT: &str = "$ quorate ";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// All Markdown files of the manual, as paths from the repository's root.
fn pages() -> Vec<String> {
    fn walk(folder: &Path, pages: &mut Vec<String>) {
        for entry in std::fs::read_dir(folder).expect("a folder") {
            let path = entry.expect("an entry").path();
            if path.is_dir() {
                walk(&path, pages);
            } else if path.extension().is_some_and(|extension| extension == "md") {
                let relative = path.strip_prefix(root()).expect("in the repository");
                pages.push(relative.to_string_lossy().into_owned());
            }
        }
    }
    let top = [
        "README.md",
        "README.ko.md",
        "CHANGELOG.md",
        "CONTRIBUTING.md",
    ];
    let mut pages = Vec::from(top.map(str::to_owned));
    walk(&root().join("docs"), &mut pages);
    walk(&root().join("scenarios"), &mut pages);
    walk(&root().join("models"), &mut pages);
    pages
}

fn read(page: &str) -> String {
    std::fs::read_to_string(root().join(page)).expect(page)
}

/// A folder in which the commands of a page work: its files, the shipped designs and studies, and
/// the files of two clusters.
fn folder(name: &str, page: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name.replace('/', "-"));
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("a folder");
    let links = [
        ("scenarios", "scenarios"),
        ("studies", "studies"),
        ("tests/data/clusters/database", "copies"),
        ("tests/measure/stack", "drill"),
    ];
    for (shipped, name) in links {
        std::os::unix::fs::symlink(root().join(shipped), folder.join(name)).expect("a link");
    }
    let files = ["```toml ", "```csv "].map(|fence| page.split(fence).skip(1));
    for block in files.into_iter().flatten() {
        let (file, text) = block.split_once('\n').expect("a name and a text");
        let text = text.split("```").next().unwrap_or_default();
        let file = folder.join(file);
        std::fs::create_dir_all(file.parent().expect("a folder")).expect("a folder");
        std::fs::write(file, text).expect("a file");
    }
    folder
}

/// The standard output of a command line, without the spaces at the ends of lines.
fn run(arguments: &str, folder: &Path) -> String {
    let output = Command::new("sh")
        .arg("-c")
        .arg(format!("\"$QUORATE\" {arguments}"))
        .env("QUORATE", env!("CARGO_BIN_EXE_quorate"))
        .env_remove("CLICOLOR_FORCE")
        .current_dir(folder)
        .output()
        .expect("a shell");
    // A refuted claim or an audit finding is an answer, too.
    assert!(
        matches!(output.status.code(), Some(0 | 1)),
        "{arguments}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    let text = String::from_utf8(output.stdout).expect("text");
    text.lines()
        .map(|line| line.trim_end().to_owned() + "\n")
        .collect()
}

/// The page with what its commands print today.
fn with_current_output(name: &str, page: &str) -> String {
    let folder = folder(name, page);
    let mut parts = page.split(BLOCK);
    let mut current = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (block, text) = part.split_once("```").expect("a block ends");
        assert!(block.starts_with(PROMPT), "{name}: {block}");
        current += BLOCK;
        for arguments in block.lines().filter_map(|line| line.strip_prefix(PROMPT)) {
            current += &format!("{PROMPT}{arguments}\n{}", run(arguments, &folder));
        }
        current += &format!("```{text}");
    }
    current
}

#[test]
fn the_examples_print_what_the_pages_show() {
    let update = std::env::var_os("UPDATE_README").is_some();
    let mut pages = pages();
    pages.retain(|name| read(name).contains(BLOCK));
    assert!(pages.iter().any(|name| name == "docs/tutorial.md"));
    let check = |name: &str| {
        let page = read(name);
        let current = with_current_output(name, &page);
        if update {
            return std::fs::write(root().join(name), current).expect("the page can be written");
        }
        for (shown, printed) in page.split(BLOCK).zip(current.split(BLOCK)) {
            assert_eq!(shown, printed, "{name}");
        }
    };
    std::thread::scope(|scope| {
        for name in &pages {
            scope.spawn(|| check(name));
        }
    });
}

/// The anchors that GitHub gives the headings of a page.
fn anchors(page: &str) -> Vec<String> {
    let anchor = |heading: &str| {
        let title = heading.trim_start_matches('#').trim().to_lowercase();
        let is_kept = |c: &char| c.is_alphanumeric() || " -_".contains(*c);
        title
            .chars()
            .filter(is_kept)
            .collect::<String>()
            .replace(' ', "-")
    };
    let headings = page.lines().filter(|line| line.starts_with('#'));
    headings.map(anchor).collect()
}

/// Whether the file exists, and has a heading with the anchor unless that is empty.
fn leads_somewhere(file: &Path, anchor: &str) -> bool {
    let text = std::fs::read_to_string(file).unwrap_or_default();
    file.exists() && (anchor.is_empty() || anchors(&text).iter().any(|heading| heading == anchor))
}

#[test]
fn links_lead_to_files_and_headings() {
    let mut broken = Vec::new();
    for name in pages() {
        let page = read(&name);
        let prose: String = page.split("```").step_by(2).collect();
        let links = prose.split("](").skip(1);
        for link in links.filter_map(|rest| Some(rest.split_once(')')?.0)) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = match file {
                "" => root().join(&name),
                file => root().join(&name).with_file_name(file),
            };
            if !link.contains("://") && !leads_somewhere(&target, anchor) {
                broken.push(format!("{name}: {link}"));
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

/// The mentions of pages, such as `docs/install.md` or `docs/explanation/methods.md#forecasts`.
fn mentioned_pages(text: &str) -> impl Iterator<Item = &str> {
    let is_in_address = |letter: char| letter.is_ascii_alphanumeric() || "/.#_-".contains(letter);
    let words = text.split(move |letter| !is_in_address(letter));
    words
        .map(|word| word.trim_end_matches('.'))
        .filter(|word| word.starts_with("docs/") && word.contains(".md"))
}

#[test]
fn the_pages_that_messages_and_comments_name_exist() {
    let sources = [
        ("src", "rs"),
        ("crates", "rs"),
        ("examples", "rs"),
        ("tests", "rs"),
        ("python/quorate", "py"),
        ("lab/page", "ts"),
        ("crates/quorate-core/assets", "toml"),
        ("models", "toml"),
        ("studies", "toml"),
    ];
    let (mut count, mut broken) = (0, Vec::new());
    for (folder, extension) in sources {
        for path in crate::wording::files(&root().join(folder), extension) {
            for address in mentioned_pages(&std::fs::read_to_string(&path).expect("a file")) {
                let (page, anchor) = address.split_once('#').unwrap_or((address, ""));
                count += 1;
                if !leads_somewhere(&root().join(page), anchor) {
                    broken.push(format!("{}: {address}", path.display()));
                }
            }
        }
    }
    assert!(count > 20 && broken.is_empty(), "{count} {broken:#?}");
}

fn is_for_contributors(page: &str) -> bool {
    page.starts_with("docs/contributing/")
}

#[test]
fn an_index_lists_every_page() {
    let (manual, contributing) = (read("docs/README.md"), read("CONTRIBUTING.md"));
    let is_listed = |page: &str| {
        if is_for_contributors(page) {
            contributing.contains(&format!("]({page})"))
        } else {
            manual.contains(&format!("]({})", page.trim_start_matches("docs/")))
        }
    };
    let mut missing = pages();
    missing
        .retain(|page| page.starts_with("docs/") && page != "docs/README.md" && !is_listed(page));
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn the_manual_does_not_send_users_to_tests() {
    let mut found = Vec::new();
    for name in pages() {
        if name.starts_with("docs/") && !is_for_contributors(&name) {
            let page = read(&name);
            let phrases = [
                "cargo test",
                "cargo bench",
                ".ci/",
                "/tests/",
                "../crates/",
                "../src/",
            ];
            let present = phrases.into_iter().filter(|phrase| page.contains(phrase));
            found.extend(present.map(|phrase| format!("{name}: {phrase}")));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
