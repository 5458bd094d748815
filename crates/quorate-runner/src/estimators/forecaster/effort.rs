//! How much work a forecast gets. It counts points and events, not seconds, so results do not depend on
//! the machine.
//!
//! A forecast averages a design's downtime over its uncertain inputs. Its sample consists of *points*
//! of a Sobol sequence, in several independent scramblings whose spread gives the interval. A *pilot*
//! of further points comes first, and shows where the downtime lies.
//!
//! A point is evaluated by plain simulation, or by sampling *incidents*, the periods from a fault until
//! the cluster is healthy again. Incidents are sampled in *rounds*, each with start states from a plain
//! simulation of its own. The [`DrawLevel`] says where the inputs are drawn:
//!
//! - `Model`: each point draws all inputs, and gets a model of its own.
//! - `Incident`: each incident draws all inputs. A point is then one large replication in a shared
//!   model.
//! - `Both`: points draw some inputs, and their incidents draw the others.
//!
//! The constants are heuristics that trade time against precision.

use super::evaluator::MAX_ROUNDS;
use crate::forecast::{DrawLevel, SCRAMBLINGS};
use quorate_core::scenario::Scenario;

/// The figures below hold if the user has configured this many plain replications, as the templates do.
const USUAL_REPLICATIONS: f64 = 300.0;
/// The initial number of points: a power of two, at which Sobol sequences are balanced.
const POINTS: f64 = 128.0;
/// The relative standard error at which sampling stops. The 95% interval then extends about 8% to each
/// side.
const ERROR: f64 = 0.035;
/// Until then the points may grow by this factor, or by half of it in a costly design. Four times the
/// points halve the error.
const GROWTH: f64 = 4.0;
/// The events that a point gets. More make it less noisy, but leave time for fewer points.
const POINT_EVENTS: f64 = 5_000.0;
/// A point gets at least this share of the events of one plain simulation. It has to pay for that simulation
/// anyway, so fewer incidents would save little.
const MIN_SHARE_OF_PLAIN: f64 = 0.6;
/// The approximate cost of starting a plain replication and a round of incidents, in events.
const PLAIN_START_EVENTS: f64 = 50.0;
const INCIDENTS_START_EVENTS: f64 = 500.0;
/// A round's incidents get at least this many times the events of its plain simulation, which then takes
/// at most a fifth of the work.
const INCIDENT_EVENTS_PER_PLAIN: f64 = 4.0;
/// A design is *costly* if one plain simulation has more events than this, as a whole application stack
/// does.
const COSTLY_EVENTS: f64 = 50_000.0;
/// At normal effort, a costly design gets at most the precision of this many configured replications.
const COSTLY_REPLICATIONS: f64 = 100.0;
/// The smallest sample: four points for each of the eight scramblings.
const MIN_POINTS: usize = 32;
/// Points are added in multiples of this, which also limits the results that a thread holds in memory.
const BATCH: usize = 32;
/// At the level `Both`, a point already averages over the inputs of its incidents, and so varies less.
/// Half as many points then get twice the events.
const FEWER_WITH_BOTH_LEVELS: usize = 2;

/// At the level `Incident`, a point gets these events. There is only one point for each scrambling at
/// first, because stratification gains most in large samples.
const REPLICATION_EVENTS: f64 = 30_000.0;
/// The points of the pilot at that level. They only allocate the incidents, so a few suffice.
const PILOT_REPLICATIONS: usize = 4;
/// Rounds at that level are this many times as large as at the others, again for better stratification.
const LARGER_ROUNDS: f64 = 4.0;
/// The error at which sampling stops at that level. It is lower than [`ERROR`], because the stopping
/// rule treats points as independent. That is true here, but overstates the error of Sobol points.
const REPLICATION_ERROR: f64 = 0.025;

#[derive(Clone, Copy)]
pub(super) struct Effort {
    pub pilot_points: usize,
    /// The points before the first check of the error, and the most in all.
    pub first_points: usize,
    pub max_points: usize,
    /// Points are added in multiples of this.
    pub batch: usize,
    /// The relative standard error at which sampling stops.
    pub error: f64,
    /// The replications of a point that is evaluated by plain simulation.
    pub plain_rounds: u64,
    /// The rounds of a point that is evaluated by incidents.
    pub rounds: u64,
    /// The events of each of those rounds.
    pub events: f64,
}

/// The precision that these configured replications ask for, relative to the usual one. Precision grows
/// with the square root of a sample.
fn scale_of(replications: u64) -> f64 {
    (replications as f64 / USUAL_REPLICATIONS).sqrt()
}

