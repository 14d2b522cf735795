"""A fault has the size that was asked for at the ends of its range too, or its plan refuses."""

import resource
import socket

import pytest

import netns
from guest import PORT, delays, rate_kbit, shell, writable_mb


@pytest.fixture(scope="module")
def pair(bench):
    return bench.node("one"), bench.node("two")


def test_the_longest_latency(bench, pair):
    with bench.during("net.latency", pair[0], latency_ms=60_000):
        assert 60 <= delays(*pair, 1, 70)[0] <= 60.5


def test_jitter_keeps_the_order_and_the_throughput(bench, pair):
    with bench.during("net.latency", pair[0], latency_ms=100, jitter_ms=50):
        single = [delays(*pair, 1, 5)[0] for _ in range(40)]
        assert 0.05 <= min(single) < 0.085 and max(single) > 0.115
        assert list(delays(*pair, 100, 5)) == list(range(100))
        assert rate_kbit(*pair, 2) > 20_000
    assert (
        "at most 2147 ms"
        in bench.plan("net.latency", pair[0], latency_ms=9000, jitter_ms=3000).text
    )


def test_a_low_bandwidth_passes_large_packets(bench, pair):
    for name in pair:
        index = netns.run_in(name, "ip", "-o", "link", "show", "eth0").split("@if")[1].split(":")[0]
        netns.run_in(name, "ip", "link", "set", "eth0", "mtu", "9000")
        shell(f"echo 9000 >$(dirname $(grep -lx {index} /sys/class/net/*/ifindex))/mtu")
    with bench.during("net.bandwidth", pair[0], rate_kbit=1000):
        assert 800 <= rate_kbit(*pair, 5) <= 1200


def test_a_thousand_relayed_connections(bench, pair):
    """The guest's Engine gives containers 1,024 open files, as Docker 29 does."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
    netns.Echo(pair[0], PORT)
    address = netns.address_of(pair[0]), PORT
    with bench.during("net.latency", pair[0], path="sql", latency_ms=2):
        clients = []
        while len(clients) < 1000:
            clients.append(socket.create_connection(address, 30))
            assert netns.answers(clients[-1], 30), len(clients)
        assert netns.answers(clients[0], 30)


@pytest.mark.parametrize(
    ("kind", "user"), [("ext4", "root"), ("ext4", "nobody"), ("xfs", "root"), ("btrfs", "root")]
)
def test_a_writer_can_use_what_a_fill_leaves(bench, disks, kind, user):
    target = bench.container(f"{kind}-{user}", f"--user={user}", "-v", f"{disks[kind]}:/data")
    with bench.during("disk.fill", target, leave_mb=100):
        assert 95 <= writable_mb(disks[kind], 120, user) <= 105
    bench.remove(target)
