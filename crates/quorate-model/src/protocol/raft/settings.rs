//! The rules and the initial members of an instance.

use crate::automaton::{NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

/// The implementation whose rules apply.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum System {
    Etcd,
    Consul,
    ZooKeeper,
    Kraft,
    QuorumQueue,
}

pub(super) struct Settings<const W: usize> {
    pub system: System,
    pub voters: NodeSet<W>,
    pub learners: NodeSet<W>,
    pub pre_vote: bool,
    pub check_quorum: bool,
    /// Whether a member that believes in a leader ignores other candidates.
    pub is_sticky: bool,
    /// Whether a member believes in a lost leader until its own timer expires.
    pub has_own_timer: bool,
    pub notices_close: bool,
    pub hands_over: bool,
    pub strict_reconfig_check: bool,
    pub max_learners: usize,
}

impl<const W: usize> Settings<W> {
    pub fn read(ctx: &ProtocolContext<'_>, registry: &Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let system = match params.preset() {
            "consul" => System::Consul,
            "zookeeper" => System::ZooKeeper,
            "kraft" => System::Kraft,
            "quorum_queue" => System::QuorumQueue,
            _ => System::Etcd,
        };
        let (voters, learners) = initial_members(ctx, system, registry)?;
        let is_consul = system == System::Consul;
        let pre_vote =
            params.flag("pre_vote")? && !(is_consul && params.flag("raft_prevote_disabled")?);
        let check_quorum = params.flag("check_quorum")?;
        Ok(Settings {
            system,
            voters,
            learners,
            pre_vote,
            check_quorum,
            is_sticky: match system {
                System::QuorumQueue => false,
                System::Kraft => check_quorum && pre_vote,
                _ => check_quorum,
            },
            has_own_timer: is_consul || system == System::Kraft,
            notices_close: params.flag("notices_close")?,
            hands_over: params.flag("hands_over")?
                || is_consul && params.flag("leave_on_terminate")?,
            strict_reconfig_check: params.flag("strict_reconfig_check")?,
            max_learners: match params.integer("max_learners", 0, 1024)? {
                0 => usize::MAX,
                limit => limit as usize,
            },
        })
    }
}

/// The voters and the learners; all other servers are spare.
fn initial_members<const W: usize>(
    ctx: &ProtocolContext<'_>,
    system: System,
    registry: &Registry<W>,
) -> Result<(NodeSet<W>, NodeSet<W>)> {
    let (params, servers) = (ctx.parameters, ctx.members::<W>());
    let learners = ctx.nodes_or("learners", NodeSet::EMPTY, registry)?;
    let mut size = usize::MAX;
    if system == System::QuorumQueue
        && (params.is_own("initial_group_size") || !params.names_its_nodes())
    {
        size = params.integer("initial_group_size", 1, 1024)? as usize;
    }
    let others = ctx.nodes.iter().filter(|node| !learners.contains(**node));
    let voters = ctx.nodes_or("voters", others.take(size).copied().collect(), registry)?;
    for (path, nodes) in [("voters", voters), ("learners", learners)] {
        if let Some(node) = (nodes - servers).first() {
            let (name, node) = (ctx.name, registry.node_name(node));
            let error = params.error(path, format!("`{name}` does not run on `{node}`"));
            return Err(error.help(format!("add it to `on`, or remove it from `{path}`")));
        }
    }
    if (voters - learners).is_empty() {
        let error = params.error("learners", format!("`{}` has no voter", ctx.name));
        return Err(error.help("leave at least one member out of `learners`"));
    }
    Ok((voters - learners, learners))
}
