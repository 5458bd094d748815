//! Rewrites what Ansible's Jinja has and minijinja lacks.

/// A template with the same output and the same line numbers.
pub(super) fn translated(template: &str) -> String {
    let header = template
        .lines()
        .next()
        .and_then(|line| line.split_once("#jinja2:"));
    let options = header
        .unwrap_or_default()
        .1
        .to_lowercase()
        .replace([' ', '"', '\''], "");
    let strips = options.contains("lstrip_blocks:true");
    let keeps_breaks = options.contains("trim_blocks:false");
    let mut text = String::new();
    for line in with_else(template).split_inclusive('\n') {
        let is_tag = line.trim_start().starts_with("{%");
        let line = if strips && is_tag {
            line.trim_start()
        } else {
            line
        };
        text.push_str(assignment(line).as_deref().unwrap_or(line));
        if keeps_breaks && text.ends_with(" %}\n") {
            text.insert(text.len() - 1, ' ');
        }
    }
    if let Some((_, rest)) = text.split_once('\n').filter(|_| header.is_some()) {
        text = format!("{{# #}}\n{rest}");
    }
    if text.contains(".append(") {
        text = text
            .replace("= [] ", "= growing_list() ")
            .replace("=[] ", "= growing_list() ");
    }
    text
}

/// `set _ = table.__setitem__(key, value)` as an assignment to the table, since values are immutable.
fn assignment(line: &str) -> Option<String> {
    let (before, arguments) = line.split_once(".__setitem__(")?;
    let (tag, rest) = before.rsplit_once("set ")?;
    let table = rest.split_once('=')?.1.trim();
    Some(format!(
        "{tag}set {table} = {table} | with_entry({arguments}"
    ))
}

/// Gives each inline `if` an `else`, so that its empty result is not taken for an unknown value.
fn with_else(template: &str) -> String {
    let complete = |part: &str| match (part.rsplit_once("{{"), part.strip_suffix("}}")) {
        (Some((_, tag)), Some(open)) if tag.contains(" if ") && !tag.contains("else") => {
            let (open, end) = part.split_at(open.trim_end_matches('-').len());
            let (text, tag) = open.split_at(open.rfind("{{").unwrap_or_default());
            match tag.trim_start_matches(['{', '-', ' ']).starts_with('(') {
                true => part.to_owned(),
                false => format!("{text}{tag} else '' {end}"),
            }
        }
        _ => part.to_owned(),
    };
    template.split_inclusive("}}").map(complete).collect()
}
