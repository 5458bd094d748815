//! The engines through the library and the program.

mod data_loss;
mod determinism;
mod expected;
mod forecast;
mod incidents;
mod levels;
mod overload;
mod storms;

#[test]
fn check_explains_that_a_plain_duration_is_a_fixed_lifetime() {
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("constant-lives.toml");
    let lines = |first_line: &str| {
        let text = format!(
            "schema = 1\nname = 'two'\n{first_line}\n\
             [[node]]\nname = 'db'\ncount = 3\nfailure = '2y'\nrepair = '4h'\n\
             [[node]]\nname = 'lb'\nfailure = 'never'\nrepair = '4h'\n\
             [service.write]\nup = 'any(node.up & lb) and any(node.up & db)'\n"
        );
        std::fs::write(&path, text).expect("a scenario is written");
        let checked = std::process::Command::new(env!("CARGO_BIN_EXE_quorate"))
            .args(["check".as_ref(), path.as_os_str(), "--details".as_ref()])
            .output()
            .expect("runs");
        let text = String::from_utf8(checked.stdout).expect("a text");
        text.lines().skip(1).map(str::to_owned).collect::<Vec<_>>()
    };
    let by_chance = "for random failures write mtbf = \"2y\"";
    let constant = "  db: a plain duration as `failure` is a fixed lifetime, and";
    assert_eq!(
        lines(""),
        [format!(
            "{constant} each starts at a random age; {by_chance}"
        )]
    );
    assert_eq!(
        lines("ages = 'new'"),
        [format!(
            "{constant} all start new, so they fail at the same instant; {by_chance}"
        )]
    );
}
