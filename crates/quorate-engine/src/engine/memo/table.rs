//! Hash table from fingerprints to indices, with linear probing and key and value in one word. A
//! lookup touches one cache line where a general table touches two, in the innermost loop of large
//! designs.
//!
//! Reference: Knuth, *The Art of Computer Programming*, vol. 3, 2nd ed. (1998), section 6.4.

/// Slots of the direct-mapped front cache: 256 KiB, to stay in the CPU cache beside a model.
const FRONT_CACHE_SLOTS: usize = 1 << 14;

pub struct FingerprintTable {
    /// Upper 96 bits of a fingerprint and a 32-bit value; zero if empty.
    slots: Vec<u128>,
    /// Entries in insertion order. Early entries are the frequent ones, so rehashing in this order
    /// gives them the shortest probes.
    entries: Vec<u128>,
    /// Front cache of recent hits. Only a large table has one, because its frequent entries lie far
    /// apart.
    recent: Vec<u128>,
}

impl Default for FingerprintTable {
    fn default() -> FingerprintTable {
        FingerprintTable {
            slots: vec![0; 64],
            entries: Vec::new(),
            recent: Vec::new(),
        }
    }
}

impl FingerprintTable {
    /// Returns the value, or the free slot where it belongs.
    #[inline(always)]
    fn probe(&self, key: u128) -> Result<u32, usize> {
        let mut index = (key >> 64) as usize;
        loop {
            index &= self.slots.len() - 1;
            match self.slots[index] {
                slot if (slot ^ key) >> 32 == 0 => return Ok(slot as u32),
                0 => return Err(index),
                _ => index += 1,
            }
        }
    }

    #[inline(always)]
    pub fn get(&mut self, key: u128) -> Option<u32> {
        let index = (key >> 64) as usize % FRONT_CACHE_SLOTS;
        match self.recent.get(index) {
            None => self.probe(key).ok(),
            Some(&slot) if (slot ^ key) >> 32 == 0 => Some(slot as u32),
            Some(_) => {
                let number = self.probe(key).ok()?;
                self.recent[index] = entry(key, number);
                Some(number)
            }
        }
    }

    /// Inserts a value. An existing key keeps its old value.
    pub fn insert(&mut self, key: u128, number: u32) {
        let mut first = self.entries.len();
        self.entries.push(entry(key, number));
        // Grow at a load factor of 0.6, which keeps linear probes short.
        if 5 * self.entries.len() > 3 * self.slots.len() {
            self.slots = vec![0; 2 * self.slots.len()];
            first = 0;
            if self.slots.len() > 2 * FRONT_CACHE_SLOTS {
                self.recent.resize(FRONT_CACHE_SLOTS, 0);
            }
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

#[inline]
fn entry(key: u128, number: u32) -> u128 {
    key >> 32 << 32 | u128::from(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_that_share_a_recent_slot_keep_their_numbers() {
        let key = |number: u32| u128::from(number + 1) << 64;
        let (mut table, all) = (FingerprintTable::default(), 0..3 * FRONT_CACHE_SLOTS as u32);
        all.clone()
            .for_each(|number| table.insert(key(number), number));
        for number in all.clone().chain(all.clone().rev()) {
            assert_eq!(table.get(key(number)), Some(number));
        }
        assert_eq!(table.get(key(all.end)), None);
    }

    #[test]
    fn probing_wraps_around_while_the_table_grows() {
        let key = |number: u32| u128::MAX << 64 | u128::from(number) << 32 | 7;
        let mut table = FingerprintTable::default();
        for number in 0..1000 {
            assert_eq!(table.get(key(number)), None);
            table.insert(key(number), number);
        }
        assert!((0..1000).all(|number| table.get(key(number)) == Some(number)));
    }
}
