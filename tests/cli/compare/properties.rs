//! Seeded properties of the choice that `compare` makes.

use proptest::prelude::*;
use quorate::api::{self, CompareOptions, Design, DesignOptions, NoProgress, Source};

#[derive(Clone, Debug)]
struct Cluster {
    name: String,
    nodes: u64,
    mtbf_d: u64,
    uplink_mttr_min: u64,
}

impl Cluster {
    fn design(&self, reverses_services: bool) -> Design {
        let Cluster {
            name,
            nodes,
            mtbf_d,
            uplink_mttr_min,
        } = self;
        let mut services = [
            format!("service.write.up = 'count(node.up) > {}'", nodes / 2),
            "service.read.up = 'any(node.up & dependency.uplink)'".to_owned(),
        ];
        if reverses_services {
            services.reverse();
        }
        let text = format!(
            "schema = 1
            name = '{name}'
            run.replications = 16
            node = [{{ name = 'n', count = {nodes}, mtbf = '{mtbf_d}d', mttr = '1d' }}]
            dependency.uplink = {{ mtbf = '100d', mttr = '{uplink_mttr_min}min' }}
            {}",
            services.join("\n")
        );
        Design::load(
            Source::from_text("design.toml", text),
            &DesignOptions::default(),
        )
        .unwrap()
    }
}

/// The chosen design, and the downtime of its least available service.
fn choice(clusters: &[Cluster], reverses_services: bool, price: Option<f64>) -> (String, f64) {
    let designs = Vec::from_iter(
        clusters
            .iter()
            .map(|cluster| cluster.design(reverses_services)),
    );
    let mut options = CompareOptions::default();
    options.downtime_cost = price;
    let decision = api::compare(&designs, &options, &NoProgress::default())
        .unwrap()
        .decision
        .unwrap();
    let name = decision.recommended.unwrap();
    let place = clusters
        .iter()
        .position(|cluster| cluster.name == name)
        .unwrap();
    let [own, other] = [
        decision.designs[place].downtime_s_per_year,
        decision.other_services[0].downtime_s_per_year[place],
    ]
    .map(|time| time.unwrap().estimate);
    (name, own.max(other))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(12))]

    #[test]
    fn the_choice_is_monotone_in_price_and_ignores_order_and_worse_designs(drawn in prop::collection::vec((1..6u64, 20..200u64, 1..300u64), 2..5)) {
        let mut clusters = Vec::new();
        for (nodes, mtbf_d, uplink_mttr_min) in drawn {
            clusters.push(Cluster { name: format!("d{}", clusters.len()), nodes, mtbf_d, uplink_mttr_min });
        }
        let downtimes = [10.0, 1e3, 1e5].map(|price| choice(&clusters, false, Some(price)).1);
        prop_assert!(downtimes.is_sorted_by(|cheap, dear| cheap >= dear), "{downtimes:?}");

        let chosen = choice(&clusters, false, None).0;
        clusters.reverse();
        prop_assert_eq!(&choice(&clusters, true, None).0, &chosen);
        clusters.insert(0, Cluster { name: "a-worse-one".to_owned(), nodes: 6, mtbf_d: 2, uplink_mttr_min: 3000 });
        prop_assert_eq!(choice(&clusters, false, None).0, chosen);
    }
}
