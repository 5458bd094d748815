//! The resources of database operators, as the workloads that the operators create.

use super::daemons::{SPILO_DEFAULTS, XTRADB_DEFAULTS};
use super::objects::{Doubts, Fields, Objects, label, short};
use super::risks;
use super::scheduling::{self, keep_apart};
use super::volumes;
use super::workloads::Workload;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use std::cmp::Ordering;

/// The most pools, replica sets or instance sets of one resource.
const MAX_PARTS: usize = 64;

struct Resource<'a, 'b> {
    object: &'a Item,
    spec: &'a Item,
    objects: &'b Objects<'a>,
    doubts: &'b mut Doubts,
    found: Vec<Workload<'a>>,
}

/// The workloads of a resource; empty if its operator is not known.
pub(super) fn read<'a>(
    object: &'a Item,
    objects: &Objects<'a>,
    doubts: &mut Doubts,
) -> Vec<Workload<'a>> {
    let spec = object.get("spec").unwrap_or(object);
    let mut resource = Resource {
        object,
        spec,
        objects,
        doubts,
        found: Vec::new(),
    };
    let group = object
        .word("apiVersion")
        .split('/')
        .next()
        .unwrap_or_default();
    match (group, object.word("kind")) {
        ("postgresql.cnpg.io" | "postgresql.k8s.enterprisedb.io", "Cluster") => {
            resource.cloudnativepg()
        }
        ("postgresql.cnpg.io", "Pooler") => {
            let mut pooler = Workload::new(
                object,
                object.id(),
                "Deployment",
                spec.field("instances"),
                1,
            );
            scheduling::read(
                &mut pooler.facts,
                spec.field("template.spec").unwrap_or(spec),
                None,
                objects,
            );
            pooler.facts.note("served", true);
            let suffix = object.id().strip_prefix(spec.word("cluster.name"));
            if let Some(name) = object.field("metadata.name")
                && matches!(suffix, Some("-rw" | "-ro" | "-r"))
            {
                pooler.facts.set("name_taken", true, &name.place);
            }
            pooler.facts.note("pools", short(spec.word("cluster.name")));
            if spec.word("type") == "ro" {
                pooler.facts.note("for_reads", true);
            }
            return vec![pooler];
        }
        ("acid.zalan.do", "postgresql") => resource.zalando(),
        (_, "PostgresCluster" | "PerconaPGCluster") => resource.crunchy(),
        (_, "PerconaXtraDBCluster") => resource.percona_mysql("pxc", "galera"),
        (_, "PerconaServerMySQL") => resource.percona_mysql(
            "mysql",
            match spec.word("mysql.clusterType") {
                "async" if spec.word("orchestrator.enabled") == "false" => "mysql",
                "async" => "orchestrator",
                _ => "group_replication",
            },
        ),
        (_, "PerconaServerMongoDB") => resource.percona_mongodb(),
        ("kafka.strimzi.io", "Kafka") => resource.strimzi(),
        ("kafka.strimzi.io", "KafkaConnect" | "KafkaBridge" | "KafkaMirrorMaker2") => {
            _ = resource.pods("Deployment", "", spec, "replicas", 1)
        }
        (_, "ZookeeperCluster") if !spec.has("servers") => resource
            .members("", spec, "replicas", 3)
            .join("zookeeper", "data"),
        ("etcd.database.coreos.com", "EtcdCluster") => {
            let members = resource.members("", spec, "size", 3);
            members.join("etcd", "data");
            for variable in spec.each("pod.etcdEnv") {
                let value = variable.text("value").unwrap_or("?");
                members
                    .settings
                    .add(variable.word("name"), value, &variable.place);
            }
        }
        ("mysql.presslabs.org", "MysqlCluster") => resource
            .members("mysql", spec, "replicas", 1)
            .join("orchestrator", "data"),
        ("stackgres.io", "SGCluster") => resource
            .members("", spec, "instances", 1)
            .join("patroni", "data"),
        ("databases.spotahome.com", "RedisFailover") => {
            for (key, role) in [("redis", "data"), ("sentinel", "sentinel")] {
                let section = spec.get(key).unwrap_or(spec);
                let pods = resource.members(key, section, "replicas", 3);
                pods.join("redis_sentinel", role);
                section
                    .all("customConfig")
                    .for_each(|line| pods.settings.add_all(Some(line)));
            }
        }
        ("redis.redis.opstreelabs.in", "RedisReplication") => resource.opstree_replication(),
        ("redis.redis.opstreelabs.in", "RedisCluster") => {
            for role in ["leader", "follower"] {
                resource
                    .members(role, spec, "clusterSize", 3)
                    .join("redis_cluster", "data");
            }
        }
        (_, "RabbitmqCluster") => {
            let nodes = resource.members("server", spec, "replicas", 1);
            nodes.join("rabbitmq", "data");
            nodes.facts.items.retain(|fact| {
                fact.key != "budget" || !objects.of("PodDisruptionBudget").is_empty()
            });
            nodes.settings.add(
                "cluster_partition_handling",
                "pause_minority",
                &object.place,
            );
            nodes
                .settings
                .add_all(spec.field("rabbitmq.additionalConfig"));
        }
        (_, "MongoDBCommunity") => {
            resource
                .members("", spec, "members", 1)
                .join("mongodb", "data");
            resource
                .members("arb", spec, "arbiters", 0)
                .join("mongodb", "arbiter");
        }
        (_, "InnoDBCluster") => {
            resource
                .members("", spec, "instances", 1)
                .join("group_replication", "data");
            resource.proxy("router", "instances", 1);
        }
        (_, "MariaDB") if spec.word("galera.enabled") == "true" => {
            let members = resource.members("", spec, "replicas", 1);
            members.join("galera", "data");
            members
                .settings
                .add_all(spec.field("galera.providerOptions"));
            if let Some(method) = spec.field("galera.sst") {
                members
                    .settings
                    .add("wsrep_sst_method", &method.value, &method.place);
            }
            if spec.word("affinity.antiAffinityEnabled") == "true" {
                keep_apart(&mut members.facts, true, "");
            }
        }
        _ => {}
    }
    if let Some(first) = resource.found.first_mut() {
        risks::of_backups(&mut first.facts, object, objects);
    }
    let is_standby = spec
        .field("standby")
        .is_some_and(|one| one.word("enabled") != "false")
        || spec.word("replica.enabled") == "true";
    if is_standby && !resource.found.is_empty() {
        resource
            .doubts
            .assume_about("kubernetes-standby", short(object.id()));
    }
    resource.found
}

