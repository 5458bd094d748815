//! Which VMs run after the loss of a host, beside `crm_simulate` with a placement strategy.

use crate::support::{Lab, tools};
use std::io::Write as _;
use std::process::{Command, Stdio};

const PROGRAM: &str = "crm_simulate";
/// In the order of rising priority.
const GROUPS: [&str; 3] = ["test", "web", "prod"];

#[derive(Debug)]
struct Cluster {
    hosts: usize,
    /// The VMs that fit on one host.
    room: usize,
    counts: [usize; 3],
}

impl Cluster {
    fn modelled(&self) -> [usize; 3] {
        let Cluster {
            hosts,
            room,
            counts,
        } = self;
        let mut design = format!(
            "schema = 1\nname = 'vms'\nservice.production.up = 'any(prod & node.running)'
             process = {{ corosync.on = 'h', pacemaker.on = 'h' }}
             protocol.corosync = {{ kind = 'corosync', on = 'h' }}
             protocol.ha = {{ kind = 'pacemaker', on = 'h', stonith_enabled = false }}
             [[node]]\nname = 'h'\ncount = {hosts}\nmemory = '{room}GiB'\n"
        );
        for (priority, (name, count)) in GROUPS.iter().zip(counts).enumerate() {
            design += &format!(
                "[[node]]\nname = '{name}'\ncount = {count}\npriority = {priority}
                 hosts = 'h'\nmemory = '1GiB'\nmanager = 'ha'\n"
            );
        }
        let lab = Lab::new(&design);
        let runs = lab.replay(
            "until = '1h'\nfault = [{ at = '60s', do = 'power_off', nodes = ['h1'] }]",
            1,
        );
        let running = runs[0].members("node.running", 3000.0);
        GROUPS.map(|group| {
            running
                .iter()
                .filter(|name| name.starts_with(group))
                .count()
        })
    }

    fn xml(&self) -> String {
        let setting = |tag: &str, id: &str, name: &str, value: &dyn std::fmt::Display| {
            format!(
                "<{tag} id='{id}-{name}'><nvpair id='{id}-{name}-v' name='{name}' value='{value}'/></{tag}>"
            )
        };
        let (mut nodes, mut resources) = (String::new(), String::new());
        for id in (1..=self.hosts).map(|host| format!("h{host}")) {
            nodes += &format!(
                "<node id='{id}' uname='{id}'>{}</node>",
                setting("utilization", &id, "memory", &self.room)
            );
        }
        for (priority, (name, count)) in GROUPS.iter().zip(self.counts).enumerate() {
            for id in (1..=count).map(|vm| format!("{name}{vm}")) {
                resources += &format!(
                    "<primitive id='{id}' class='ocf' provider='heartbeat' type='Dummy'>{}{}</primitive>",
                    setting("meta_attributes", &id, "priority", &priority),
                    setting("utilization", &id, "memory", &1)
                );
            }
        }
        let properties = [
            ("stonith-enabled", "false"),
            ("placement-strategy", "balanced"),
        ]
        .map(|(name, value)| setting("cluster_property_set", "all", name, &value))
        .concat();
        format!("<cib validate-with='pacemaker-3.8' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1'>
             <configuration><crm_config>{properties}</crm_config><nodes>{nodes}</nodes>
             <resources>{resources}</resources><constraints/></configuration><status/></cib>")
    }

    /// The scheduler assigns all resources anew in each transition, so where they ran does not matter.
    fn real(&self) -> [usize; 3] {
        let mut child = Command::new(PROGRAM)
            .args(["--run", "--output-as=xml", "--xml-pipe"])
            .args((2..=self.hosts).map(|host| format!("--node-up=h{host}")))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        child
            .stdin
            .take()
            .unwrap()
            .write_all(self.xml().as_bytes())
            .unwrap();
        let text = String::from_utf8(child.wait_with_output().unwrap().stdout).unwrap();
        let starts = || {
            text.lines()
                .filter(|line| line.contains("<rsc_action action=\"start\""))
        };
        GROUPS.map(|group| {
            starts()
                .filter(|line| line.contains(&format!("resource=\"{group}")))
                .count()
        })
    }
}

#[test]
fn the_same_vms_run_as_under_the_real_scheduler() {
    if Command::new(PROGRAM).arg("--version").output().is_err() {
        return tools::missing(PROGRAM, "apt-get install pacemaker-cli-utils");
    }
    for (hosts, room) in [(3, 3), (3, 4), (4, 3), (5, 2)] {
        for counts in [[3, 3, 3], [1, 1, 7], [1, 6, 2], [6, 2, 1], [2, 2, 2]] {
            let cluster = Cluster {
                hosts,
                room,
                counts,
            };
            assert_eq!(cluster.modelled(), cluster.real(), "{cluster:?}");
        }
    }
}
