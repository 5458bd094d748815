//! The released paths below `quorate::estimate`.

pub use quorate_engine::estimate::{
    Concentration, Durations, Estimate, Joint, KolmogorovSmirnov, Moments, QuantileIntervals,
    Quantiles, Totals, Unseen, difference, independent_difference, kolmogorov_smirnov_one_sample,
    kolmogorov_smirnov_two_sample, mean, open_difference, open_total, poisson_rate, proportion,
    rare_total, sample_quantile,
};
pub mod laplace {
    pub use quorate_engine::estimate::laplace::{Complex, POINTS, invert, invert_complex};
}
pub mod phase_type {
    pub use quorate_engine::estimate::phase_type::{
        Aim, Kept, PhaseType, Stage, fit, fit_for, fit_shifted,
    };
}
pub mod queueing {
    pub use quorate_engine::estimate::queueing::{Station, Waiting, drain_s, erlang_b, erlang_c};
}
