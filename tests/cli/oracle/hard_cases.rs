//! The inputs of the scenarios in `tests/data/statistics`.

use super::design::Input::{Between, Fixed};
use super::design::{DAY, Design, HOUR, MINUTE, Overload, Part, Repair, YEAR};

pub fn designs() -> Vec<Design> {
    let uncertain = |needed, count| Part::Servers {
        needed,
        count,
        mtbf: Between(180.0 * DAY, 8.0 * YEAR),
        mttr: Between(2.0 * HOUR, 30.0 * HOUR),
        repair: Repair::Lognormal { sigma: 1.4 },
    };
    let fixed = |needed, count, sigma| Part::Servers {
        needed,
        count,
        mtbf: Fixed(2.0 * YEAR),
        mttr: Fixed(8.0 * HOUR),
        repair: Repair::Lognormal { sigma },
    };
    let pair = |mtbf| Part::Servers {
        needed: 1,
        count: 2,
        mtbf,
        mttr: Fixed(8.0 * HOUR),
        repair: Repair::Exponential,
    };
    let loaded = |low, high, overload| Part::LoadedServers {
        count: 3,
        scale: Between(low, high),
        mtbf: Fixed(YEAR),
        mttr: 8.0 * HOUR,
        overload,
    };
    let stops = Part::Stops {
        every: 3.0 * YEAR,
        takes: Between(30.0 * MINUTE, 12.0 * HOUR),
    };
    let feed = Part::Dependency {
        name: "feed",
        mtbf: Between(0.9 * YEAR, 1.1 * YEAR),
        mttr: Fixed(30.0),
    };
    let dns = Part::Dependency {
        name: "dns",
        mtbf: Fixed(YEAR),
        mttr: Fixed(MINUTE),
    };
    let battery = Part::Battery {
        mtbf: 90.0 * DAY,
        outage: Fixed(5.0 * MINUTE),
        autonomy: Between(5.0 * MINUTE, 30.0 * MINUTE),
        boot: 10.0 * MINUTE,
    };
    let storage = Part::StorageTimeout {
        mtbf: 90.0 * DAY,
        outage: Between(10.0, 45.0),
        timeout: Between(30.0, 180.0),
        boot: 10.0 * MINUTE,
    };
    let four_copies = Part::Servers {
        needed: 1,
        count: 4,
        mtbf: Between(21_637_026.405, 270_382_142.15),
        mttr: Between(4_435.317, 56_678.897),
        repair: Repair::Exponential,
    };
    let wearing = Part::WearingServer {
        shape: 3.0,
        life: Between(2.0 * YEAR, 8.0 * YEAR),
        mttr: Fixed(8.0 * HOUR),
    };
    [
        ("five-fixed", vec![fixed(3, 5, 1.4)]),
        ("heavy-fixed", vec![fixed(1, 2, 2.2)]),
        (
            "major-upgrade",
            vec![pair(Between(YEAR, 4.0 * YEAR)), stops],
        ),
        ("one-of-four", vec![four_copies]),
        ("one-of-three", vec![uncertain(1, 3)]),
        ("other", vec![pair(Fixed(2.0 * YEAR)), feed]),
        ("peak", vec![loaded(0.75, 1.0, Overload::StopsService)]),
        ("requests", vec![loaded(0.7, 1.4, Overload::TimesOut)]),
        ("risks", vec![uncertain(2, 3), dns]),
        ("three-fixed", vec![fixed(2, 3, 1.4)]),
        ("three-of-five", vec![uncertain(3, 5)]),
        ("ups", vec![pair(Fixed(2.0 * YEAR)), battery]),
        ("vm-timeout", vec![storage]),
        ("wear-out", vec![wearing]),
    ]
    .map(|(name, parts)| Design {
        name: name.into(),
        parts,
        has_deploy: true,
    })
    .into()
}
