"""A node that is cut off keeps three connections to itself: they are no peer."""

import contextlib

import pytest

import network
from cluster import Stand, until
from wire import node_by_address, state


def test_an_isolated_node_has_lost_all_its_peers(tmp_path):
    if why := network.why_not():
        pytest.skip(why)
    with (
        contextlib.closing(network.Network(3)) as lab,
        Stand(tmp_path, time_scale=4, with_chaosd=False, network=lab) as stand,
    ):

        def lost():
            now = state(stand.exporter)
            nodes = [node_by_address(now, node.address) for node in stand.cluster.nodes]
            return [node["connectivity"]["peers_lost"] for node in nodes]

        until(lambda: lost() == [0, 0, 0], 30, "all nodes are connected")
        lab.drop(3, [1, 2])
        until(lambda: lost() == [1, 1, 2], 40, "n3 has lost two peers, and the others one")
