//! Divides a long test between the jobs of `.ci/long`.

/// With `QUORATE_SHARD=2/3` every third item from the second on, and without it all.
pub fn shard<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    let text = std::env::var("QUORATE_SHARD").unwrap_or_else(|_| "1/1".to_owned());
    let numbers = text
        .split_once('/')
        .and_then(|(own, all)| own.parse().ok().zip(all.parse().ok()));
    let (own, all): (usize, usize) = numbers
        .filter(|(own, all)| (1..=*all).contains(own))
        .expect("QUORATE_SHARD is like 2/3");
    items.into_iter().skip(own - 1).step_by(all)
}
