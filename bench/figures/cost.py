"""What watching costs the cluster: statements, requests and bytes per node and minute, counted outside the exporter."""

import contextlib
import subprocess
import tempfile
import types

from cluster import BIN, Cluster, exporter
from local.processes import wait_until

from .figure import Figure
from .relay import Relay, Requests, Statements

NODES = 3


class Doors:
    """The nodes behind relays, with the addresses that the exporter gets."""

    def __init__(self, nodes):
        self.sql = [Relay(node.address, Statements) for node in nodes]
        self.http = [Relay(node.http_address, Requests) for node in nodes]

    def nodes(self):
        return [types.SimpleNamespace(address=sql.address, http_address=http.address)
                for sql, http in zip(self.sql, self.http)]

    def totals(self):
        both = {}
        for kind, relays in (("sql", self.sql), ("http", self.http)):
            for relay in relays:
                for name, value in relay.totals().items():
                    both[kind, name] = both.get((kind, name), 0) + value
        return both

    def close(self):
        for relay in self.sql + self.http:
            relay.close()


@contextlib.contextmanager
def watched(nodes):
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        cluster = Cluster(directory, nodes)
        try:
            cluster.start()
            doors = Doors(cluster.nodes)
            daemon = exporter(directory, doors.nodes()).start(ready="/-/ready", seconds=30)
            try:
                yield cluster, doors, daemon
            finally:
                daemon.stop()
                doors.close()
        finally:
            cluster.close()


def over(doors, seconds):
    """The traffic during that time, per node and minute."""
    before = doors.totals()
    wait_until(lambda: False, seconds)
    return {key: (value - before[key]) * 60 / seconds / NODES for key, value in doors.totals().items()}


def figures(when, doors, seconds, statements_at_most=None):
    rates = over(doors, seconds)
    yield Figure(f"{when}: SQL statements per node and minute", rates["sql", "asked"], "", statements_at_most)
    yield Figure(f"{when}: HTTP requests per node and minute", rates["http", "asked"], "")
    yield Figure(f"{when}: SQL sent per node and minute", rates["sql", "sent"] / 1000, "kB")
    yield Figure(f"{when}: SQL received per node and minute", rates["sql", "received"] / 1000, "kB")
    yield Figure(f"{when}: HTTP received per node and minute", rates["http", "received"] / 1000, "kB")
    # Two scans come together, so a span can hold one pair more than its share.
    yield Figure(f"{when}: scans of the liveness range per minute", rates["sql", "liveness_scans"] * NODES, "", 12 + 2 * 60 / seconds,
                 "12 in the long run")


def measure(build, quick=False):
    with watched(NODES) as (cluster, doors, daemon):
        # For 30 s after an event, such as the start, the exporter polls more often.
        wait_until(lambda: False, 45)
        yield from figures("at rest", doors, 30 if quick else 120, statements_at_most=60)
        waiting = [BIN / "faultline", "can-i", "stop", "n3", "--wait=10m", "--stable=9m", f"--exporter={daemon.url}"]
        with subprocess.Popen(waiting, stdout=subprocess.DEVNULL) as asker:
            found = list(figures("somebody waits for a yes", doors, 20 if quick else 60))
            asker.terminate()
        yield from found
        cluster.kill(NODES)
        yield from figures("one node killed", doors, 15 if quick else 30)
