"""What `status` and `can-i` advise about disks. tests/oracle/situations has the other advice."""

import contextlib

import pytest

import picture
import wire
from cluster import Cluster, is_simulated, until
from faultline_cli import faultline
from local import parts
from user import exporter_of

pytestmark = pytest.mark.skipif(not is_simulated(), reason="it sizes the simulator's disks")


def steps(exporter):
    action = wire.state(exporter)["judgement"].get("action")
    return [step["step"]["title"] for step in action["steps"]] if action else []


def test_a_full_disk_is_remembered_when_its_node_exits(tmp_path):
    with contextlib.closing(Cluster(tmp_path)) as cluster:
        cluster.node(3).more_flags += (f"--store=path={tmp_path}/tiny,size=10",)
        with exporter_of(cluster.start().node(1).address, tmp_path) as exporter:
            picture.state_when(exporter, lambda s: s["verdict"]["can_lose_nodes"], 120, "it is up")
            [free] = until(lambda: [s for s in steps(exporter) if "disk" in s], 60, "it is full")
            cluster.kill(3)
            start = f"Start {free.split()[-1]}"
            after = until(lambda: start in (now := steps(exporter)) and now, 60, "it is down")
            assert "disk space" in after[0] and after[1] == start, after


def test_a_large_shared_disk_is_healthy(tmp_path, monkeypatch):
    monkeypatch.setattr(parts, "store_flag", lambda path: f"--store=path={path},size=1800GiB")
    with (
        contextlib.closing(
            Cluster(tmp_path, 4, localities=[f"region={r}" for r in "abcd"])
        ) as cluster,
        exporter_of(cluster.start().node(1).address, tmp_path) as exporter,
    ):

        def says(words, *command):
            flag = f"--exporter={exporter.url}"
            until(lambda: words in faultline(*command, flag, code=None), 120, words, every=2)

        says("Yes", "can-i", "stop", cluster.node(1).address)
        [store] = until(
            lambda: wire.node(wire.state(exporter), 2)["stores"], 120, "the disk is known"
        )
        assert store["available_bytes"] < store["capacity_bytes"] / 20
        says("Yes", "can-i", "decommission", "n4")
        says("All is well", "status")
