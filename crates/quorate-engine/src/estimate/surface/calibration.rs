//! Corrects a regression that ranks the points well but has the wrong shape, as at the threshold of
//! an overload: a single-index model whose link is interpolated between the observations.

/// A calibration must cut the cross-validated squared error to this fraction. On noise it raises it.
const MAX_ERROR_RATIO: f64 = 0.25;

/// Fitted means in ascending order, each with the observed value.
#[derive(Clone, Debug)]
pub(super) struct Calibration(Vec<(f64, f64)>);

impl Calibration {
    /// None unless an observation's neighbours predict it much better than its fitted mean does.
    pub fn of(mut pairs: Vec<(f64, f64)>) -> Option<Calibration> {
        pairs.sort_by(|a, b| a.0.total_cmp(&b.0));
        let (mut fitted, mut interpolated) = (0.0, 0.0);
        for window in pairs.windows(3) {
            let (mean, value) = window[1];
            let error = |predicted: f64| (value - predicted) * (value - predicted) / mean;
            fitted += error(mean);
            interpolated += error(between(window[0], window[2], mean));
        }
        (interpolated < MAX_ERROR_RATIO * fitted).then_some(Calibration(pairs))
    }

    pub fn apply(&self, mean: f64) -> f64 {
        let above = self.0.partition_point(|(known, _)| *known < mean);
        if (1..self.0.len()).contains(&above) {
            return between(self.0[above - 1], self.0[above], mean);
        }
        let (known, value) = self.0[above.saturating_sub(1)];
        mean * value / known
    }
}

fn between(below: (f64, f64), above: (f64, f64), mean: f64) -> f64 {
    let width = above.0 - below.0;
    let fraction = if width > 0.0 {
        (mean - below.0) / width
    } else {
        0.5
    };
    below.1 + fraction * (above.1 - below.1)
}
