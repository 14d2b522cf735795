"""Where the obvious step would do harm, `status` and `can-i` give another."""

import contextlib
import shutil

import pytest

import picture
import wire
from cluster import OPERATOR, Cluster, Stand, is_simulated, until
from faultline_cli import faultline
from situation import Situation
from user import exporter_of

pytestmark = pytest.mark.skipif(not is_simulated(), reason="it changes the simulator's release")


def steps(exporter):
    action = wire.state(exporter)["judgement"].get("action")
    return [step["step"]["title"] for step in action["steps"]] if action else []


def test_a_crash_on_the_new_version_holds_the_upgrade(tmp_path):
    with Situation(tmp_path, "a b c", profile="25.2").running() as situation:
        cluster, first, second = situation.cluster, situation.name(1), situation.name(2)
        situation.command("drain", 1)
        until(lambda: situation.node(1)["liveness"]["state"] == "draining", 60, "the drain is seen")
        cluster.kill(1)
        cluster.node(1).profile = "25.4"
        cluster.restart(1)
        situation.await_words("Next action: Finish the upgrade", "status")
        cluster.kill(1)
        cluster.restart(1)
        said = situation.await_words(f"Find out why {first} crashed after the upgrade", "status")
        assert "Finish the upgrade" not in said
        answer = situation.await_words(
            f"{first} has crashed on its new version", "can-i", "stop", second
        )
        assert not answer.startswith("Yes")


def test_an_injected_fault_hides_no_real_failure(tmp_path):
    with Stand(tmp_path) as stand:
        picture.await_settled(stand)
        state = wire.state(stand.exporter)
        ids = {node["sql_address"]: node["node_id"] for node in state["nodes"]}
        first, second, third = (ids[node.address] for node in stand.cluster.nodes)
        wire.Chaos(stand.chaosd.url, OPERATOR).inject("kill", stand.cluster.node(2).name, 300)
        until(lambda: steps(stand.exporter) == ["Wait, or heal the fault"], 60, "it has a step")
        stand.cluster.kill(1)
        stand.cluster.kill(3)
        crashed = " and ".join(f"n{number}" for number in sorted((first, third)))
        right = [f"Start {crashed}", f"Heal the fault on n{second}"]
        until(lambda: steps(stand.exporter) == right, 60, "the crashes come first")
        assert right[0] in faultline("status", code=None, FAULTLINE_EXPORTER=stand.exporter.url)


def test_a_disk_that_is_not_mounted_is_looked_for_first(tmp_path):
    with Situation(tmp_path, "a b c").running() as situation:
        situation.sql("SET CLUSTER SETTING server.time_until_store_dead = '15m'")
        cluster, third = situation.cluster, situation.name(3)
        store, disk = cluster.node(3).store, tmp_path / "not-mounted"
        cluster.kill(3)
        store.rename(disk)
        cluster.restart(3)
        said = situation.await_words(
            f"If that store exists, stop n4 and start {third} on it", "status"
        )
        assert f"Next action: Look for the old store of {third}" in said
        assert f"Decommission {third}" not in said
        cluster.kill(3)
        shutil.rmtree(store)
        disk.rename(store)
        cluster.restart(3)
        situation.await_words("Yes", "can-i", "stop", situation.name(1))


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
