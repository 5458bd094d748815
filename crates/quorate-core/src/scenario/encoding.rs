//! Decodes files as editors and spreadsheets save them: UTF-8, UTF-16 and legacy code pages.

use encoding_rs::{
    BIG5, EUC_KR, Encoding, GBK, SHIFT_JIS, UTF_16BE, UTF_16LE, WINDOWS_1250, WINDOWS_1251,
    WINDOWS_1252, WINDOWS_1253, WINDOWS_1254,
};

/// Code pages of Windows. Nothing in a file says which one it has. Numbers, commas, semicolons
/// and quotes are the same in all of them.
const CODE_PAGES: [&Encoding; 9] = [
    WINDOWS_1252,
    EUC_KR,
    SHIFT_JIS,
    GBK,
    BIG5,
    WINDOWS_1250,
    WINDOWS_1251,
    WINDOWS_1253,
    WINDOWS_1254,
];

/// Decodes UTF-8 or UTF-16. The error is the number of the first invalid line.
pub fn text(bytes: Vec<u8>) -> Result<String, usize> {
    if let Some((encoding, mark)) = utf_16(&bytes) {
        let decoded = encoding.decode_without_bom_handling_and_without_replacement(&bytes[mark..]);
        return decoded.map(|text| text.into_owned()).ok_or(1);
    }
    let text = String::from_utf8(bytes);
    // Classic Mac OS ends lines with a bare CR.
    let text = text.map(|text| {
        if text.contains('\r') && !text.contains('\n') {
            text.replace('\r', "\n")
        } else {
            text
        }
    });
    text.map_err(|error| {
        let valid = &error.as_bytes()[..error.utf8_error().valid_up_to()];
        1 + valid.iter().filter(|byte| **byte == b'\n').count()
    })
}

/// The error message for a file that cannot be decoded.
pub fn no_text(path: &str, line: usize) -> String {
    format!(
        "{path} is not valid UTF-8 at line {line}: save it as UTF-8 (most editors offer this under \"Save as\")"
    )
}

/// The [text] of the file at a path, or why it is none.
pub fn text_of(path: &str, bytes: Vec<u8>) -> Result<String, String> {
    text(bytes).map_err(|line| no_text(path, line))
}

/// Detects UTF-16 and the length of its BOM. Without a BOM, the zeros in Latin letters reveal it.
fn utf_16(bytes: &[u8]) -> Option<(&'static Encoding, usize)> {
    match bytes {
        [0xff, 0xfe, ..] => Some((UTF_16LE, 2)),
        [0xfe, 0xff, ..] => Some((UTF_16BE, 2)),
        [1..=0xff, 0, 1..=0xff, 0, ..] => Some((UTF_16LE, 0)),
        [0, 1..=0xff, 0, 1..=0xff, ..] => Some((UTF_16BE, 0)),
        _ => None,
    }
}

/// All texts that a file may hold: one where it says its encoding, else one for each code page
/// in which it can be read.
pub fn texts(bytes: Vec<u8>) -> Vec<String> {
    match text(bytes.clone()) {
        Ok(text) => vec![text],
        Err(_) => {
            let in_page = |page: &&'static Encoding| {
                let text = page.decode_without_bom_handling_and_without_replacement(&bytes)?;
                Some(text.into_owned())
            };
            CODE_PAGES.iter().filter_map(in_page).collect()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn utf_16_bytes(text: &str, mark: bool) -> Vec<u8> {
        let mark = if mark { "\u{feff}" } else { "" };
        let units = format!("{mark}{text}");
        units.encode_utf16().flat_map(u16::to_le_bytes).collect()
    }

    #[test]
    fn utf_16_is_read_with_and_without_its_mark() {
        assert_eq!(
            text(utf_16_bytes("a = 1\n", true)).as_deref(),
            Ok("a = 1\n")
        );
        assert_eq!(
            text(utf_16_bytes("a = 1\n", false)).as_deref(),
            Ok("a = 1\n")
        );
        let big: Vec<u8> = "\u{feff}시간"
            .encode_utf16()
            .flat_map(u16::to_be_bytes)
            .collect();
        assert_eq!(text(big).as_deref(), Ok("시간"));
    }

    #[test]
    fn non_utf_8_text_is_rejected_but_offered_in_candidate_code_pages() {
        let (korean, ..) = EUC_KR.encode("시간;2,5\n");
        assert_eq!(text([b"a\n", &*korean].concat()), Err(2));
        assert!(texts(korean.into_owned()).contains(&"시간;2,5\n".to_owned()));
    }
}