impl<'a> Resource<'a, '_> {
    /// Adds the pods that a section describes. They are named after the resource and `suffix`.
    fn pods(
        &mut self,
        kind: &str,
        suffix: &str,
        section: &Item,
        count: &str,
        default: usize,
    ) -> &mut Workload<'a> {
        let name = format!("{}-{suffix}", short(self.object.id()));
        let mut workload = Workload::new(self.object, &name, kind, section.field(count), default);
        workload.cluster = short(self.object.id());
        let facts = &mut workload.facts;
        facts.place = section.place.clone();
        facts.note("served", true);
        // Operators create budgets themselves, with labels that the resource does not show.
        facts.note("budget", true);
        if let Some(budget) = section
            .get("podDisruptionBudget")
            .or(section.field("template.podDisruptionBudget"))
        {
            let pods = facts.replicas();
            scheduling::budget(facts, budget, pods);
        }
        // Percona's operators for MySQL and MongoDB require one pod per node by default.
        let key = section.word("affinity.antiAffinityTopologyKey");
        if self.object.word("kind").starts_with("Percona")
            && count == "size"
            && key != "none"
            && !section.has("affinity.advanced")
        {
            keep_apart(facts, true, key);
        }
        let paths = [
            "template.pod",
            "podSpec",
            "statefulSet.spec.template.spec",
            "override.statefulSet.spec.template.spec",
        ];
        let pod = section
            .first_field(&paths)
            .filter(|_| !section.has("affinity"));
        // A node pool inherits from its Kafka. Before Strimzi's proposal 120, any template of its own prevented that.
        let mut inherited = self
            .spec
            .field("kafka.template.pod")
            .filter(|_| section.has("roles") && pod.is_none());
        if inherited.is_some()
            && section.has("template")
            && self.object.word("apiVersion").contains("beta")
        {
            self.doubts
                .assume_about("kubernetes-pool-template", &facts.name);
            inherited = None;
        }
        let pod = pod.or(inherited);
        scheduling::read(facts, pod.unwrap_or(section), None, self.objects);
        risks::of_strimzi_affinity(facts, pod.unwrap_or(section));
        for key in ["configuration", "config", "myCnf", "mycnf", "mysqlConf"] {
            workload.settings.add_all(section.get(key));
        }
        self.found.push(workload);
        let last = self.found.len() - 1;
        &mut self.found[last]
    }

    fn members(
        &mut self,
        suffix: &str,
        section: &Item,
        count: &str,
        default: usize,
    ) -> &mut Workload<'a> {
        let objects = self.objects;
        let workload = self.pods("StatefulSet", suffix, section, count, default);
        let paths = [
            "storage.volumes",
            "storage",
            "volume",
            "persistence",
            "dataVolumeClaimSpec",
            "volumeSpec.persistentVolumeClaim",
            "volumeSpec",
        ];
        let storage = section.first_field(&paths).unwrap_or(section);
        if storage.word("type") == "ephemeral" || storage.has("emptyDir") {
            workload.facts.set("ephemeral", true, &storage.place);
        } else if storage.has("hostPath") {
            workload.facts.set("volume", "local", &storage.place);
        } else {
            volumes::claim(&mut workload.facts, storage, objects);
        }
        workload
    }

    /// Adds the proxies through which clients reach the cluster, if the resource has them.
    fn proxy(&mut self, path: &str, count: &str, default: usize) {
        if let Some(section) = self
            .spec
            .field(path)
            .filter(|one| one.word("enabled") != "false")
        {
            self.add_proxy(section, count, default);
        }
    }

    fn add_proxy(&mut self, section: &Item, count: &str, default: usize) {
        let proxy = self.pods(
            "Deployment",
            &section.key.to_ascii_lowercase(),
            section,
            count,
            default,
        );
        proxy.facts.note("proxy_of", &proxy.cluster);
    }

    fn opstree_replication(&mut self) {
        let (object, spec) = (self.object, self.spec);
        let mut sentinels = self
            .objects
            .near("RedisSentinel", object)
            .into_iter()
            .filter_map(|one| one.get("spec"));
        let sentinel = sentinels
            .find(|one| one.word("redisSentinelConfig.redisReplicationName") == object.id());
        let Some((section, count)) = sentinel
            .zip(Some("clusterSize"))
            .or(spec.field("sentinel").zip(Some("size")))
        else {
            self.doubts
                .assume_about("kubernetes-manager", short(object.id()));
            return self
                .members("", spec, "clusterSize", 1)
                .join("redis", "data");
        };
        let name = spec.word("redisConfig.additionalRedisConfig");
        let additional = self.objects.named("ConfigMap", name, object);
        let servers = self.members("", spec, "clusterSize", 1);
        servers.join("redis_sentinel", "data");
        servers
            .settings
            .add_all(additional.and_then(|map| map.get("data")));
        servers.settings.is_partial |= !name.is_empty() && additional.is_none();
        let pods = self.members("sentinel", section, count, 3);
        pods.join("redis_sentinel", "sentinel");
        for key in ["quorum", "downAfterMilliseconds", "failoverTimeout"] {
            let config = section.get("redisSentinelConfig").unwrap_or(section);
            pods.settings.add_all(config.get(key));
        }
    }

    fn cloudnativepg(&mut self) {
        let spec = self.spec;
        let instances = self.members("", spec, "instances", 1);
        instances.join("cloudnativepg", "data");
        let Workload {
            facts, settings, ..
        } = instances;
        let switch = spec.field("affinity.enablePodAntiAffinity");
        if let Some(item) = switch.filter(|item| item.value == "false") {
            facts.set("affinity_off", true, &item.place);
        } else if facts.word("anti_affinity") != "required" {
            keep_apart(
                facts,
                spec.word("affinity.podAntiAffinityType") == "required",
                spec.word("affinity.topologyKey"),
            );
        }
        if spec.word("enablePDB") == "false" {
            facts.items.retain(|fact| fact.key != "budget");
        }
        // With the older settings, the operator lowers the number when too few replicas are ready.
        if let Some(item) = spec
            .field("maxSyncReplicas")
            .filter(|item| item.value != "0")
        {
            settings.add("number", &item.value, &item.place);
            settings.add("dataDurability", "preferred", &item.place);
        }
        for path in [
            "postgresql.synchronous",
            "postgresql.parameters.fsync",
            "postgresql.parameters.wal_sender_timeout",
            "postgresql.parameters.synchronous_commit",
            "failoverDelay",
            "smartShutdownTimeout",
        ] {
            settings.add_all(spec.field(path));
        }
    }

    fn zalando(&mut self) {
        let (spec, objects) = (self.spec, self.objects);
        let option = |key: &str| {
            let sections = [
                "configuration",
                "configuration.kubernetes",
                "configuration.patroni",
                "data",
            ];
            let mut all = objects
                .of("OperatorConfiguration")
                .iter()
                .chain(objects.of("ConfigMap"));
            all.find_map(|one| sections.iter().find_map(|path| one.field(path)?.get(key)))
        };
        let instances = self.members("", spec, "numberOfInstances", 1);
        instances.join("patroni", "data");
        let Workload {
            facts, settings, ..
        } = instances;
        // The operator clamps the size of every cluster; -1 is no limit.
        for (key, beyond) in [
            ("max_instances", Ordering::Greater),
            ("min_instances", Ordering::Less),
        ] {
            if let Some(item) = option(key)
                && let Ok(limit @ 1..) = item.value.parse::<u8>()
                && facts.replicas().cmp(&usize::from(limit)) == beyond
            {
                facts.set("replicas", limit, &item.place);
            }
        }
        match option("enable_pod_antiaffinity") {
            Some(item) if item.is_on() => keep_apart(
                facts,
                !option("pod_antiaffinity_preferred_during_scheduling").is_some_and(Item::is_on),
                option("pod_antiaffinity_topology_key").map_or("", |key| &key.value),
            ),
            _ => facts.note("operator_affinity", true),
        }
        settings.add("", SPILO_DEFAULTS, &spec.place);
        settings.add_all(option("enable_patroni_failsafe_mode"));
        settings.add_all(spec.get("patroni"));
        settings.add_all(spec.field("postgresql.parameters"));
        if spec.word("enableConnectionPooler") == "true" && !spec.has("connectionPooler") {
            let defaults = Item::at("connectionPooler", "", &spec.place);
            self.add_proxy(&defaults, "numberOfInstances", 2);
        } else if spec.word("enableConnectionPooler") != "false" {
            self.proxy("connectionPooler", "numberOfInstances", 2);
        }
    }

    /// Crunchy's operator, and Percona's, which derives from it.
    fn crunchy(&mut self) {
        let spec = self.spec;
        for set in spec
            .all("instances")
            .at_most(MAX_PARTS, "pools of an operator's resource")
        {
            let instances = self.members(set.word("name"), set, "replicas", 1);
            instances.join("patroni", "data");
            if !instances.facts.has("anti_affinity")
                && spec.word("disableDefaultPodScheduling") != "true"
            {
                keep_apart(&mut instances.facts, false, "");
            }
            instances.settings.add("use_pg_rewind", "true", &spec.place);
            instances.settings.add_all(spec.get("patroni"));
        }
        self.proxy("proxy.pgBouncer", "replicas", 1);
    }

    fn percona_mysql(&mut self, key: &str, system: &'static str) {
        let Some(section) = self.spec.get(key) else {
            return;
        };
        let members = self.members(key, section, "size", 3);
        members.join(system, "data");
        if system == "galera" {
            members.settings.add("", XTRADB_DEFAULTS, &section.place);
        }
        self.check_size(section);
        for path in ["haproxy", "proxysql", "proxy.haproxy", "proxy.router"] {
            self.proxy(path, "size", 2);
        }
    }

    /// Depending on its release, a Percona operator corrects or refuses a size that it deems unsafe.
    fn check_size(&mut self, section: &Item) {
        let mut flags = self.spec.all("unsafeFlags").flat_map(|flags| &flags.items);
        let is_allowed = self.spec.word("allowUnsafeConfigurations") == "true"
            || flags.any(|flag| flag.key.ends_with("Size") && flag.is_on());
        let arbiters = usize::from(section.word("arbiter.enabled") == "true");
        if !is_allowed
            && section
                .integer("size")
                .is_some_and(|size| size < 3 || (size + arbiters).is_multiple_of(2))
        {
            self.doubts
                .assume_about("kubernetes-unsafe-size", short(self.object.id()));
        }
    }

    fn percona_mongodb(&mut self) {
        let spec = self.spec;
        let is_sharded = spec.word("sharding.enabled") == "true";
        let configuration = spec
            .field("sharding.configsvrReplSet")
            .filter(|_| is_sharded);
        for set in spec
            .all("replsets")
            .at_most(MAX_PARTS, "pools of an operator's resource")
            .chain(configuration)
        {
            let (name, first) = (set.text("name").unwrap_or("cfg"), self.found.len());
            self.members(name, set, "size", 3).join("mongodb", "data");
            self.check_size(set);
            for (key, roles) in [
                ("arbiter", "arbiter"),
                ("nonvoting", "data nonvoting"),
                ("hidden", "data hidden"),
            ] {
                if let Some(section) = set.get(key).filter(|one| one.word("enabled") == "true") {
                    self.members(&format!("{name}-{key}"), section, "size", 1)
                        .join("mongodb", roles);
                }
            }
            for workload in &mut self.found[first..] {
                if is_sharded {
                    workload.facts.note("shard_of", &workload.cluster);
                }
                workload.cluster = short(&format!("{}-{name}", workload.cluster));
            }
        }
        if is_sharded {
            self.proxy("sharding.mongos", "size", 2);
        }
    }

    fn strimzi(&mut self) {
        let (object, spec) = (self.object, self.spec);
        let kafka = spec.get("kafka").unwrap_or(spec);
        let mut pools = self.objects.near("KafkaNodePool", object);
        pools.retain(|pool| label(pool, "strimzi.io/cluster") == Some(object.id()));
        for pool in pools
            .iter()
            .at_most(MAX_PARTS, "pools of an operator's resource")
        {
            let roles = match ["broker", "controller"].map(|role| pool.lists("spec.roles", role)) {
                [true, true] => "data controller",
                [false, true] => "controller",
                _ => "data",
            };
            self.members(pool.id(), pool.get("spec").unwrap_or(pool), "replicas", 1)
                .join("kafka", roles);
        }
        if pools.is_empty() && kafka.has("replicas") {
            self.members("kafka", kafka, "replicas", 1)
                .join("kafka", "data");
        }
        for pool in &mut self.found {
            pool.settings.add_all(kafka.get("config"));
            if kafka.has("rack") && !pool.facts.has("anti_affinity") {
                keep_apart(&mut pool.facts, false, kafka.word("rack.topologyKey"));
            }
        }
        if let Some(section) = spec.get("zookeeper").filter(|_| !self.found.is_empty()) {
            let servers = self.members("zookeeper", section, "replicas", 1);
            servers.join("zookeeper", "data");
            servers.cluster = servers.facts.name.clone();
            // The defaults in Strimzi's ZookeeperConfiguration.java.
            servers
                .settings
                .add("", "initLimit 5 syncLimit 2", &section.place);
            servers.settings.add_all(section.get("config"));
        }
    }
}
