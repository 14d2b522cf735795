"""A cluster that serves every request is not called sick because of what its gauges add up to."""

import pathlib
import re

import pytest

import picture
import truth
import wire
from cluster import HOST, Stand, is_simulated, until
from user import faultline

pytestmark = pytest.mark.skipif(not is_simulated(), reason="only the simulator has these settings")


def total(stand: Stand, gauge: str) -> float:
    """Returns the sum of a gauge on the pages of the running nodes."""
    nodes = [node for node in stand.cluster.nodes if node.pid]
    pages = "".join(wire.call(f"http://{HOST}:{n.http_port}/_status/vars").text for n in nodes)
    return sum(map(float, re.findall(rf"^{gauge}(?:\{{.*\}})? (.*)$", pages, re.MULTILINE)))


def test_ranges_that_count_twice_after_a_crash_are_no_outage(tmp_path: pathlib.Path) -> None:
    with Stand(tmp_path, time_scale=2, with_chaosd=False, profile="25.4") as stand:
        first, second, _ = stand.cluster.nodes
        picture.await_settled(stand)
        truth.ask(second, "SET CLUSTER SETTING crdbsim.shared_ranges.enabled = false")
        truth.ask(second, "CREATE DATABASE shop")
        for table in range(60):
            truth.ask(second, f"CREATE TABLE shop.t{table} (id INT PRIMARY KEY)", seconds=60)
        until(
            lambda: all(len(each) == 3 for each in truth.placement(first).values()),
            120,
            "three replicas",
        )
        truth.ask(first, "SET CLUSTER SETTING crdbsim.snapshot.duration = '1h'")
        stand.cluster.kill(second.number)
        applied = total(stand, "raft_commandsapplied") + 60 * 2 * 40_000
        until(lambda: total(stand, "raft_commandsapplied") > applied, 120, "the logs are cut")
        stand.cluster.restart(second.number)
        until(
            lambda: total(stand, "replicas_leaders") < 0.9 * total(stand, "ranges") - 2,
            60,
            "the returned node counts its former ranges",
        )
        end = wire.state(stand.exporter)["timestamp"] + 40_000

        def has_watched() -> bool:
            state = wire.state(stand.exporter)
            assert "Raft leader" not in state["verdict"]["sentence"]
            return bool(state["timestamp"] > end)

        until(has_watched, 120, "an alarm would have come")
        verdict = wire.state(stand.exporter)["verdict"]
        assert verdict["state"] == "degraded"
        assert "still catching up" in verdict["sentence"]


def test_a_bulk_job_prevents_a_yes_only_with_long_queues(tmp_path: pathlib.Path) -> None:
    with Stand(tmp_path, time_scale=2, with_chaosd=False, profile="25.4") as stand:
        first, _, third = stand.cluster.nodes
        picture.await_settled(stand)

        def ask_with(queued: int) -> tuple[int, str]:
            truth.ask(first, f"SET CLUSTER SETTING crdbsim.load.send_queue_bytes = {queued}")
            gauge = "kvflowcontrol_send_queue_bytes"
            until(lambda: total(stand, gauge) > 2.9 * queued, 60, "every node queues writes")
            return faultline(
                first.address, "can-i", "stop", third.address, "--wait=30s", "--stable=0s"
            )

        code, text = ask_with(6 << 20)
        assert code == 0, text
        code, text = ask_with(40 << 20)
        assert code == 3, text
        assert "flow control is delaying writes" in text
