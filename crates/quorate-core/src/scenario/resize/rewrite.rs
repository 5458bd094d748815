//! Rewrites the values that name members for the resized group.

use super::Resize;
use super::mention::{Form, Mention, Role};
use super::parameters::extrapolate;
use crate::diagnostic::Diagnostic;
use crate::scenario::document::{Entry, Item, Table, Value};
use crate::scenario::error::Result;
use crate::scenario::expression::words;
use crate::scenario::reader;
use crate::sort::Sort;

/// `sources` has, for each node of the resized group, the member that it copies.
pub(super) fn all(
    scenario: &mut Item,
    mentions: &[Mention],
    sources: &[usize],
    resize: &mut Resize,
) -> Result<()> {
    let mut emptied = Vec::new();
    // Backwards, because removing an entry moves those behind it.
    for mention in mentions.iter().rev() {
        let rewriter = Rewriter {
            mention,
            sources,
            resize,
        };
        let item = mention.position.iter().fold(&mut *scenario, descend);
        let is_changed = mention
            .members
            .iter()
            .any(|member| rewriter.copies(*member) != [*member]);
        if !is_changed {
            continue;
        }
        item.value = rewriter.value(item)?;
        if matches!(&item.value, Value::Array(left) if left.is_empty()) {
            if !matches!(mention.role, Role::Domain(_)) {
                return Err(rewriter.removed(mention.members[0]));
            }
            emptied.push(mention);
        }
        resize.rewritten.push(mention.path.clone());
    }
    for mention in emptied {
        // The position of a domain's nodes is: list of domains, domain, field.
        if let Value::Array(domains) = &mut descend(scenario, &mention.position[0]).value {
            let domain = domains.remove(mention.position[1]);
            let name = domain.name().unwrap_or_default();
            resize
                .adjusted
                .push(Diagnostic::note("design-resized-domain-removed").value("name", name));
        }
    }
    Ok(())
}

fn descend<'a>(item: &'a mut Item, index: &usize) -> &'a mut Item {
    match &mut item.value {
        Value::Array(items) => &mut items[*index],
        Value::Table(table) => &mut table.entries[*index].item,
        _ => unreachable!("positions lead through lists and tables"),
    }
}

struct Rewriter<'a> {
    mention: &'a Mention,
    sources: &'a [usize],
    resize: &'a Resize,
}

impl Rewriter<'_> {
    /// The nodes that take a member's place in this value. New nodes do not take over a role
    /// that one member has alone.
    fn copies(&self, member: usize) -> Vec<usize> {
        let Mention {
            members,
            form,
            role,
            ..
        } = self.mention;
        let names_all = members.len() == self.resize.from;
        let is_shared = match form {
            Form::List | Form::Literal => names_all || members.len() > 1 || *role != Role::Other,
            Form::Keys => names_all,
            Form::Text => false,
        };
        let copies = (0..self.sources.len()).filter(|node| self.sources[*node] == member);
        copies
            .take(if is_shared { usize::MAX } else { 1 })
            .collect()
    }

    fn removed(&self, member: usize) -> Box<crate::scenario::error::ScenarioError> {
        let (path, node) = (&self.mention.path, self.resize.node(member));
        let why = format!("`{path}` needs `{node}`, which would be removed");
        self.resize.refusal(path, &self.mention.item.origin, why)
    }

    fn value(&self, item: &Item) -> Result<Value> {
        Ok(match (&item.value, self.mention.form) {
            (Value::Table(table), _) => Value::Table(self.keys(table)?),
            (Value::Text(text), Form::Text) => Value::Text(self.renamed(text)?),
            (Value::Text(text), Form::Literal) => Value::Text(self.literal(text)?),
            _ => {
                let names = reader::texts(item)?.into_iter().map(|(name, _)| name);
                let element = |name| Item::new(Value::Text(name), &item.origin);
                Value::Array(self.names(names).into_iter().map(element).collect())
            }
        })
    }

    /// The list for the new size. New nodes follow the last member; where the list counts down,
    /// as the order of a rolling update may, they precede the first.
    fn names<'n>(&self, names: impl Iterator<Item = &'n str>) -> Vec<String> {
        let members = &self.mention.members;
        let mut added: Vec<usize> = members
            .iter()
            .flat_map(|member| self.copies(*member).into_iter().skip(1))
            .collect();
        added.order();
        let counts_down = members.len() > 1 && members.is_sorted_by(|a, b| a > b);
        let mut list = Vec::new();
        for name in names {
            let Some(member) = self.resize.index(name) else {
                list.push(name.to_owned());
                continue;
            };
            let mut nodes: Vec<usize> = self.copies(member).into_iter().take(1).collect();
            if counts_down && members.first() == Some(&member) {
                nodes.extend(&added);
                nodes.reverse();
            } else if !counts_down && members.last() == Some(&member) {
                nodes.extend(&added);
            }
            list.extend(nodes.into_iter().map(|node| self.resize.node(node)));
        }
        list
    }

    fn literal(&self, text: &str) -> Result<String> {
        let first = words(text).find(|span| self.resize.index(&text[span.clone()]).is_some());
        let inside = first.map_or(0, |span| span.start);
        let start = text[..inside].rfind('{').map_or(0, |brace| brace + 1);
        let end = text[inside..]
            .find('}')
            .map_or(text.len(), |brace| inside + brace);
        let names = self.names(text[start..end].split(',').map(str::trim));
        if names.is_empty() {
            return Err(self.removed(self.mention.members[0]));
        }
        Ok([&text[..start], &names.join(", "), &text[end..]].concat())
    }

    /// The text with the numbers that its members have after others were removed.
    fn renamed(&self, text: &str) -> Result<String> {
        let (mut renamed, mut done) = (String::new(), 0);
        for span in words(text) {
            if let Some(member) = self.resize.index(&text[span.clone()]) {
                let node = self.copies(member).pop();
                let node = node.ok_or_else(|| self.removed(member))?;
                renamed += &text[done..span.start];
                renamed += &self.resize.node(node);
                done = span.end;
            }
        }
        Ok(renamed + &text[done..])
    }

    fn keys(&self, table: &Table) -> Result<Table> {
        let mut entries = Vec::new();
        let mut by_member: Vec<(usize, &Entry)> = Vec::new();
        for entry in &table.entries {
            let key = match self.resize.index(&entry.key) {
                Some(member) => {
                    by_member.push((member, entry));
                    let node = self.copies(member).into_iter().next();
                    node.map(|node| self.resize.node(node))
                }
                None => Some(entry.key.clone()),
            };
            entries.extend(key.map(|key| Entry {
                key,
                ..entry.clone()
            }));
        }
        if self.resize.to > self.resize.from && by_member.len() == self.resize.from {
            by_member.order_by_key(|(member, _)| *member);
            let values: Vec<&Item> = by_member.iter().map(|(_, entry)| &entry.item).collect();
            let path = &self.mention.path;
            let added = extrapolate(&values, self.resize, path, &self.mention.item.origin)?;
            for (node, item) in (self.resize.from..).zip(added) {
                entries.push(Entry::generated(&self.resize.node(node), item));
            }
        }
        Ok(Table { entries })
    }
}
