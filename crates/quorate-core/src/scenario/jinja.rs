//! A limit for users' Jinja templates. The template engine bounds nesting, but recurses once for each
//! operator of a chain such as `1 + 1 + ...`, which would overflow the stack.

/// The most operators in one expression, and the most `elif` in one template.
pub const MAX_OPERATORS: usize = 1000;

/// Whether a template has an expression with too many operators.
pub fn has_long_chain(template: &str) -> bool {
    let (mut rest, mut branches) = (template, 0);
    while let Some((_, after)) = rest.split_once('{') {
        rest = after;
        if let Some(tag) = after.strip_prefix(['{', '%']) {
            branches += usize::from(tag.trim_start_matches(['-', '+', ' ']).starts_with("elif"));
            let (operators, length) = scan(tag);
            if operators.max(branches) > MAX_OPERATORS {
                return true;
            }
            rest = &tag[length..];
        }
    }
    false
}

/// The operators of the tag with which a text begins, and the length of that tag.
fn scan(text: &str) -> (usize, usize) {
    let (mut operators, mut depth, mut quote, mut is_escaped) = (0, 0_usize, None, false);
    for (at, sign) in text.char_indices() {
        let is_word = |word: &&str| {
            text[at..].starts_with(word) && !text[..at].ends_with(char::is_alphabetic)
        };
        match (quote, sign) {
            (Some(open), _) => quote = quote.filter(|_| sign != open || is_escaped),
            (_, '"' | '\'') => quote = Some(sign),
            (_, '{') => depth += 1,
            (_, '}') if depth == 0 => return (operators, at),
            (_, '}') => depth -= 1,
            _ if "+-*/%~|.[(<>=".contains(sign) => operators += 1,
            _ => {
                operators += usize::from(["and", "or", "if", "is", "in", "not"].iter().any(is_word))
            }
        }
        is_escaped = sign == '\\' && !is_escaped;
    }
    (operators, text.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_operator_limit_applies_per_template_tag() {
        let many = |part: &str| part.repeat(MAX_OPERATORS + 1);
        for link in [
            "+1",
            " and a",
            "|upper",
            ".a",
            "[0]",
            "~'}}'",
            " if a else b",
        ] {
            assert!(
                has_long_chain(&format!("{{{{ a{} }}}}", many(link))),
                "{link}"
            );
            assert!(
                has_long_chain(&format!("{{% if a{} %}}", many(link))),
                "{link}"
            );
        }
        assert!(has_long_chain(&many("{% elif a %}")));
        assert!(!has_long_chain(&many("server {{ a.b + 1 }} 10.0.0.1;\n")));
        assert!(!has_long_chain(&format!("{{{{ '{}' }}}}", many("."))));
    }
}
