"""`faultline can-i stop` against a cluster, without an exporter."""

import subprocess
import tempfile
import time

import truth
from cluster import BIN, Cluster, until

from .figure import Figure, percentile


def measure(build, quick=False):
    """A new cluster says yes while its ranges have one replica, and has an outage when a node hangs while they have two."""
    return [*measure_one(quick, "", True), *measure_one(quick, ", new cluster", False)]


def measure_one(quick, which, replicated):
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        cluster = Cluster(directory, nodes=3)
        third = cluster.node(3).address  # Ids follow the order of joining, so n3 may be the node that is paused.

        second = cluster.node(2).address

        def ask(*more):
            began = time.perf_counter()
            done = subprocess.run([BIN / "faultline", "can-i", "stop", third, *more, f"--cockroach.sql={cluster.node(1).address}"],
                                  capture_output=True)
            return done.returncode, time.perf_counter() - began

        try:
            cluster.start()
            if replicated:
                until(lambda: all(len(voters) == 3 for voters in truth.placement(cluster.node(1)).values()), 120, "all is replicated")
            until(lambda: ask()[0] == 0, 60, "the third node can be stopped")
            times = [ask()[1] for _ in range(3 if quick else 10)]
            refusals = [ask(second)[1] for _ in range(3 if quick else 10)] if replicated else []
            cluster.pause(2)
            hanging = [ask()[1] for _ in range(3 if quick else 20)]
            cluster.resume(2)
        finally:
            cluster.close()
    no = [Figure("can-i stop without an exporter: a no, longest", max(refusals), "s", 2, f"{len(refusals)} times")] if refusals else []
    answer = "a yes" if replicated else "any answer"
    return [Figure(f"can-i stop without an exporter{which}: {answer}, median", percentile(times, 0.5), "s", 5, f"{len(times)} times"),
            Figure(f"can-i stop without an exporter{which}: {answer}, longest", max(times), "s", 5, f"{len(times)} times"),
            *no,
            Figure(f"can-i stop without an exporter{which}, another node hangs: longest", max(hanging), "s", 2, f"{len(hanging)} times")]
