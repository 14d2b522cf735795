"""Each kind's effect and its end, measured from outside, also when its helper or chaosd is killed."""

import contextlib
import subprocess
import time

import pytest

import netns
from bench import docker, engine_api
from guest import PORT, check_limits, delays, rate_kbit, start_beside, writable_mb
from support.cluster import until
from test_network_faults import round_trip

FOR_EVER = float("inf")


class Pair:
    """A target with its store on a disk of its own, its peer, and what can be measured of them."""

    def __init__(self, bench, disk):
        self.disk = disk
        self.one, self.two = bench.node("one", "-v", f"{disk}:/data"), bench.node("two")
        self.client = bench.container("client", "--network", bench.network, opted_in=False)
        netns.Echo(self.one, PORT)
        self.before = netns.fingerprint(self.one)

    def percent_lost(self):
        return 100 - len(delays(self.two, self.one, 200, 0.3)) / 2

    def delay_s(self):
        return min(delays(self.one, self.two, 3, 5).values())

    def round_trip_s(self):
        with netns.connect(self.client, netns.address_of(self.one), PORT) as link:
            return min(round_trip(link) for _ in range(3))

    def rate_kbit(self):
        return rate_kbit(self.one, self.two, 1.5)

    def writable_mb(self):
        return writable_mb(self.disk, 16)

    def sync_s(self):
        began = time.monotonic()
        write = f"dd if=/dev/zero of={self.disk}/{began} bs=512k count=1 conv=fsync status=none"
        with contextlib.suppress(subprocess.TimeoutExpired):
            assert start_beside(self.one, write).wait(4) == 0
            return time.monotonic() - began
        return FOR_EVER


# The kind, its parameters, a measurement, and its range with the fault and without it.
KINDS = [
    ("net.partition", {}, Pair.percent_lost, (100, 100), (0, 0)),
    ("net.isolate", {}, Pair.percent_lost, (100, 100), (0, 0)),
    ("net.loss", {"percent": 30}, Pair.percent_lost, (15, 45), (0, 0)),
    ("net.latency", {"latency_ms": 500}, Pair.delay_s, (0.5, 0.6), (0, 0.1)),
    ("net.latency", {"latency_ms": 500, "path": "sql"}, Pair.round_trip_s, (0.5, 0.6), (0, 0.1)),
    ("net.bandwidth", {"rate_kbit": 8000}, Pair.rate_kbit, (6400, 8800), (30_000, FOR_EVER)),
    ("disk.fill", {"leave_mb": 8}, Pair.writable_mb, (7, 9), (16, 16)),
    ("disk.slow", {"write_kb_s": 256}, Pair.sync_s, (1.7, 2.8), (0, 1)),
    ("disk.stall", {}, Pair.sync_s, (FOR_EVER, FOR_EVER), (0, 1)),
]


@pytest.fixture(scope="module")
def pair(bench, disks):
    return Pair(bench, disks["ext4"])


@pytest.mark.parametrize("killed", ["nobody", "helper", "chaosd"])
@pytest.mark.parametrize("row", KINDS, ids=lambda row: row[0] + row[1].get("path", ""))
def test_a_fault_with_a_helper_has_its_size_and_ends(bench, pair, row, killed):
    kind, more, measure, (least, most), (free_least, free_most) = row
    if kind == "net.partition":
        more = {"peers": [pair.two]}

    def is_free():
        # The end of a relay closes the connection that is being measured.
        with contextlib.suppress(ConnectionError, AssertionError):
            return free_least <= measure(pair) <= free_most
        return False

    def await_end():
        until(is_free, 60, "its effect has gone", every=1)

    with bench.during(kind, pair.one, 15 if killed == "chaosd" else 300, **more) as fault:
        assert least <= measure(pair) <= most
        if killed == "helper":
            engine_api().kill(bench.holder())
            bench.await_fault(fault["id"], "reverted")
        if killed == "chaosd":
            bench.chaosd.kill()
            try:
                await_end()
            finally:
                bench.start_chaosd()
    await_end()
    assert netns.fingerprint(pair.one) == pair.before


def test_the_engine_works_beside_a_stalled_disk(bench, pair):
    risks = bench.plan("disk.stall", pair.one).json["risks"]
    assert any(risk["kind"] == "machine" and risk["needs_acceptance"] for risk in risks)
    with bench.during("disk.stall", pair.one):
        assert pair.sync_s() == FOR_EVER
        docker("run", "--rm", "--network=none", "stand-in", "sleep", "0")
        assert pair.sync_s() == FOR_EVER


def test_the_limits_of_a_container_bite_and_end(bench, pair):
    check_limits(bench, pair.two)
