//! Corrects a regression that ranks the points well but has the wrong shape, as at the threshold of
//! an overload: a single-index model whose link is an isotonic regression of the observations.

/// A calibration must cut the cross-validated squared error to this fraction. On noise it raises it.
const MAX_ERROR_RATIO: f64 = 0.25;
/// The number of groups of neighbours that are tested for bias.
const GROUPS: usize = 8;
/// A group that is off by three standard errors more than this (a factor of 1.5) also justifies
/// a calibration.
const MAX_LOG_BIAS: f64 = 0.4;
/// Where many observations are zero, a mean needs this many others.
const MIN_POSITIVE: usize = 6;
/// A run of zeros that is less probable than this lies below a threshold.
const SIGNIFICANCE: f64 = 0.01;

/// A piecewise linear link, through points in ascending order.
#[derive(Clone, Debug)]
pub(super) struct Calibration(Vec<Point>);

#[derive(Clone, Copy, Debug)]
struct Point {
    fitted: f64,
    observed: f64,
}

/// Neighbouring observations that share their mean.
#[derive(Clone, Copy)]
struct Block {
    count: usize,
    positive: usize,
    sum: f64,
}

impl Block {
    fn mean(self) -> f64 {
        self.sum / self.count as f64
    }

    fn hit_rate(self) -> f64 {
        self.positive as f64 / self.count as f64
    }
}

/// Merges neighbours until no two are left that `belong_together`.
fn pooled(
    blocks: impl Iterator<Item = Block>,
    belong_together: fn(Block, Block) -> bool,
) -> Vec<Block> {
    let mut merged: Vec<Block> = Vec::new();
    for mut block in blocks {
        while let Some(lower) = merged.pop_if(|lower| belong_together(*lower, block)) {
            block.count += lower.count;
            block.positive += lower.positive;
            block.sum += lower.sum;
        }
        merged.push(block);
    }
    merged
}

impl Calibration {
    /// None unless the fitted means are clearly off.
    pub fn of(means: impl Iterator<Item = f64>, values: &[f64]) -> Option<Calibration> {
        let mut points: Vec<Point> = means
            .zip(values)
            .map(|(fitted, &observed)| Point { fitted, observed })
            .collect();
        points.sort_by(|a, b| a.fitted.total_cmp(&b.fitted));
        if !neighbours_predict_better(&points)
            && !points.chunks(points.len().div_ceil(GROUPS)).any(is_biased)
        {
            return None;
        }
        let single = points.iter().map(|point| Block {
            count: 1,
            positive: usize::from(point.observed > 0.0),
            sum: point.observed,
        });
        // Pool adjacent violators, then the blocks with too few positive values for a mean of their own.
        let ascending = pooled(single, |lower, upper| lower.mean() >= upper.mean());
        let supported = pooled(ascending.into_iter(), |lower, upper| match lower.positive {
            0 => libm::pow(1.0 - upper.hit_rate(), lower.count as f64) > SIGNIFICANCE,
            positive => positive < MIN_POSITIVE.min(lower.count) && upper.positive < upper.count,
        });
        let means = supported
            .iter()
            .flat_map(|block| std::iter::repeat_n(block.mean(), block.count));
        for (point, mean) in points.iter_mut().zip(means) {
            point.observed = mean;
        }
        Some(Calibration(points))
    }

    pub fn apply(&self, mean: f64) -> f64 {
        let above = self.0.partition_point(|point| point.fitted < mean);
        if (1..self.0.len()).contains(&above) {
            interpolate(self.0[above - 1], self.0[above], mean)
        } else {
            self.0[above.saturating_sub(1)].observed
        }
    }
}

fn neighbours_predict_better(points: &[Point]) -> bool {
    let (mut fitted, mut interpolated) = (0.0, 0.0);
    for window in points.windows(3) {
        let (mean, value) = (window[1].fitted, window[1].observed);
        let error = |predicted: f64| (value - predicted) * (value - predicted) / mean;
        fitted += error(mean);
        interpolated += error(interpolate(window[0], window[2], mean));
    }
    interpolated < MAX_ERROR_RATIO * fitted
}

fn is_biased(group: &[Point]) -> bool {
    let fitted = group.iter().fold(0.0, |sum, point| sum + point.fitted);
    let observed = group.iter().fold(0.0, |sum, point| sum + point.observed);
    let residuals = group
        .iter()
        .map(|point| point.observed / observed - point.fitted / fitted);
    let error = residuals
        .map(|residual| residual * residual)
        .sum::<f64>()
        .sqrt();
    observed > 0.0 && libm::log(observed / fitted).abs() > MAX_LOG_BIAS + 3.0 * error
}

fn interpolate(below: Point, above: Point, mean: f64) -> f64 {
    let width = above.fitted - below.fitted;
    let fraction = if width > 0.0 {
        (mean - below.fitted) / width
    } else {
        0.5
    };
    below.observed + fraction * (above.observed - below.observed)
}
