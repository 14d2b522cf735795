"""Localities whose tiers differ between the nodes."""

import contextlib

import picture
from cluster import Cluster, until
from faultline_cli import faultline
from user import exporter_of


def test_tiers_in_another_order_allow_no_yes_about_zones(tmp_path):
    localities = ["region=north,zone=1", "zone=1,region=north", "region=south,zone=2"]
    with (
        contextlib.closing(Cluster(tmp_path, localities=localities)) as cluster,
        exporter_of(cluster.start().node(1).address, tmp_path) as exporter,
    ):
        flag = f"--exporter={exporter.url}"
        state = picture.state_when(exporter, picture.settled, 120, "the cluster is at rest")
        [odd] = [f"n{n['node_id']}" for n in state["nodes"] if n["locality"] == localities[1]]
        named = f"{odd} has the tiers zone,region, but the other nodes have the tiers region,zone"
        assert named in faultline("status", flag)
        assert faultline("doctor", flag, code=1).count(named) == 1
        assert "zone" not in [loss["level"] for loss in state["cluster"]["losses"]]
        survival = ("survival", "--require=zone", flag)
        until(lambda: "has other tiers" in faultline(*survival, code=3), 60, "that is the reason")
        asked = ("can-i", "stop", flag, "--locality")
        assert f"{odd} has other locality tiers" in faultline(*asked, "zone=north-1", code=3)
        until(lambda: faultline(*asked, "region=south", code=None).startswith("Yes"), 60, "a yes")
