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
            let text = std::fs::read_to_string(&target).unwrap_or_default();
            let has_anchor =
                anchor.is_empty() || anchors(&text).iter().any(|heading| heading == anchor);
            if !(link.contains("://") || target.exists() && has_anchor) {
                broken.push(format!("{name}: {link}"));
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

#[test]
fn the_index_lists_every_page() {
    let index = read("docs/README.md");
    let pages = pages();
    let missing: Vec<&str> = pages
        .iter()
        .filter_map(|page| page.strip_prefix("docs/"))
        .filter(|page| *page != "README.md" && !index.contains(&format!("]({page})")))
        .collect();
    assert!(missing.is_empty(), "docs/README.md lacks {missing:#?}");
}
