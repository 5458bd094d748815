//! Converts a document to the blocks that `assets/report/script/sections.js` lays out.

use super::{Annotated, Block, Cell, Document};
use serde_json::{Value, json};

impl Document {
    pub(crate) fn page(&self) -> Vec<Value> {
        let row = |cells: &Vec<Cell>| Vec::from_iter(cells.iter().map(|cell| self.page_cell(cell)));
        let blocks = self.blocks.iter().filter_map(|block| match block {
            Block::Heading(text) => Some(json!({ "heading": text })),
            Block::Paragraph(text)
            | Block::Verdict { text, .. }
            | Block::Aside(text)
            | Block::ListItem(text) => Some(json!({ "paragraph": text })),
            Block::Indented { label, text, .. } | Block::Fact { label, text, .. } => {
                Some(json!({ "paragraph": format!("{label}{text}") }))
            }
            Block::Verbatim(text) => Some(json!({ "verbatim": text })),
            Block::Note(_) | Block::Gap => None,
            Block::Table(table) | Block::Records(table) => Some(json!({
                "header": row(&table.header),
                "rows": Vec::from_iter(table.body().map(row)),
                "bars": table.bars,
            })),
        });
        blocks.collect()
    }

    /// The text of a cell, and a smaller note below it.
    fn page_cell(&self, cell: &Cell) -> [String; 2] {
        let Annotated { text, note } = cell.annotated(self.wording);
        [text, note]
    }
}
