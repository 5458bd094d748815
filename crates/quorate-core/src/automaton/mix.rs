//! A fast hash for states, which have some hundred words and are looked up at every step of a
//! search. It is not keyed, because the input is not adversarial.

/// 2^64 over the golden ratio: odd, and its bits follow no pattern.
const FACTOR: u64 = 0x9e37_79b9_7f4a_7c15;

/// Adds a word to a hash.
#[inline]
pub fn mix(hash: u64, word: u64) -> u64 {
    (hash.rotate_left(23) ^ word).wrapping_mul(FACTOR)
}

/// Hashes items of `N` words each, in four independent lanes that the CPU computes in parallel.
#[inline(always)]
pub fn mixed<T: Copy, const N: usize>(items: &[T], words: impl Fn(T) -> [u64; N]) -> u64 {
    let add = |mut hash, item| {
        for word in &words(item) {
            hash = mix(hash, *word);
        }
        hash
    };
    let (fours, rest) = items.as_chunks();
    let mut lanes = [1, 2, 3, 4];
    for &[a, b, c, d] in fours {
        lanes = [
            add(lanes[0], a),
            add(lanes[1], b),
            add(lanes[2], c),
            add(lanes[3], d),
        ];
    }
    let last = rest.iter().copied().fold(items.len() as u64, add);
    lanes.into_iter().fold(last, mix)
}

#[cfg(test)]
mod tests {
    use super::mixed;
    use std::collections::BTreeSet;

    #[test]
    fn hash_depends_on_every_word_and_its_position() {
        for words in 0..10 {
            let indices: Vec<usize> = (0..words).collect();
            let mut seen = BTreeSet::from([mixed(&indices, |_| [0])]);
            for changed in 0..words {
                assert!(seen.insert(mixed(&indices, |index| [u64::from(index == changed)])));
            }
        }
    }
}
