//! Lays a document out as Markdown.

use super::{Block, Cell, Document, Table};
use crate::report::escape::{markdown_cell, table_row, without_controls};

impl Document {
    pub fn markdown(&self) -> String {
        let block = |block: &Block| match block {
            Block::Heading(text) => format!("### {}\n", markdown_cell(text)),
            Block::Paragraph(text)
            | Block::Verdict { text, .. }
            | Block::Aside(text)
            | Block::Note(text) => paragraph(text),
            Block::ListItem(text) => format!("- {}", paragraph(text)),
            Block::Indented { depth, label, text } => {
                let item = paragraph(&format!("{label}{text}"));
                format!("{}- {item}", "  ".repeat(depth - 1))
            }
            Block::Table(table) | Block::Records(table) => self.markdown_table(table),
            Block::Gap => String::new(),
            Block::Fact { label, text, .. } => paragraph(&format!("{label}{text}")),
            Block::Verbatim(text) => code_block(&without_controls(text)),
        };
        let is_item = |block: &Block| matches!(block, Block::ListItem(_) | Block::Indented { .. });
        let groups = self.blocks.chunk_by(|a, b| is_item(a) && is_item(b));
        groups
            .map(|group| group.iter().map(block).collect())
            .collect::<Vec<String>>()
            .join("\n")
    }

    fn markdown_table(&self, table: &Table) -> String {
        let columns = table.header.len();
        let line = |cells: &Vec<Cell>| {
            let mut texts: Vec<_> = cells.iter().map(|cell| cell.text(self.wording)).collect();
            texts.resize(texts.len().max(columns), String::new());
            let last = texts.split_off(columns - 1).join("; ");
            table_row(texts.iter().chain([&last]).map(|text| text.trim()))
        };
        let mut text = line(&table.header) + &table_row(vec!["---"; columns]);
        text.extend(table.body().map(line));
        text
    }
}

/// Escapes a first character that would begin a heading, a quotation or a list.
fn paragraph(text: &str) -> String {
    let text = markdown_cell(text.trim());
    let escape = if text.starts_with(['#', '>', '-', '+']) {
        "\\"
    } else {
        ""
    };
    format!("{escape}{text}\n")
}

/// Text for a terminal, in a fence that is longer than any run of backticks in it.
fn code_block(text: &str) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    format!("{fence}text\n{}\n{fence}\n", text.trim_end())
}
