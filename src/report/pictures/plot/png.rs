//! A small PNG encoder for flat charts.
//!
//! plotters encodes PNG only into a file of its own, which it leaves behind blank
//! when drawing fails; charts are finished in memory before any file is touched.
//! Rows are filtered against the row above, which turns a chart into long runs of
//! zeros.

use miniz_oxide::deflate::compress_to_vec_zlib;

/// Higher levels take twice the time for a few per cent.
const LEVEL: u8 = 3;

/// Encodes `rgb` (three bytes a pixel, rows from top to bottom) as a PNG file.
pub(super) fn encode(width: usize, height: usize, rgb: &[u8]) -> Vec<u8> {
    debug_assert_eq!(rgb.len(), width * height * 3);
    let mut file = b"\x89PNG\r\n\x1a\n".to_vec();
    let mut header = Vec::new();
    header.extend((width as u32).to_be_bytes());
    header.extend((height as u32).to_be_bytes());
    // Eight bits a sample, truecolour, deflate, adaptive filters, not interlaced.
    header.extend([8, 2, 0, 0, 0]);
    chunk(&mut file, b"IHDR", &header);
    chunk(
        &mut file,
        b"IDAT",
        &compress_to_vec_zlib(&filtered_up(width * 3, rgb), LEVEL),
    );
    chunk(&mut file, b"IEND", &[]);
    file
}

/// Each row as its difference from the row above (PNG filter type 2).
fn filtered_up(stride: usize, rgb: &[u8]) -> Vec<u8> {
    let mut above = vec![0; stride];
    let mut out = Vec::with_capacity(rgb.len() + rgb.len() / stride.max(1));
    for row in rgb.chunks_exact(stride) {
        out.push(2);
        out.extend(
            row.iter()
                .zip(&above)
                .map(|(now, up)| now.wrapping_sub(*up)),
        );
        above.copy_from_slice(row);
    }
    out
}

fn chunk(file: &mut Vec<u8>, kind: &[u8; 4], data: &[u8]) {
    file.extend((data.len() as u32).to_be_bytes());
    let start = file.len();
    file.extend(kind);
    file.extend(data);
    let check = crc32(&file[start..]);
    file.extend(check.to_be_bytes());
}

fn crc32(bytes: &[u8]) -> u32 {
    !bytes.iter().fold(!0, |crc: u32, byte| {
        (0..8).fold(crc ^ u32::from(*byte), |c, _| {
            (c >> 1) ^ (0xedb8_8320 & (c & 1).wrapping_neg())
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checksums_match_published_values() {
        assert_eq!(crc32(b"123456789"), 0xcbf4_3926);
        assert_eq!(crc32(b"IEND"), 0xae42_6082);
    }

    #[test]
    fn what_is_compressed_can_be_read_back() {
        let file = encode(1, 2, &[10, 20, 30, 11, 20, 29]);
        let data = file.windows(4).position(|kind| kind == b"IDAT").unwrap() + 4;
        let rows = miniz_oxide::inflate::decompress_to_vec_zlib(&file[data..]).unwrap();
        assert_eq!(rows, [2, 10, 20, 30, 2, 1, 0, 255]);
    }

    #[test]
    fn a_blank_page_is_small() {
        let file = encode(1200, 700, &vec![255; 1200 * 700 * 3]);
        assert!(file.len() < 20_000, "{} bytes", file.len());
    }
}
