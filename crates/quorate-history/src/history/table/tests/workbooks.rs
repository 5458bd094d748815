//! Workbooks, written here as small XLSX files.

use super::*;

fn crc_32(bytes: &[u8]) -> u32 {
    let shifted = |crc: u32, _| (crc >> 1) ^ (0xedb8_8320 * (crc & 1));
    !bytes
        .iter()
        .fold(!0, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), shifted))
}

/// A ZIP archive without compression.
fn archive(files: &[(String, String)]) -> Vec<u8> {
    let (mut bytes, mut directory) = (Vec::new(), Vec::new());
    for (name, text) in files {
        let sizes = [
            crc_32(text.as_bytes()),
            text.len() as u32,
            text.len() as u32,
            name.len() as u32,
        ];
        let common = [
            b"\x14\0\0\0\0\0\0\0\x21\0",
            sizes.map(u32::to_le_bytes).as_flattened(),
        ]
        .concat();
        let offset = (bytes.len() as u32).to_le_bytes();
        directory.extend(
            [
                b"PK\x01\x02\x14\0",
                &common[..],
                &[0; 10],
                &offset,
                name.as_bytes(),
            ]
            .concat(),
        );
        bytes.extend([b"PK\x03\x04", &common[..], name.as_bytes(), text.as_bytes()].concat());
    }
    let end = [
        0,
        files.len() as u32 * 0x1_0001,
        directory.len() as u32,
        bytes.len() as u32,
    ];
    [
        &bytes[..],
        &directory,
        b"PK\x05\x06",
        end.map(u32::to_le_bytes).as_flattened(),
        &[0; 2],
    ]
    .concat()
}

/// A sheet for each text with commas. Dates become date cells, and `177min` a cell in `[h]:mm:ss`.
fn workbook(sheets: &[(&str, &str)]) -> Vec<u8> {
    let cell = |text: &str| match (ReadOptions::default().time(text), text.strip_suffix("min")) {
        (Some(time_s), _) => format!("<c s='1'><v>{}</v></c>", time_s / 86_400.0 + 25_569.0),
        (_, Some(minutes)) => {
            format!(
                "<c s='2'><v>{}</v></c>",
                minutes.parse::<f64>().expect("minutes") / 1440.0
            )
        }
        _ => format!("<c t='inlineStr'><is><t>{text}</t></is></c>"),
    };
    let row = |line: &str| {
        format!(
            "<row>{}</row>",
            String::from_iter(line.split(',').map(cell))
        )
    };
    let kind = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
    let (mut files, mut names, mut links) = (Vec::new(), String::new(), String::new());
    for (id, (name, text)) in sheets.iter().enumerate() {
        let rows = String::from_iter(text.lines().map(row));
        let sheet = format!("<worksheet><sheetData>{rows}</sheetData></worksheet>");
        files.push((format!("xl/worksheets/{id}.xml"), sheet));
        names += &format!("<sheet name='{name}' r:id='r{id}'/>");
        links += &format!(
            "<Relationship Id='r{id}' Type='{kind}/worksheet' Target='worksheets/{id}.xml'/>"
        );
    }
    let root =
        format!("<Relationship Id='r' Type='{kind}/officeDocument' Target='xl/workbook.xml'/>");
    let styles = "<xf numFmtId='0'/><xf numFmtId='22'/><xf numFmtId='46'/>";
    let parts = [
        (
            "_rels/.rels",
            format!("<Relationships>{root}</Relationships>"),
        ),
        (
            "xl/workbook.xml",
            format!("<workbook xmlns:r='{kind}'><sheets>{names}</sheets></workbook>"),
        ),
        (
            "xl/_rels/workbook.xml.rels",
            format!("<Relationships>{links}</Relationships>"),
        ),
        (
            "xl/styles.xml",
            format!("<styleSheet><cellXfs>{styles}</cellXfs></styleSheet>"),
        ),
    ];
    files.extend(parts.map(|(name, text)| (name.to_owned(), text)));
    archive(&files)
}

#[test]
fn date_cells_and_duration_cells_are_read() {
    assert_is_clean(
        workbook(&[("a", &format!("Outages\n\n{CLEAN}Total,3"))]),
        &options(),
    );
    let durations = "node,start,downtime,cause\ndb1,2024-03-05 14:30,177min,disk\n\
        db2,2024-03-25 23:15,90min,power\ndb1,2024-11-02 00:05,2160min,disk";
    assert_is_clean(workbook(&[("a", durations)]), &options());
}

#[test]
fn all_sheets_that_list_outages_are_read_unless_one_is_named() {
    let work = "node,start,end\ndb3,2024-12-01 10:00,2024-12-01 11:00";
    let bytes = workbook(&[
        ("Summary", "year,count\n2024,3"),
        ("Incidents", CLEAN),
        ("Maintenance", work),
    ]);
    let all = history(&bytes, &options());
    assert_eq!(listed(&all)[3], "db3 12-01 10:00 60 planned");
    assert_says(&all, "record-sheets-merged");
    assert_says(&all, "record-sheets-skipped");
    assert_is_clean(&bytes, &with(|o| o.sheet = Some("incidents".into())));
    let error = try_read(&bytes, &with(|o| o.sheet = Some("x".into()))).expect_err("no such sheet");
    assert!(
        error
            .to_string()
            .contains("`Summary`, `Incidents` or `Maintenance`"),
        "{error}"
    );
}

#[test]
fn a_workbook_that_would_unpack_to_too_much_is_refused() {
    let mut bytes = workbook(&[("a", CLEAN)]);
    let entry = bytes
        .windows(4)
        .position(|mark| mark == b"PK\x01\x02")
        .expect("a directory");
    bytes[entry + 27] = 0x40;
    assert!(try_read(&bytes, &options()).is_err_and(|error| error.is("record-too-large")));
}
