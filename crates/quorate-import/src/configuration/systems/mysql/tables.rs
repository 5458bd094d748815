//! The SQL of ProxySQL's admin interface, as the equivalent items of proxysql.cnf.

use crate::configuration::item::Item;
use crate::configuration::syntax::shape::is_among;
use crate::configuration::syntax::tokens::{Token, after, until};

const VARIABLES: &str = "mysql_variables";
const CLUSTER: &str = "writer_hostgroup backup_writer_hostgroup reader_hostgroup offline_hostgroup active max_writers writer_is_also_reader";
/// The tables, with their first columns for an `INSERT` that names none.
const TABLES: [(&str, &str); 8] = [
    ("mysql_servers", "hostgroup_id hostname port"),
    (
        "mysql_replication_hostgroups",
        "writer_hostgroup reader_hostgroup check_type",
    ),
    ("mysql_galera_hostgroups", CLUSTER),
    ("mysql_group_replication_hostgroups", CLUSTER),
    ("mysql_users", "username"),
    ("mysql_query_rules", "rule_id active"),
    ("proxysql_servers", "hostname port"),
    ("scheduler", "id"),
];
/// The other columns that are read.
const NAMED: &str = "active default_hostgroup destination_hostgroup match_digest match_pattern max_replication_lag transaction_persistent";

/// The rows of `INSERT INTO table (columns) VALUES (...), (...)`.
pub fn rows(table: &Token, rest: &[Token]) -> Option<Vec<Item>> {
    let (name, first) = TABLES.iter().find(|(name, _)| table.is(&[name]))?;
    let lines = until(rest, &[";", "into"]).split(|token| token.is(&["\n"]));
    let rest = Vec::from_iter(lines.flat_map(|line| until(line, &["--"])));
    let (head, values) = rest.split_at(rest.iter().position(|token| token.is(&["values"]))?);
    let named = head.iter().filter(|token| !token.is_mark());
    let named = Vec::from_iter(named.map(|token| token.text.as_str()));
    let columns = match named.is_empty() {
        true => first.split(' ').collect(),
        false => named,
    };
    let row = |tuple: &[&Token]| {
        let cells = Vec::from_iter(tuple[1..].split(|token| token.is(&[","])));
        // A comma inside a password or a pattern shifts the later cells.
        let is_shifted = cells.len() > columns.len();
        let cells = cells.into_iter().zip(&columns);
        let cells = cells
            .take_while(|(_, column)| {
                !is_shifted || !is_among(column, "password comment match_digest match_pattern")
            })
            .filter(|(_, column)| is_among(column, first) || is_among(column, NAMED))
            .filter_map(|(cell, column)| {
                let words = Vec::from_iter(cell.iter().map(|token| token.text.as_str()));
                Some(Item::at(column, &words.join(" "), &cell.first()?.place))
            });
        Item::at(name, "", &tuple[0].place).with(cells.collect())
    };
    Some(tuples(&values[1..]).into_iter().map(row).collect())
}

/// Each leading group in parentheses, without its closing one.
fn tuples<'a>(tokens: &'a [&'a Token]) -> Vec<&'a [&'a Token]> {
    let (mut found, mut depth, mut start) = (Vec::new(), 0, 0);
    for (index, token) in tokens.iter().enumerate() {
        match (token.text.as_str(), depth) {
            ("(", 0) => (start, depth) = (index, 1),
            (",", 0) => {}
            (_, 0) => break,
            ("(", _) => depth += 1,
            (")", _) => {
                depth -= 1;
                found.extend((depth == 0).then_some(&tokens[start..index]));
            }
            _ => {}
        }
    }
    found
}

/// The monitor's settings after `SET`: `mysql-NAME = VALUE`, or `variable_value = VALUE WHERE ...`.
pub fn variables(tokens: &[Token]) -> Option<Item> {
    let first = tokens
        .first()
        .filter(|token| token.is(&["variable_value"]) || token.text.starts_with("mysql-"))?;
    let tokens = until(tokens, &[";", "set", "select"]);
    let value = after(tokens, &[&first.text]).filter(|token| !token.is(&["where"]))?;
    let names = tokens
        .iter()
        .filter(|token| token.text != value.text)
        .filter_map(|token| token.text.strip_prefix("mysql-"));
    let names = names.filter(|name| name.starts_with("monitor_") || name.starts_with("shun_"));
    let items = Vec::from_iter(names.map(|name| value.item(name)));
    (!items.is_empty()).then(|| Item::at(VARIABLES, "", &first.place).with(items))
}

/// Puts all variables of a script in one section, as a file has them.
pub fn merge_variables(mut items: Vec<Item>) -> Vec<Item> {
    let sections = items.extract_if(.., |item| item.is(VARIABLES));
    let merged = sections.reduce(|mut all, one| {
        all.items.extend(one.items);
        all
    });
    items.extend(merged);
    items
}
