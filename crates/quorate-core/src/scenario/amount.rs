//! Numbers and money as people type them: `5,000`, `5k`, `$5,000/h`, `500만원/시간`.

/// ISO code, other spellings, and what is taken to buy as much hardware as a euro. The rates only
/// scale the example prices, which are rougher than they are.
const CURRENCIES: [(&str, &[&str], f64); 8] = [
    ("EUR", &["€", "유로"], 1.0),
    ("USD", &["$", "달러"], 1.0),
    ("GBP", &["£"], 1.0),
    ("CHF", &[], 1.0),
    ("KRW", &["₩", "원"], 1500.0),
    ("JPY", &["円"], 160.0),
    ("CNY", &["元"], 8.0),
    ("INR", &["₹"], 100.0),
];

/// A longer word comes before its ending.
const MULTIPLIERS: [(&str, f64); 8] = [
    ("k", 1e3),
    ("K", 1e3),
    ("M", 1e6),
    ("천만", 1e7),
    ("백만", 1e6),
    ("천", 1e3),
    ("만", 1e4),
    ("억", 1e8),
];

/// The text without the commas between the thousands of the number that it begins with.
pub fn ungrouped(text: &str) -> String {
    let (whole, rest) = text.split_at(
        text.find(|c: char| !c.is_ascii_digit() && c != ',')
            .unwrap_or(text.len()),
    );
    let mut groups = whole.split(',');
    let begins_well = groups
        .next()
        .is_some_and(|first| (1..=3).contains(&first.len()) && !first.starts_with('0'));
    if begins_well && groups.all(|group| group.len() == 3) {
        whole.replace(',', "") + rest
    } else {
        text.to_owned()
    }
}

pub fn number(text: &str) -> Option<f64> {
    let text = ungrouped(text.trim());
    let scaled = MULTIPLIERS
        .iter()
        .find_map(|(word, factor)| Some((text.strip_suffix(word)?, *factor)));
    let (digits, factor) = scaled.unwrap_or((&text, 1.0));
    Some(digits.trim().parse::<f64>().ok()? * factor)
}

/// Whether the first number is like `5.000`, which is five thousand in much of Europe.
pub fn may_group_with_point(text: &str) -> bool {
    let mut numbers = text.split(|c: char| !c.is_ascii_digit() && c != '.');
    let parts = numbers
        .find(|part| !part.is_empty())
        .and_then(|number| number.split_once('.'));
    parts.is_some_and(|(whole, fraction)| {
        (1..=3).contains(&whole.len()) && !whole.starts_with('0') && fraction.len() == 3
    })
}

/// The ISO code of a currency, and its units for a euro.
pub fn currency(name: &str) -> Option<(&'static str, f64)> {
    let entry = CURRENCIES
        .iter()
        .find(|(code, signs, _)| code.eq_ignore_ascii_case(name) || signs.contains(&name));
    entry.map(|(code, _, rate)| (*code, *rate))
}

/// The text without its currency, and the code of that.
pub(super) fn split_currency(text: &str) -> (String, Option<&'static str>) {
    let capitals = text.to_ascii_uppercase();
    let named = CURRENCIES.iter().find_map(|(code, signs, _)| {
        let (start, length) = [code]
            .into_iter()
            .chain(*signs)
            .find_map(|sign| Some((capitals.find(sign)?, sign.len())))?;
        Some((
            [&text[..start], &text[start + length..]].concat(),
            Some(*code),
        ))
    });
    named.unwrap_or((text.to_owned(), None))
}
