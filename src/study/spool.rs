//! Buffers finished points as CSV lines in order of arrival: in memory at first, then in an
//! anonymous temporary file. So a million rows take no more memory than ten thousand.

use std::cell::RefCell;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;
use tempfile::SpooledTempFile;

const MAX_MEMORY_BYTES: usize = 8 << 20;

pub struct Spool {
    bytes: RefCell<SpooledTempFile>,
    /// Where the lines of each point begin, and their length.
    spans: Vec<(u64, usize)>,
}

impl Spool {
    /// Spills into the result folder if there is one, because the temporary folder is often in RAM.
    pub fn new(points: usize, folder: Option<&Path>) -> Spool {
        let folder = folder.map_or_else(std::env::temp_dir, Path::to_owned);
        Spool {
            bytes: RefCell::new(tempfile::spooled_tempfile_in(MAX_MEMORY_BYTES, folder)),
            spans: vec![(0, 0); points],
        }
    }

    pub fn has(&self, point: usize) -> bool {
        let (_, length) = self.spans[point];
        length > 0
    }

    pub fn put(&mut self, point: usize, lines: &[u8]) -> io::Result<()> {
        let bytes = self.bytes.get_mut();
        let end = bytes.seek(SeekFrom::End(0))?;
        bytes.write_all(lines)?;
        self.spans[point] = (end, lines.len());
        Ok(())
    }

    pub fn remove(&mut self, point: usize) {
        self.spans[point] = (0, 0);
    }

    /// The lines of a point; empty if it is not stored.
    pub fn get(&self, point: usize) -> io::Result<Vec<u8>> {
        let (begin, length) = self.spans[point];
        let mut lines = vec![0; length];
        if length > 0 {
            let mut bytes = self.bytes.borrow_mut();
            bytes.seek(SeekFrom::Start(begin))?;
            bytes.read_exact(&mut lines)?;
        }
        Ok(lines)
    }

    /// The lines of these points, one after the other.
    pub fn reader(&self, points: impl Iterator<Item = usize>) -> impl Read {
        Lines {
            spool: self,
            points,
            rest: io::Cursor::default(),
        }
    }
}

struct Lines<'a, P> {
    spool: &'a Spool,
    points: P,
    rest: io::Cursor<Vec<u8>>,
}

impl<P: Iterator<Item = usize>> Read for Lines<'_, P> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        while self.rest.position() == self.rest.get_ref().len() as u64 {
            let Some(point) = self.points.next() else {
                return Ok(0);
            };
            self.rest = io::Cursor::new(self.spool.get(point)?);
        }
        self.rest.read(into)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_come_back_in_their_order_from_memory_and_from_the_disk() {
        let mut spool = Spool::new(4, None);
        spool.put(3, b"last").unwrap();
        spool.put(2, &vec![0; MAX_MEMORY_BYTES]).unwrap();
        spool.put(0, b"first ").unwrap();
        spool.remove(2);
        assert!(spool.bytes.borrow().is_rolled());
        assert_eq!(
            io::read_to_string(spool.reader(0..4)).unwrap(),
            "first last"
        );
    }
}