/// The number of rounds into which a point's `events` are divided. One plain simulation may have few
/// failures, so the ages of the parts in its start states are noisy. More rounds average that noise
/// out, so there are as many as can each pay for their simulation.
fn rounds_within(events: f64, plain_events: f64) -> u64 {
    ((events / (INCIDENT_EVENTS_PER_PLAIN * plain_events + INCIDENTS_START_EVENTS)) as u64).max(1)
}

impl Effort {
    /// The effort for a design whose plain simulation has `plain_events` events. `replications` is the
    /// number that this command asks for. It equals the scenario's own at normal effort, and is smaller
    /// for a rough answer.
    pub fn new(
        level: DrawLevel,
        scenario: &Scenario,
        replications: u64,
        plain_events: u64,
    ) -> Effort {
        let per_model = Effort::per_model(scenario, replications, plain_events);
        match level {
            DrawLevel::Model => per_model,
            DrawLevel::Both => {
                let fewer = |points: usize| (points / FEWER_WITH_BOTH_LEVELS).max(MIN_POINTS);
                Effort {
                    pilot_points: fewer(per_model.pilot_points),
                    first_points: fewer(per_model.first_points),
                    max_points: fewer(per_model.max_points),
                    events: per_model.events * FEWER_WITH_BOTH_LEVELS as f64,
                    ..per_model
                }
            }
            DrawLevel::Incident => {
                let (scale, plain) = (scale_of(replications), plain_events as f64);
                // The incidents get at least as much work as the plain simulation that they need
                // anyway.
                let events = (REPLICATION_EVENTS * scale).max(plain);
                // Each round needs its own stream of random numbers, and a point has `MAX_ROUNDS` of them. Half is a
                // margin; few large rounds are wanted here anyway.
                let rounds = rounds_within(events / LARGER_ROUNDS, plain).min(MAX_ROUNDS / 2);
                Effort {
                    pilot_points: PILOT_REPLICATIONS,
                    first_points: SCRAMBLINGS,
                    max_points: SCRAMBLINGS * (GROWTH * scale.max(1.0)) as usize,
                    batch: SCRAMBLINGS,
                    error: REPLICATION_ERROR / scale,
                    // Plain simulation draws no inputs. If a point needs it, this level is given up, so
                    // one run is enough.
                    plain_rounds: 1,
                    rounds,
                    events: events / rounds as f64,
                }
            }
        }
    }

    /// The effort at the level `Model`.
    fn per_model(scenario: &Scenario, replications: u64, plain_events: u64) -> Effort {
        let requested = scale_of(replications);
        let plain = plain_events as f64;
        let is_costly = plain > COSTLY_EVENTS;
        let scale = if is_costly {
            // The cap applies to the scenario's own number, so a higher or lower effort still changes
            // the precision.
            let share = (COSTLY_REPLICATIONS / scenario.run.replications as f64).min(1.0);
            requested * share.sqrt()
        } else {
            requested
        };
        // Sobol points are balanced at powers of two.
        let first_points =
            (libm::exp2(libm::round(libm::log2(POINTS * scale))) as usize).max(MIN_POINTS);
        // A lower effort also makes each point smaller, whereas a higher one only adds points.
        let events = (POINT_EVENTS * scale.min(1.0)).max(MIN_SHARE_OF_PLAIN * plain);
        // The limit on the points only stops a forecast that does not reach its error. It is a heuristic: `POINTS *
        // GROWTH` at the usual effort, halved for a costly design, and scaled with the requested precision.
        //
        // A user who configures many replications accepts a long wait, so the limit may instead grow in proportion to
        // their number. That is discounted if a replication is cheaper than a point, since many such replications would
        // not have taken long.
        let relative_replications = requested * requested;
        let relative_cost = (plain / POINT_EVENTS).min(1.0);
        let growth = requested.max(relative_replications * relative_cost);
        let limit = growth * POINTS * GROWTH / if is_costly { 2.0 } else { 1.0 };
        let rounds = rounds_within(events, plain);
        Effort {
            // The pilot stays out of the mean, so it gets only half as many points, and no more at a
            // high effort.
            pilot_points: (first_points / 2).clamp(MIN_POINTS, POINTS as usize),
            first_points,
            // Further points would make a rough forecast of a costly design nearly as slow as a normal
            // one.
            max_points: if is_costly && replications < scenario.run.replications {
                first_points
            } else {
                first_points.max(limit as usize)
            },
            batch: BATCH,
            error: ERROR / scale,
            plain_rounds: ((events / (plain + PLAIN_START_EVENTS)) as u64).clamp(1, MAX_ROUNDS),
            rounds,
            events: events / rounds as f64,
        }
    }
}
