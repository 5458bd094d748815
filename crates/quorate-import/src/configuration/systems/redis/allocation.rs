//! The roles that `redis-cli --cluster create` assigns (`clusterManagerCommandCreate`).

/// The index of each node's master, given the host of each node and `--cluster-replicas`.
pub fn masters<T: PartialEq>(hosts: &[T], replicas: usize) -> Vec<Option<usize>> {
    // The first node of every host, then the second of every host, and so on.
    let mut masters: Vec<usize> = (0..hosts.len()).collect();
    masters.sort_by_cached_key(|&node| {
        let rank = hosts[..node]
            .iter()
            .filter(|host| **host == hosts[node])
            .count();
        (rank, hosts.iter().position(|host| *host == hosts[node]))
    });
    let count = (hosts.len() / replicas.saturating_add(1)).max(1);
    let mut rest = masters.split_off(count.min(hosts.len()));
    if !rest.is_empty() {
        rest.rotate_left(1);
    }
    let mut master_of = vec![None; hosts.len()];
    let wanted = masters
        .iter()
        .flat_map(|master| std::iter::repeat_n(master, replicas));
    for &master in wanted.chain(masters.iter().cycle()).take(rest.len()) {
        let elsewhere = rest.iter().position(|node| hosts[*node] != hosts[master]);
        master_of[rest.remove(elsewhere.unwrap_or(0))] = Some(master);
    }
    // redis-cli swaps at random to get replicas off their master's host; this takes the first swap that helps.
    let is_apart = |node: usize, master: Option<usize>| {
        master.is_some_and(|master| hosts[master] != hosts[node])
    };
    for node in 0..hosts.len() {
        let helps =
            |other: &usize| is_apart(node, master_of[*other]) && is_apart(*other, master_of[node]);
        if !is_apart(node, master_of[node])
            && let Some(other) = (0..hosts.len()).find(helps)
        {
            master_of.swap(node, other);
        }
    }
    master_of
}

/// The master with the fewest replicas.
pub fn least_replicated(master_of: &[Option<usize>]) -> Option<usize> {
    let mut replicas = vec![0; master_of.len()];
    master_of
        .iter()
        .flatten()
        .for_each(|master| replicas[*master] += 1);
    (0..master_of.len())
        .filter(|at| master_of[*at].is_none())
        .min_by_key(|at| replicas[*at])
}

#[cfg(test)]
mod tests {
    use super::masters;

    #[test]
    fn replicas_are_rotated_and_the_extra_one_goes_to_the_first_master() {
        assert_eq!(
            masters(&[0; 7], 1),
            [None, None, None, Some(0), Some(0), Some(1), Some(2)]
        );
    }

    #[test]
    fn each_host_gets_one_master_and_the_replica_of_another() {
        assert_eq!(
            masters(&[0, 0, 1, 1, 2, 2], 1),
            [None, Some(4), None, Some(0), None, Some(2)]
        );
    }
}
