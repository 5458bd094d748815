//! Lays a decision record out as Markdown.

use super::failures::FailureTable;
use super::{ChosenDesign, Record};
use crate::report::document::{Cell, Document};
use crate::report::escape::{markdown_cell, table_row};
use crate::report::text::summary::{LabelledLine, TableTexts};
use quorate_core::diagnostic::{Wording, message};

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
            let causes = self.figures.causes.as_ref();
            blocks.extend(causes.map(|_| image(&alt("figure-causes-title"), files.causes)));
            let claim = self.figures.claim.as_ref();
            blocks.extend(claim.map(|_| image(&alt("figure-claim-subtitle"), files.claim)));
        }
        if let Some(chosen) = &self.chosen {
            blocks.extend(chosen.blocks(files, wording));
        }
        let title = &self.appendix_title;
        blocks.push(format!(
            "<details>\n<summary>{title}</summary>\n\n{appendix}\n</details>\n"
        ));
        blocks.retain(|block| !block.trim().is_empty());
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
        if let Some(table) = &self.answer.table {
            blocks.extend([
                answer_table(table, wording),
                paragraph(&table.legend.join(" ")),
            ]);
        }
        let fact = |fact: &LabelledLine| format!("- **{}:** {}", fact.label, paragraph(&fact.text));
        blocks.push(self.answer.facts.iter().map(fact).collect());
        blocks.push(paragraph(&self.warnings.join(" ")));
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
            blocks.push(paragraph(&failures.legend.join(" ")));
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

fn paragraph(text: &str) -> String {
    markdown_cell(text) + "\n"
}

fn list(items: &[String], wording: Wording) -> String {
    let mut document = Document::new(wording);
    items
        .iter()
        .for_each(|item| document.list_item(Cell::new(item)));
    document.markdown()
}

/// The chosen column is marked in words.
fn answer_table(table: &TableTexts, wording: Wording) -> String {
    let mut header = Vec::from_iter(table.header.iter().map(|cell| markdown_cell(cell)));
    if let Some(chosen) = table.chosen {
        header[chosen] += &format!(" ({})", message("page-recommended").text(wording));
    }
    let mut text = escaped_row(&header) + &table_row(vec!["---"; header.len()]);
    text.extend(table.rows.iter().map(table_row));
    text
}

fn escaped_row(cells: &[String]) -> String {
    format!("| {} |\n", cells.join(" | "))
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
        text += &escaped_row(&cells);
    }
    text
}
