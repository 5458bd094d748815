//! Replaces imported values that a model does not accept by its defaults.

use super::{Draft, Part};

/// Each of them costs one more check of the whole scenario.
const MAX_REFUSED: usize = 32;

impl Draft<'_> {
    /// The text that `write` gives once the refused values are gone. Each becomes a guess.
    pub(super) fn without_refused_values(
        &mut self,
        write: impl Fn(&mut Self) -> String,
        refused_line: &dyn Fn(&str) -> Option<usize>,
    ) -> String {
        let mut text = write(self);
        for _ in 0..MAX_REFUSED {
            let Some(path) = refused_line(&text).and_then(|line| self.remove_value(&text, line))
            else {
                break;
            };
            self.assume_about("value-refused", path);
            text = write(self);
        }
        text
    }

    /// Removes the parameter in a line of the text, and returns its path.
    fn remove_value(&mut self, text: &str, number: usize) -> Option<String> {
        let lines = Vec::from_iter(text.lines().take(number));
        let (key, _) = lines.last()?.split_once(" = ")?;
        let header = lines
            .iter()
            .rfind(|line| line.starts_with('['))?
            .trim_matches(['[', ']']);
        let (_, table) = self.tables.iter_mut().find(|(part, table)| {
            matches!(part, Part::Protocols | Part::Processes)
                && !table.is_list
                && table.header == header
        })?;
        // Names and expressions without a source are the importer's own, and hold the model together.
        let at = table.lines.iter().position(|line| {
            let is_quantity = !line.value.starts_with(['"', '['])
                || line.value[1..].starts_with(char::is_numeric);
            line.key == key && (is_quantity || !line.comment.is_empty())
        })?;
        let source = table.lines.remove(at).comment;
        table.remark(
            format!("{key}: the imported value is not valid; the default is used. {source}")
                .trim_end(),
        );
        Some(format!("{header}.{key}"))
    }
}
