//! Seeded random designs: every template, and tiers with sites and a demand.

use crate::template;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// Each template with the sizes that it takes.
const TEMPLATES: [(&str, usize, usize); 9] = [
    ("server", 1, 4),
    ("pair", 2, 4),
    ("galera", 3, 5),
    ("pacemaker-drbd", 2, 2),
    ("redis-sentinel", 3, 5),
    ("etcd", 3, 5),
    ("patroni", 3, 5),
    ("group-replication", 3, 5),
    ("kubernetes", 3, 4),
];

/// Seeds up to this one give each template once, and three designs with tiers.
pub const KINDS: u64 = TEMPLATES.len() as u64 + 3;

pub struct Design {
    pub dice: Xoshiro256PlusPlus,
    /// None for tiers.
    template: Option<&'static str>,
    sizes: (usize, usize),
    sites: usize,
    mtbf: String,
    mttr: String,
    /// Requests per second; a web server handles 100.
    rate: u32,
}

impl Design {
    pub fn new(seed: u64) -> Design {
        let mut dice = Xoshiro256PlusPlus::seed_from_u64(seed);
        let chosen = TEMPLATES.get((seed % KINDS) as usize);
        let sizes = chosen.map_or((2, 5), |(_, least, most)| (*least, *most));
        Design {
            template: chosen.map(|(name, ..)| *name),
            sizes,
            sites: dice.random_range(1..=sizes.0.min(3)),
            mtbf: format!("{}d", dice.random_range(30..200)),
            mttr: format!("{}h", dice.random_range(4..30)),
            rate: dice.random_range(40..220),
            dice,
        }
    }

    pub fn has_demand(&self) -> bool {
        self.template.is_none()
    }

    pub fn random_size(&mut self) -> usize {
        self.dice.random_range(self.sizes.0..=self.sizes.1)
    }

    /// The scenario as it would be written with this many nodes in its first group.
    pub fn text(&self, nodes: usize) -> String {
        let Design { mtbf, mttr, .. } = self;
        if let Some(name) = self.template {
            let (nodes, sites) = (nodes.to_string(), self.sites.to_string());
            let size = ["--nodes", &nodes, "--sites", &sites];
            let rates = ["--fails-every", mtbf, "--repair", mttr];
            return template(name, &[size, rates].concat());
        }
        let fails = format!(
            "failure = {{ dist = \"exponential\", mean = \"{mtbf}\" }}\n\
             repair = {{ dist = \"exponential\", mean = \"{mttr}\" }}\n"
        );
        let site = |site: usize| {
            let members = (site..=nodes).step_by(self.sites);
            let members: Vec<String> = members.map(|node| format!("web{node}")).collect();
            format!(
                "[[component]]\nname = \"site{site}\"\nkind = \"site\"\nnodes = {members:?}\n\
                 failure = {{ dist = \"exponential\", mean = \"2y\" }}\nrepair = \"2h\"\n"
            )
        };
        let sites: String = (1..=self.sites).map(site).collect();
        format!(
            "schema = 1\nname = \"tiers\"\n[[node]]\nname = \"web\"\ncount = {nodes}\n{fails}\
             [[node]]\nname = \"store\"\n{fails}{sites}\
             [load]\ncores = 10\nday = {{ shape = \"wave\", peak = 1.5, at = \"14h\" }}\n\
             [service.shop]\nup = \"any(node.up & web) and any(node.up & store)\"\n\
             demand = {{ rate = \"{}/s\", time = \"100ms\", on = \"node.up & web\", timeout = \"2s\" }}\n",
            self.rate
        )
    }
}
