//! Random designs. Every 36 in a row have each kind with and without ranges and a deploy.

use super::design::{DAY, Design, HORIZON, HOUR, Input, MINUTE, Overload, Part, Repair, YEAR};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

type Kind = (&'static str, fn(&mut Generator) -> Vec<Part>);

const KINDS: [Kind; 9] = [
    ("exponential", Generator::exponential),
    ("lognormal", Generator::lognormal),
    ("crew", Generator::crew),
    ("series", Generator::series),
    ("stops", Generator::stops),
    ("wear-out", Generator::wear_out),
    ("battery", Generator::battery),
    ("timeout", Generator::timeout),
    ("demand", Generator::demand),
];

/// k of n, taken in turn. Those that need three or four failures come first, where they get
/// ranges even in a short run. With seven, each meets every kind and variant in a long one.
const QUORUMS: [(i32, i32); 7] = [(1, 4), (3, 5), (1, 3), (2, 3), (2, 4), (1, 2), (4, 5)];

pub fn designs(seed: u64, count: usize) -> Vec<Design> {
    let mut generator = Generator {
        random: Xoshiro256PlusPlus::seed_from_u64(seed),
        round: 0,
        quorums_taken: 0,
    };
    (0..count).map(|index| generator.design(index)).collect()
}

struct Generator {
    random: Xoshiro256PlusPlus,
    /// How often all kinds have had their turn.
    round: usize,
    quorums_taken: usize,
}

impl Generator {
    fn design(&mut self, index: usize) -> Design {
        self.round = index / KINDS.len();
        let has_deploy = self.round.is_multiple_of(2);
        let (kind, make_parts) = KINDS[index % KINDS.len()];
        let parts = make_parts(self);
        let mut name = format!("{index:03}-{kind}");
        if let Part::Servers { needed, count, .. } = parts[0] {
            name += &format!("-{needed}of{count}");
        }
        name += if self.has_ranges() { "-ranges" } else { "" };
        name += if has_deploy { "-deploy" } else { "" };
        Design {
            name,
            parts,
            has_deploy,
        }
    }

    fn has_ranges(&self) -> bool {
        self.round % 4 < 2
    }

    fn log_uniform(&mut self, low: f64, high: f64) -> f64 {
        low * (high / low).powf(self.random.random())
    }

    /// An input centred between `low` and `high`. Its ends differ by a factor of up to `widest`.
    fn input(&mut self, low: f64, high: f64, widest: f64) -> Input {
        let central = self.log_uniform(low, high);
        if !self.has_ranges() {
            return Input::Fixed(central);
        }
        let reach = self.log_uniform(widest.sqrt(), widest).sqrt();
        Input::Between(central / reach, central * reach)
    }

    /// The widest ranges are those of the profile `data-centre`.
    fn servers(&mut self, (needed, count): (i32, i32), repair: Repair) -> Part {
        Part::Servers {
            needed,
            count,
            mtbf: self.input(YEAR, 4.0 * YEAR, 16.0),
            mttr: self.input(3.0 * HOUR, 12.0 * HOUR, 15.0),
            repair,
        }
    }

    fn next_quorum(&mut self, repair: Repair) -> Vec<Part> {
        let quorum = QUORUMS[self.quorums_taken % QUORUMS.len()];
        self.quorums_taken += 1;
        vec![self.servers(quorum, repair)]
    }

    fn exponential(&mut self) -> Vec<Part> {
        self.next_quorum(Repair::Exponential)
    }

    fn lognormal(&mut self) -> Vec<Part> {
        let sigma = self.log_uniform(0.8, 2.0);
        self.next_quorum(Repair::Lognormal { sigma })
    }

    fn crew(&mut self) -> Vec<Part> {
        self.next_quorum(Repair::OneCrew)
    }

    /// The parts are of similar weight, so that the ranges can change the main cause.
    fn series(&mut self) -> Vec<Part> {
        let mut parts = vec![self.servers((2, 3), Repair::Exponential)];
        parts.extend(["dns", "payments"].map(|name| Part::Dependency {
            name,
            mtbf: self.input(0.5 * YEAR, 4.0 * YEAR, 6.0),
            mttr: self.input(15.0, 3.0 * MINUTE, 4.0),
        }));
        parts
    }

    fn stops(&mut self) -> Vec<Part> {
        // The horizon ends well between two stops, so that a postponed one still counts.
        let every = HORIZON / (self.log_uniform(2.0, 40.0).floor() + 0.5);
        let takes = self.input(5.0 * MINUTE, 3.0 * HOUR, 24.0);
        vec![
            self.servers((1, 2), Repair::Exponential),
            Part::Stops { every, takes },
        ]
    }

    fn wear_out(&mut self) -> Vec<Part> {
        vec![Part::WearingServer {
            shape: self.log_uniform(1.5, 4.0),
            life: self.input(2.0 * YEAR, 8.0 * YEAR, 5.0),
            mttr: self.input(3.0 * HOUR, 12.0 * HOUR, 4.0),
        }]
    }

    /// A limit that outages exceed in the tail of its range, or in half of the fixed designs.
    fn threshold(&mut self, outage: Input) -> Input {
        let near = outage.at(0.0) * self.log_uniform(0.7, 1.4);
        if self.has_ranges() {
            Input::Between(near, near * self.log_uniform(3.0, 8.0))
        } else {
            Input::Fixed(near)
        }
    }

    fn battery(&mut self) -> Vec<Part> {
        let outage = Input::Fixed(self.log_uniform(2.0 * MINUTE, 20.0 * MINUTE));
        let battery = Part::Battery {
            mtbf: self.log_uniform(60.0 * DAY, YEAR),
            outage,
            autonomy: self.threshold(outage),
            boot: self.log_uniform(2.0 * MINUTE, 10.0 * MINUTE),
        };
        vec![self.servers((1, 2), Repair::Exponential), battery]
    }

    fn timeout(&mut self) -> Vec<Part> {
        let outage = self.input(15.0, MINUTE, 5.0);
        vec![Part::StorageTimeout {
            mtbf: self.log_uniform(30.0 * DAY, 180.0 * DAY),
            outage,
            timeout: self.threshold(outage),
            boot: self.log_uniform(2.0 * MINUTE, 10.0 * MINUTE),
        }]
    }

    fn demand(&mut self) -> Vec<Part> {
        let count = self.random.random_range(3..=4);
        // At this scale, the peak just fills the servers that remain after one failure.
        let full = f64::from(count - 1) / 2.0;
        let scale = if self.has_ranges() {
            let high = full * self.log_uniform(1.0, 1.05);
            Input::Between(high / self.log_uniform(1.1, 1.25), high)
        } else {
            Input::Fixed(full * self.log_uniform(0.85, 1.2))
        };
        // This order gives each effect every variant within eight rounds.
        let effects = [Overload::StopsService, Overload::TimesOut];
        vec![Part::LoadedServers {
            count,
            scale,
            mtbf: self.input(0.5 * YEAR, 2.0 * YEAR, 4.0),
            mttr: self.log_uniform(4.0 * HOUR, 12.0 * HOUR),
            overload: effects[(self.round + self.round / 4) % 2],
        }]
    }
}
