"""Two hundred nodes with a million ranges (`crdbsim fleet`): a scrape, memory, CPU, and what is asked of the nodes."""

import contextlib
import signal
import subprocess
import tempfile
import time
import types

from cluster import HOST, cockroach_binary, exporter, ports_in_a_row
from local.processes import wait_until
from wire import Scraper, state

from .figure import Figure, percentile
from .relay import Relay, Statements
from .system import cpu_s, rss_mb, scrape_times


@contextlib.contextmanager
def fleet(nodes, ranges):
    """Its process, its SQL ports and its HTTP ports."""
    sql, http = ports_in_a_row(nodes), ports_in_a_row(nodes)
    child = subprocess.Popen([cockroach_binary(), "fleet", f"--nodes={nodes}", f"--ranges={ranges}", f"--sql-port={sql[0]}",
                              f"--http-port={http[0]}", "--profile=22.1"], stdout=subprocess.PIPE, text=True)
    try:
        assert "nodes alive" in child.stdout.readline(), "the fleet does not start"
        yield child, sql, http
    finally:
        child.terminate()
        child.wait(10)


@contextlib.contextmanager
def watched(sql, http):
    """An exporter that connects to every node's SQL port through a relay, which counts statements."""
    doors = [Relay(f"{HOST}:{port}", Statements) for port in sql]
    nodes = [types.SimpleNamespace(address=door.address, http_address=f"{HOST}:{port}") for door, port in zip(doors, http)]
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        daemon = exporter(directory, nodes).start(ready="/-/ready", seconds=60)
        try:
            yield daemon, doors
        finally:
            daemon.stop()
            for door in doors:
                door.close()


def all_counted(daemon, nodes):
    seen = state(daemon)["nodes"]
    return len(seen) == nodes and all(node["ranges"] for node in seen)


def rates(daemon, doors, seconds):
    """The exporter's statements and CPU seconds, both per second."""
    def totals():
        return sum(door.totals()["asked"] for door in doors), cpu_s(daemon.process.pid)

    before = totals()
    time.sleep(seconds)
    return [(last - first) / seconds for first, last in zip(before, totals())]


def interrupt(process, daemon):
    """Pauses the fleet until the exporter notices, and waits until it sees the fleet available again."""
    def serves(sample):
        return wait_until(lambda: f"\n{sample}\n" in Scraper(daemon).scrape()[1], 120, every=0.5)

    process.send_signal(signal.SIGSTOP)
    try:
        assert serves("faultline_up 0"), "the exporter does not notice the pause"
    finally:
        process.send_signal(signal.SIGCONT)
    assert serves("faultline_up 1") and serves('faultline_verdict{state="available"} 1'), "the fleet is not available again"


def measure(build, quick=False):
    nodes, ranges, seconds = (20, 100_000, 20) if quick else (200, 1_000_000, 120)
    with fleet(nodes, ranges) as (process, sql, http), watched(sql, http) as (daemon, doors):
        name = f"{nodes} nodes, {ranges:,} ranges"
        assert wait_until(lambda: all_counted(daemon, nodes), 120, every=0.5), "not every node is counted"
        # For 30 s after an event, such as the start, the exporter polls more often.
        wait_until(lambda: False, 45)
        asked, at_rest = rates(daemon, doors, seconds)
        yield Figure(f"{name}: SQL statements per node and second", asked / nodes, "", 0.1, f"over {seconds} s")
        times, failures = scrape_times(types.SimpleNamespace(exporter=daemon), 50 if quick else 500)
        yield Figure(f"{name}: scrape, median", 1000 * percentile(times, 0.5), "ms")
        yield Figure(f"{name}: scrape, p99", 1000 * percentile(times, 0.99), "ms", 10, f"{len(times)} times")
        yield Figure(f"{name}: scrape, failures", failures, "", 0)
        yield Figure(f"{name}: RSS", rss_mb(daemon.process.pid), "MB", 100)
        interrupt(process, daemon)
        asked_fast, fast = rates(daemon, doors, 20)
        assert asked_fast > 3 * asked, "the exporter does not read fast"
        yield Figure(f"{name}: CPU while the exporter reads fast", fast / at_rest, "× at rest", 4,
                     f"{100 * fast:.3g} and {100 * at_rest:.3g} % of a core")
