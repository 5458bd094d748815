//! Numbers by fingerprints: open addressing, with key and value in one word. A general hash table
//! looks at two lines of the cache where this looks at one, in the innermost loop of large designs.

use super::fingerprint::Fingerprint;

pub struct Table {
    /// The upper 96 bits of a fingerprint and the number, or zero.
    slots: Vec<u128>,
    /// The same in the order of their coming. What was seen early is frequent, and keeps the first
    /// choice of slots when the table grows.
    entries: Vec<u128>,
}

impl Table {
    pub fn new() -> Table {
        Table {
            slots: vec![0; 256],
            entries: Vec::new(),
        }
    }

    /// The number, or the slot where it would be.
    #[inline(always)]
    fn probe(&self, key: Fingerprint) -> Result<u32, usize> {
        let mut place = (key >> 64) as usize;
        loop {
            place &= self.slots.len() - 1;
            match self.slots[place] {
                slot if (slot ^ key) >> 32 == 0 => return Ok(slot as u32),
                0 => return Err(place),
                _ => place += 1,
            }
        }
    }

    #[inline(always)]
    pub fn get(&self, key: Fingerprint) -> Option<u32> {
        self.probe(key).ok()
    }

    /// A fingerprint that is known keeps its number.
    pub fn insert(&mut self, key: Fingerprint, number: u32) {
        let mut first = self.entries.len();
        self.entries.push(key >> 32 << 32 | u128::from(number));
        if 5 * self.entries.len() > 3 * self.slots.len() {
            self.slots = vec![0; 2 * self.slots.len()];
            first = 0;
        }
        for &entry in &self.entries[first..] {
            if let Err(free) = self.probe(entry) {
                self.slots[free] = entry;
            }
        }
    }

    pub fn bytes(&self) -> usize {
        size_of_val(&self.slots[..]) + size_of_val(&self.entries[..])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_that_want_the_last_slot_are_told_apart_while_it_grows() {
        let key = |number: u32| u128::MAX << 64 | u128::from(number) << 32 | 7;
        let mut table = Table::new();
        for number in 0..1000 {
            assert_eq!(table.get(key(number)), None);
            table.insert(key(number), number);
        }
        assert!((0..1000).all(|number| table.get(key(number)) == Some(number)));
    }
}
