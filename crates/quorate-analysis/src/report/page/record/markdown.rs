//! Lays a decision record out as Markdown.

use super::failures::FailureTable;
use super::{ChosenDesign, Record};
use crate::report::document::Document;
use crate::report::escape::{markdown_cell, table_row};
use quorate_core::diagnostic::{Wording, message};
use serde_json::Value;

/// The names of the saved figures, which lie beside the record.
pub struct FigureFiles<'a> {
    pub causes: &'a str,
    pub claim: &'a str,
    pub diagram: &'a str,
}

impl Record {
    /// `appendix` is Markdown. Without `files`, the record has no pictures.
    pub fn markdown(
        &self,
        files: Option<&FigureFiles<'_>>,
        appendix: &str,
        wording: Wording,
    ) -> String {
        let mut blocks = vec![format!("# {}\n", self.kind)];
        blocks.extend(self.answer_blocks(wording));
        if let Some(files) = files {
            let alt = |code| message(code).text(wording);
            let Record { figures, .. } = self;
            let causes = figures.causes.as_ref();
            blocks.extend(causes.map(|_| image(&alt("figure-causes-title"), files.causes)));
            let claim = figures.claim.as_ref();
            blocks.extend(claim.map(|_| image(&alt("figure-claim-subtitle"), files.claim)));
        }
        if let Some(chosen) = &self.chosen {
            blocks.extend(chosen.blocks(files, wording));
        }
        let title = &self.appendix_title;
        blocks.push(format!(
            "<details>\n<summary>{title}</summary>\n\n{appendix}\n</details>\n"
        ));
        blocks.retain(|block| !block.is_empty());
        blocks.join("\n")
    }

    fn answer_blocks(&self, wording: Wording) -> Vec<String> {
        let mut blocks = Vec::new();
        if let Some((headline, rest)) = self.answer.verdict.split_first() {
            let line = format!(
                "**{}** {}",
                markdown_cell(headline),
                markdown_cell(&rest.join(" "))
            );
            blocks.push(format!("{}\n", line.trim_end()));
        }
        blocks.extend(self.answer.table.as_ref().map(answer_table));
        blocks.push(list(
            self.answer.findings.iter().chain(&self.warnings),
            wording,
        ));
        blocks
    }
}

impl ChosenDesign {
    fn blocks(&self, files: Option<&FigureFiles<'_>>, wording: Wording) -> Vec<String> {
        let mut blocks = Vec::new();
        if let Some(files) = files.filter(|_| self.diagram.is_some()) {
            blocks.push(heading(&self.diagram_title));
            blocks.push(image(&self.diagram_title, files.diagram));
        }
        if let Some(failures) = &self.failures {
            blocks.extend([heading(&failures.title), failure_table(failures)]);
            blocks.push(markdown_cell(&failures.legend.join(" ")) + "\n");
        }
        for section in &self.lists {
            blocks.extend([heading(&section.title), list(&section.items, wording)]);
        }
        blocks
    }
}

fn heading(text: &str) -> String {
    format!("## {}\n", markdown_cell(text))
}

fn image(description: &str, file: &str) -> String {
    format!("![{}]({file})\n", markdown_cell(description))
}

fn list<'a>(items: impl IntoIterator<Item = &'a String>, wording: Wording) -> String {
    let mut document = Document::new(wording);
    for item in items {
        document.list_item(crate::report::document::Cell::new(item));
    }
    document.markdown()
}

fn answer_table(table: &Value) -> String {
    let texts = |row: &Value| {
        let cells = row.as_array().into_iter().flatten();
        Vec::from_iter(cells.map(|cell| cell.as_str().unwrap_or_default().to_owned()))
    };
    let header = texts(&table["header"]);
    let mut text = table_row(&header) + &table_row(vec!["---"; header.len()]);
    let rows = table["rows"].as_array().into_iter().flatten();
    text.extend(rows.map(|row| table_row(texts(row))));
    text
}

/// The command of a row stands below its first cell.
fn failure_table(table: &FailureTable) -> String {
    if table.rows.is_empty() {
        return String::new();
    }
    let mut text = table_row(&table.header) + &table_row(vec!["---"; table.header.len()]);
    for row in &table.rows {
        let mut cells = Vec::from_iter(row.cells.iter().map(|cell| markdown_cell(cell)));
        cells[0] += &format!("<br>{}", markdown_cell(&format!("`{}`", row.command)));
        text += &format!("| {} |\n", cells.join(" | "));
    }
    text
}
