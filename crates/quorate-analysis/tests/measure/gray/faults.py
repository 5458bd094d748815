"""One-way cuts, packet loss and a disk that stalls."""

import contextlib
from collections.abc import Iterator
from pathlib import Path

from network import CLIENT, NODES, Network, run

HOSTS = (*NODES, CLIENT)
# The percentage of packets that is lost, by sender and receiver.
Losses = dict[tuple[int, int], int]


def mac(host: int) -> str:
    return f"02:00:00:00:00:{host:02}"


def device(host: int) -> str:
    return "bridge0" if host == CLIENT else "eth0"


def prepare(network: Network, nodes: tuple[int, ...] = NODES) -> None:
    """Static ARP entries, one segment in each packet, and Linux's default congestion control."""
    for host in (*nodes, CLIENT):
        ip, dev = f"ip -n {network.name}{host}", f"dev {device(host)}"
        run(f"{ip} link set {dev} address {mac(host)} gso_max_segs 1")
        run(f"{ip} route replace 10.0.0.0/24 {dev} src 10.0.0.{host} congctl cubic")
        for other in {*nodes, CLIENT} - {host}:
            run(f"{ip} neighbour replace 10.0.0.{other} lladdr {mac(other)} {dev} nud permanent")
    for node in nodes:
        network.reconnect(node)


def losses(experiment: str, leader: int, follower: int) -> Losses:
    outgoing = [(leader, host) for host in HOSTS if host != leader]
    incoming = [(host, leader) for host in HOSTS if host != leader]
    if experiment.startswith("loss_"):
        return dict.fromkeys(outgoing + incoming, int(experiment.removeprefix("loss_")))
    cuts = {
        "control": [],
        "leader_mute": outgoing,
        "leader_deaf": incoming,
        "leader_to_follower": [(leader, follower)],
        "follower_to_leader": [(follower, leader)],
    }
    return dict.fromkeys(cuts[experiment], 100)


@contextlib.contextmanager
def dropping(network: Network, paths: Losses) -> Iterator[None]:
    """Drops at the receiver: a filter at the sender would report the drop to its TCP."""
    rules: dict[int, str] = {}
    for (sender, receiver), percent in paths.items():
        chance = f"numgen random mod 100 < {percent}" if percent < 100 else ""
        rules[receiver] = rules.get(receiver, "") + f"ether saddr {mac(sender)} {chance} drop;"
    for host, text in rules.items():
        chain = f"chain c {{ type filter hook ingress device {device(host)} priority 0; {text} }}"
        run(f"ip netns exec {network.name}{host} nft", f"table netdev t {{ {chain}; }}")
    yield
    for host in rules:
        run(f"ip netns exec {network.name}{host} nft flush ruleset")


def mount_disk(folder: Path, image: Path | None = None) -> None:
    """The mount and its loop device end with the mount namespace of `ip netns exec`."""
    folder.mkdir()
    image = image or Path(f"{folder}.img")
    run(f"mkfs.ext4 -q {image} 256M")
    run(f"mount -o loop,noatime {image} {folder}")
    (folder / "lost+found").rmdir()
    folder.chmod(0o700)


def mount_nested_disk(folder: Path) -> Path:
    """Returns the file system below the disk. Its stall blocks the device, not the page cache."""
    below = Path(f"{folder}.below")
    mount_disk(below)
    mount_disk(folder, below / "img")
    return below


@contextlib.contextmanager
def stalled(folder: Path) -> Iterator[None]:
    assert folder.is_mount(), "this would freeze a file system of the host"
    try:
        run(f"fsfreeze --freeze {folder}")
        yield
    finally:
        run(f"fsfreeze --unfreeze {folder}")
