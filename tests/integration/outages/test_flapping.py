"""A node whose network fails again and again is not relied on."""

import contextlib
import time

import pytest

import network
import picture
import wire
from cluster import Stand, until
from faultline_cli import faultline


@pytest.mark.repeats_oracle
def test_no_stop_relies_on_a_node_that_was_isolated_three_times(tmp_path):
    if why := network.why_not():
        pytest.skip(why)
    with (
        contextlib.closing(network.Network(3)) as lab,
        Stand(tmp_path, with_chaosd=False, network=lab) as stand,
    ):
        picture.await_settled(stand)

        def third():
            return wire.node_by_address(wire.state(stand.exporter), stand.cluster.node(3).address)

        def is_back():
            node = third()
            return node["liveness"]["state"] == "live" and node["connectivity"]["peers_lost"] == 0

        for _ in range(3):
            lab.drop(3, [1, 2])
            until(lambda: third()["liveness"]["state"] != "live", 60, "it is missed")
            time.sleep(12)  # Longer than any lapse of liveness.
            lab.heal(3)
            until(is_back, 60, "it is back")
            time.sleep(8)

        name = f"n{third()['node_id']}"
        env = {"HOME": tmp_path, "FAULTLINE_EXPORTER": stand.exporter.url}
        answer = faultline("can-i", "stop", stand.cluster.node(2).address, code=None, **env)
        assert not answer.startswith("Yes") and name in answer, answer
        status = faultline("status", code=None, **env)
        assert "All is well" not in status and f"{name} " in status, status
        assert wire.state(stand.exporter)["verdict"]["can_lose_nodes"] == 0
