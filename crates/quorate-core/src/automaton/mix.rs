//! A quick hash of many words. A state is some hundred of them, and a search asks for the number of
//! each state that it meets; nobody who could choose them wants collisions, so nothing is keyed.

/// 2^64 over the golden ratio: odd, and its bits follow no pattern.
const FACTOR: u64 = 0x9e37_79b9_7f4a_7c15;

/// A word more.
#[inline]
pub fn mix(hash: u64, word: u64) -> u64 {
    (hash.rotate_left(23) ^ word).wrapping_mul(FACTOR)
}

/// The hash of a row of things of `N` words each: four chains side by side, because each link waits for the
/// one before.
#[inline(always)]
pub fn mixed<T: Copy, const N: usize>(all: &[T], words: impl Fn(T) -> [u64; N]) -> u64 {
    let add = |mut hash, one| {
        for word in &words(one) {
            hash = mix(hash, *word);
        }
        hash
    };
    let (fours, rest) = all.as_chunks();
    let mut chains = [1, 2, 3, 4];
    for &[a, b, c, d] in fours {
        chains = [
            add(chains[0], a),
            add(chains[1], b),
            add(chains[2], c),
            add(chains[3], d),
        ];
    }
    let last = rest.iter().copied().fold(all.len() as u64, add);
    chains.into_iter().fold(last, mix)
}

#[cfg(test)]
mod tests {
    use super::mixed;
    use std::collections::BTreeSet;

    #[test]
    fn every_word_counts_and_so_does_its_place() {
        for words in 0..10 {
            let places: Vec<usize> = (0..words).collect();
            let mut seen = BTreeSet::from([mixed(&places, |_| [0])]);
            for changed in 0..words {
                assert!(seen.insert(mixed(&places, |place| [u64::from(place == changed)])));
            }
        }
    }
}
