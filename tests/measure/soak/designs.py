"""The designs under test, and their configuration files."""

from dataclasses import dataclass
from pathlib import Path
from string import Template

SUBNET = "10.94.0.0/24"
VIP = "10.94.0.100"
TEMPLATES = Path(__file__).parent / "templates"

# The template of each file below /etc.
COMMON_FILES = {
    "hostname": "hostname",
    "hosts": "hosts",
    "keepalived/keepalived.conf": "keepalived.conf",
}
GALERA_FILES = {
    "haproxy/haproxy.cfg": "haproxy-galera.cfg",
    "mysql/my.cnf": "my.cnf",
    "redis/redis.conf": "redis.conf",
    "redis/sentinel.conf": "sentinel.conf",
}
PATRONI_FILES = {
    "haproxy/haproxy.cfg": "haproxy-patroni.cfg",
    "default/etcd": "etcd",
    "patroni/config.yml": "patroni.yml",
}


@dataclass(frozen=True)
class Design:
    name: str
    size: int
    has_galera: bool

    @property
    def nodes(self) -> range:
        return range(1, self.size + 1)

    @property
    def processes(self) -> tuple[str, ...]:
        """As `quorate import` names them. A schedule picks one by its position."""
        if self.has_galera:
            return ("mariadb", "redis_server", "redis_sentinel", "haproxy", "keepalived")
        return ("postgres", "patroni", "etcd", "haproxy", "keepalived")

    @property
    def systems(self) -> tuple[str, ...]:
        return ("galera", "redis") if self.has_galera else ("postgres",)


DESIGNS = {
    design.name: design
    for design in (
        Design("two", 2, has_galera=True),
        Design("three", 3, has_galera=True),
        Design("four", 4, has_galera=True),
        Design("patroni", 3, has_galera=False),
    )
}


def address(node: int) -> str:
    return f"10.94.0.{10 + node}"


def values(design: Design, node: int) -> dict[str, object]:
    def servers(port: int, options: str, others: str = "") -> str:
        return "\n".join(
            f"    server node{n} {address(n)}:{port} {options}{others if n > 1 else ''}"
            for n in design.nodes
        )

    return {
        "name": f"node{node}",
        "address": address(node),
        "first": address(1),
        "subnet": SUBNET,
        "vip": VIP,
        "addresses": ",".join(map(address, design.nodes)),
        "hosts": "\n".join(f"{address(n)} node{n}" for n in design.nodes),
        "state": "MASTER" if node == 1 else "BACKUP",
        "priority": 102 - node,
        "quorum": design.size // 2 + 1,
        "replicaof": "" if node == 1 else f"replicaof {address(1)} 6379",
        "galera_servers": servers(3306, "check", " backup"),
        "redis_servers": servers(6379, "check inter 1s"),
        "postgres_servers": servers(5432, "check port 8008"),
        "etcd_peers": ",".join(f"node{n}=http://{address(n)}:2380" for n in design.nodes),
        "etcd_clients": ",".join(f"{address(n)}:2379" for n in design.nodes),
    }


def write_config(design: Design, folder: Path) -> None:
    files = COMMON_FILES | (GALERA_FILES if design.has_galera else PATRONI_FILES)
    for node in design.nodes:
        for name, template in files.items():
            text = Template((TEMPLATES / template).read_text()).substitute(values(design, node))
            file = folder / f"node{node}" / "etc" / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text.rstrip() + "\n")
