"""The manual's guide to replacing a machine, with the Prometheus of its production guide."""

import contextlib
import dataclasses
import os
import pathlib
import re
import subprocess

import pytest

import truth
import wire
from cluster import BIN, ROOT, Cluster, free_ports, until
from pager import prometheus_of
from user import exporter_of

GUIDE = (ROOT / "docs/MAINTENANCE.md").read_text().partition("## Replacing a machine")[2]
COMMAND = GUIDE.partition("```sh")[2].partition("```")[0].strip()


@pytest.mark.parametrize("is_dead", [False, True], ids=["running", "dead"])
def test_the_guide_replaces_a_node(tmp_path: pathlib.Path, is_dead: bool) -> None:
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path, time_scale=2))).start()
        first = cluster.node(1)
        numbers = truth.node_ids(cluster.nodes)
        old = next(node for node in cluster.nodes if numbers[node.number] == 3)
        exporter = stack.enter_context(exporter_of(first.address, tmp_path))
        prometheus = prometheus_of(exporter)
        stack.callback(prometheus.kill)
        prometheus.start(ready="/-/ready", seconds=60)
        env = {"PATH": f"{BIN}:{os.environ['PATH']}", "FAULTLINE_EXPORTER": exporter.url}

        def status() -> str:
            argv = [BIN / "faultline", "status"]
            return subprocess.run(argv, env=env, capture_output=True, text=True, timeout=60).stdout

        def scraped() -> set[str]:
            query = 'up{job="cockroachdb",cluster="prod"}'
            found = wire.call(f"{prometheus.url}/api/v1/query?query={query}").json["data"]["result"]
            return {one["metric"]["instance"] for one in found}

        until(lambda: "All is well" in status(), 120, "the cluster is replicated", every=1)
        if is_dead:
            cluster.kill(old.number)
        sql_port, http_port = free_ports(2)
        new = dataclasses.replace(old, number=4, sql_port=sql_port, http_port=http_port)
        stack.callback(new.start().kill)
        until(lambda: re.search(r"^n4 ", status(), re.M), 60, "status lists n4", every=1)

        command = COMMAND.replace("cockroach", str(first.binary))
        running = subprocess.Popen(
            f"{command} --insecure --host={first.address}", shell=True, env=env
        )
        stack.callback(running.kill)
        progress = r"(\d+) under-replicated" if is_dead else r"n3 has (\d+) replicas? left"
        shown: list[int] = []

        def has_fallen() -> bool:
            shown.extend(map(int, re.findall(progress, " ".join(status().split()))))
            return bool(shown) and shown[-1] < max(shown)

        until(has_fallen, 300, "status shows the progress", every=1)
        assert running.wait(600) == 0
        old.kill()

        until(lambda: "All is well" in status(), 120, "n3 is not missed", every=1)
        staying = {node.http_address for node in [*cluster.nodes, new] if node is not old}
        until(lambda: scraped() == staying, 180, "Prometheus follows the nodes", every=1)
