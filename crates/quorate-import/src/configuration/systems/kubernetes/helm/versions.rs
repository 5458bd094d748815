//! Ranges of versions. The crate `semver` reads Cargo's, in which `1.2` and `>=1.21-0 <2` mean something else or nothing.

use regex::Regex;
use std::cmp::Ordering;
use std::sync::LazyLock;

/// The Kubernetes that Helm 4.2 assumes without a cluster.
pub(super) const KUBERNETES: &str = "v1.36.0";
pub(super) const API_VERSIONS: &str = "v1 admissionregistration.k8s.io/v1 admissionregistration.k8s.io/v1alpha1 \
    admissionregistration.k8s.io/v1beta1 apiextensions.k8s.io/v1 apiextensions.k8s.io/v1beta1 apps/v1 apps/v1beta1 \
    apps/v1beta2 authentication.k8s.io/v1 authentication.k8s.io/v1alpha1 authentication.k8s.io/v1beta1 \
    authorization.k8s.io/v1 authorization.k8s.io/v1beta1 autoscaling/v1 autoscaling/v2 batch/v1 batch/v1beta1 \
    certificates.k8s.io/v1 certificates.k8s.io/v1alpha1 certificates.k8s.io/v1beta1 coordination.k8s.io/v1 \
    coordination.k8s.io/v1alpha2 coordination.k8s.io/v1beta1 discovery.k8s.io/v1 discovery.k8s.io/v1beta1 events.k8s.io/v1 \
    events.k8s.io/v1beta1 extensions/v1beta1 flowcontrol.apiserver.k8s.io/v1 flowcontrol.apiserver.k8s.io/v1beta1 \
    flowcontrol.apiserver.k8s.io/v1beta2 flowcontrol.apiserver.k8s.io/v1beta3 internal.apiserver.k8s.io/v1alpha1 \
    networking.k8s.io/v1 networking.k8s.io/v1beta1 node.k8s.io/v1 node.k8s.io/v1alpha1 node.k8s.io/v1beta1 policy/v1 \
    policy/v1beta1 rbac.authorization.k8s.io/v1 rbac.authorization.k8s.io/v1alpha1 rbac.authorization.k8s.io/v1beta1 \
    resource.k8s.io/v1 resource.k8s.io/v1alpha3 resource.k8s.io/v1beta1 resource.k8s.io/v1beta2 scheduling.k8s.io/v1 \
    scheduling.k8s.io/v1alpha2 scheduling.k8s.io/v1beta1 storage.k8s.io/v1 storage.k8s.io/v1alpha1 storage.k8s.io/v1beta1 \
    storagemigration.k8s.io/v1beta1";

static BOUND: LazyLock<Regex> = LazyLock::new(|| {
    let pattern =
        r"^ *([<>]=?|[=~^]?) *v?([0-9]+(?:\.[0-9]+){0,2})(?:\.[xX*])*(-[-.0-9A-Za-z]+)?(?: *,| |$)";
    Regex::new(pattern).expect("a valid pattern")
});

fn numbers(text: &str) -> Option<Vec<u64>> {
    text.split('.').map(|part| part.parse().ok()).collect()
}

fn padded(numbers: &[u64]) -> [u64; 3] {
    [0, 1, 2].map(|at| numbers.get(at).copied().unwrap_or(0))
}

/// Whether a release is in a range. None for a pre-release, and for the rarer forms of ranges.
pub(super) fn satisfies(version: &str, range: &str) -> Option<bool> {
    let version = numbers(version.strip_prefix('v').unwrap_or(version));
    let version = padded(&version.filter(|parts| parts.len() <= 3)?);
    range.split("||").try_fold(false, |any, bounds| {
        Some(is_within(version, bounds.trim())? || any)
    })
}

fn is_within(version: [u64; 3], mut bounds: &str) -> Option<bool> {
    let mut holds = true;
    while bounds != "*" {
        let found = BOUND.captures(bounds)?;
        let given = numbers(&found[2])?;
        // A release is later than its pre-releases.
        let tie = found.get(3).map_or(Ordering::Equal, |_| Ordering::Greater);
        let order = version.cmp(&padded(&given)).then(tie);
        // `1.2` stands for all of 1.2.x.
        let loose = if given.len() < 3 {
            version[..given.len()].cmp(&given)
        } else {
            order
        };
        holds &= match &found[1] {
            ">=" => order.is_ge(),
            "<" => order.is_lt(),
            ">" => loose.is_gt(),
            "<=" => loose.is_le(),
            "~" | "^" | "=" | "" if padded(&given) == [0; 3] => return None,
            "~" => order.is_ge() && version.starts_with(&given[..given.len().min(2)]),
            "^" => {
                order.is_ge()
                    && version.starts_with(&given[..=given.iter().position(|part| *part > 0)?])
            }
            _ => loose.is_eq(),
        };
        bounds = &bounds[found[0].len()..];
        if bounds.is_empty() {
            break;
        }
    }
    Some(holds)
}
