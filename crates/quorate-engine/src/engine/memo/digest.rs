//! 128-bit fingerprints that replace whole values as cache keys (hash compaction). They never leave
//! the process.
//!
//! Reference: Wolper and Leroy, "Reliable hashing without collision detection" (1993).

use crate::engine::streams::split_mix;
use std::hash::{Hash, Hasher};

pub type Fingerprint = u128;

/// Two independent 64-bit hash lanes, which the CPU computes in parallel.
struct Digest(u64, u64);

impl Hasher for Digest {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.write_u64(u64::from_le_bytes(*word));
        }
        for byte in rest {
            self.write_u8(*byte);
        }
    }

    #[inline]
    fn write_u8(&mut self, word: u8) {
        self.write_u64(u64::from(word));
    }

    #[inline]
    fn write_u32(&mut self, word: u32) {
        self.write_u64(u64::from(word));
    }

    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }

    #[inline]
    fn write_u64(&mut self, word: u64) {
        // Folding both halves of the product makes each bit depend on all others.
        let fold = |word: u64, factor: u128| {
            let product = u128::from(word) * factor;
            product as u64 ^ (product >> 64) as u64
        };
        self.0 = fold(self.0 ^ word, 0xbf58_476d_1ce4_e5b9);
        self.1 = fold(self.1.wrapping_add(word), 0x94d0_49bb_1331_11eb);
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

pub fn digest(value: &impl Hash) -> Fingerprint {
    let mut digest = Digest(split_mix(1), split_mix(2));
    value.hash(&mut digest);
    u128::from(split_mix(digest.0)) << 64 | u128::from(split_mix(digest.1))
}

#[cfg(test)]
mod tests {
    use super::digest;
    use std::collections::BTreeSet;

    #[test]
    fn both_lanes_distinguish_values_order_and_list_boundaries() {
        let (mut high, mut low) = (BTreeSet::new(), BTreeSet::new());
        for number in 0..4096u64 {
            let words = [number & 15, (number >> 4 & 15) << 60, number >> 8];
            for end in 0..=3 {
                let result = digest(&words.split_at(end));
                assert!(high.insert((result >> 64) as u64) && low.insert(result as u64));
            }
        }
    }
}
