//! Standard terms that users may type where the format has a key of its own.

/// A key or keyword, what it means, and the terms that lead to it. The first that fits wins.
const SYNONYMS: &[(&str, &str, &str)] = &[
    (
        "mtbf",
        "the mean time between failures",
        "mttf mean_time_between_failures mean_time_to_failure fails_every failure_rate lifetime",
    ),
    (
        "mttr",
        "the mean time to repair",
        "mean_time_to_repair repair_time recovery_time repair_rate",
    ),
    (
        "node",
        "a server or a group of servers",
        "server host machine",
    ),
    (
        "hosts",
        "the nodes on which these virtual machines run",
        "host hypervisor runs_on on",
    ),
    ("memory", "the size of the memory", "ram mem"),
    ("cores", "the number of CPU cores", "cpu vcpu"),
    (
        "data",
        "a data set, whose table holds its backups, RPO and RTO",
        "backup disaster_recovery",
    ),
    (
        "zones",
        "the availability zones that nodes are spread over",
        "availability_zone az",
    ),
    (
        "dependency",
        "an external or managed service",
        "dependencies external external_service managed_service third_party",
    ),
    (
        "component",
        "a failure domain: a site, power feed, switch or storage",
        "failure_domain site rack storage",
    ),
    (
        "shock",
        "a correlated failure",
        "correlated_failure common_cause common_cause_failure common_mode_failure",
    ),
    ("partition", "a network partition", "network_partition"),
    (
        "tally",
        "a time-weighted statistic",
        "statistic time_weighted_statistic metric gauge",
    ),
    (
        "failure_pace",
        "a multiplier of the failure rate",
        "rate_multiplier failure_rate_multiplier failure_multiplier pace",
    ),
    (
        "repair_pace",
        "a multiplier of the repair rate",
        "repair_rate_multiplier repair_multiplier",
    ),
    ("pace", "a rate multiplier", "rate_multiplier multiplier"),
    (
        "times",
        "the factor by which the rate is multiplied",
        "factor multiplier",
    ),
    (
        "beta",
        "the share of common-cause failures",
        "beta_factor common_cause",
    ),
    ("crew", "a repair team", "repair_crew repair_team team"),
    ("battery", "a UPS", "ups"),
    (
        "notices",
        "the operator's detection time",
        "detection detection_time time_to_detect mttd mtta",
    ),
    (
        "acts",
        "the time from detection until the operator's action takes effect",
        "response_time action_time time_to_act recovery_time mttr",
    ),
    (
        "looks",
        "the interval between inspections",
        "inspection inspection_interval check_interval",
    ),
    (
        "every",
        "the time between two occurrences",
        "interval period mtbf mttf",
    ),
    ("lasts", "the duration of one occurrence", "duration mttr"),
    (
        "takes",
        "how long each node stays stopped",
        "duration downtime",
    ),
    (
        "restart",
        "the restart policy; a process is restarted, not repaired",
        "mttr repair restart_policy",
    ),
    (
        "heeds_stop",
        "the nodes on which a graceful shutdown is possible",
        "graceful_shutdown",
    ),
    (
        "works",
        "the probability that a failover succeeds",
        "probability success_probability",
    ),
    (
        "switching",
        "the extra failover time",
        "failover_time switchover_time",
    ),
    (
        "intervenes",
        "the time until an operator completes a failed failover",
        "intervention_time manual_failover_time",
    ),
    ("gives_up", "the timeout of the health check", "timeout"),
    ("begins_if", "the precondition", "precondition"),
    (
        "claimed",
        "the availability that is claimed for the service",
        "sla slo",
    ),
    ("label", "the display name", "display_name"),
    (
        "replications",
        "the number of simulation runs",
        "run simulation_run iteration sample",
    ),
    (
        "horizon",
        "the simulated time of one run",
        "duration mission_time simulated_time",
    ),
    (
        "per_server",
        "the requests per second that one server handles",
        "capacity throughput max_rps max_qps rps_per_server qps_per_server per_node per_instance",
    ),
    (
        "rate",
        "the mean request rate; `peak` is that of the busiest hour, and `series` a measured one",
        "rps qps tps throughput traffic request requests_per_second request_rate mean average",
    ),
    (
        "peak",
        "the request rate in the busiest hour",
        "peak_rps peak_qps peak_rate",
    ),
    (
        "retry",
        "the retry policy, such as { attempts = 3 }",
        "retries max_retries attempt",
    ),
    (
        "attempts",
        "the attempts in all, including the first",
        "retries max_retries max_attempts tries",
    ),
    (
        "time",
        "the service time of one request",
        "service_time processing_time",
    ),
    (
        "workers",
        "the requests that one server works on at a time",
        "thread concurrency",
    ),
    (
        "size",
        "the capacity in standard servers",
        "capacity weight",
    ),
    (
        "growth",
        "the growth of demand, such as \"40%/y\"",
        "growth_rate cagr trend",
    ),
    ("freeze", "a hang", "hang pause"),
    (
        "cut",
        "a lost network connection",
        "disconnect isolate unplug",
    ),
];

/// Suggests the one of `keys` for which `written` is a standard term.
pub(super) fn hint(written: &str, keys: &[impl AsRef<str>]) -> Option<String> {
    let term = written.to_lowercase().replace(['-', ' '], "_");
    let is_term = |word: &str| term == word || term.strip_suffix('s') == Some(word);
    let (key, meaning, _) = SYNONYMS.iter().find(|(key, _, terms)| {
        keys.iter().any(|word| word.as_ref() == *key) && terms.split(' ').any(is_term)
    })?;
    Some(format!("did you mean `{key}` ({meaning})?"))
}
