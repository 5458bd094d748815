//! The steps from eight nines to the result, on the page of the reference design.

use super::workspace::Workspace;
use crate::support::paths::repository;

#[test]
#[ignore = "four runs of the largest design"]
fn each_step_from_eight_nines_has_the_downtime_of_its_command() {
    let place = Workspace::new("steps", &[]);
    let page = std::fs::read_to_string(repository("scenarios/full-copy/README.md")).unwrap();
    let lines = page
        .lines()
        .skip_while(|line| !line.starts_with("| step |"))
        .skip(2);
    let steps = Vec::from_iter(lines.take_while(|line| line.starts_with('|')));
    assert!(steps.len() > 5);
    // The last step is a rough figure at the central values, which its command does not lead with.
    for step in &steps[..steps.len() - 1] {
        let cells = Vec::from_iter(step.split('|').map(str::trim));
        place.says(
            &format!("run @full-copy/{}", cells[4].replace(['`', '\''], "")),
            &cells[2..4],
        );
    }
}
