"""Clients of a virtualised cluster get `main`, which shows neither nodes nor stores."""

import contextlib

import pytest

import picture
import truth
from cluster import Cluster, is_simulated, until
from recorded_cluster import HEALTHY, RecordedCluster, RefusedError
from user import exporter_of, faultline


class Virtualised(RecordedCluster):
    """`main` lists only the ranges of its own tables, and its pages have no stores."""

    refusal = None  # Of a login to the system virtual cluster.

    def log_in(self, options):
        if self.refusal and options.get("cluster") == "system":
            raise RefusedError(*self.refusal)

    def execute(self, node, statement, options):
        if options.get("cluster") != "system":
            if "gossip_" in statement:
                raise RefusedError("0A000", "operation is unsupported within a virtual cluster")
            if statement.endswith("ranges_no_leases"):
                statement += " WHERE table_name = 'kv'"
        return super().execute(node, statement, options)

    def page(self, node, url):
        status, text = super().page(node, url)
        if "cluster=system" not in url.query.split("&"):
            text = "".join(line for line in text.splitlines(keepends=True) if "store=" not in line)
        return status, text


def is_whole(state):
    return state["verdict"]["computed"]["valid"] and state["verdict"]["native"]["valid"]


def test_all_ranges_and_stores_are_read_from_the_system_cluster(tmp_path):
    with (
        Virtualised(HEALTHY, with_solo=True) as cluster,
        exporter_of(cluster.address(1), tmp_path) as exporter,
    ):
        state = picture.state_when(exporter, is_whole, 60, "descriptors and gauges are read")
        assert state["ranges_total"] == 69
        until(
            lambda: faultline(cluster.address(1), "can-i", "stop", "n3")[0] == 1, 60, "it says no"
        )


@pytest.mark.parametrize(
    "refusal",
    [
        ("28P01", "password authentication failed for user root"),
        ("08C00", "codeParamsRoutingFailed: invalid cluster identifier 'system'"),
    ],
)
def test_without_a_way_into_the_system_cluster_one_sentence_says_what_to_do(refusal):
    with Virtualised(HEALTHY) as cluster:
        cluster.refusal = refusal
        code, text = faultline(cluster.address(1), "can-i", "stop", "n1")
    assert code == 3, text
    assert "create the user there too" in text
    assert "Cloud Basic and Standard" in text
    assert len(text.splitlines()) == 1


def test_a_cluster_that_the_user_names_is_kept():
    with Virtualised(HEALTHY) as cluster:
        url = f"postgresql://root@{cluster.address(1)}/?sslmode=disable&options=-ccluster%3D"
        code, text = faultline(url + "main", "can-i", "stop", "n1")
        assert code == 3, text
        assert "-ccluster=system" in text
        until(lambda: faultline(url + "system", "can-i", "stop", "n1")[0] == 0, 60, "it says yes")


def test_the_probe_writes_to_the_cluster_of_the_clients(tmp_path):
    with contextlib.closing(Cluster(tmp_path, nodes=1)) as cluster:
        node = cluster.start().node(1)
        if not is_simulated():
            truth.ask(node, "CREATE VIRTUAL CLUSTER main", 60)
            truth.ask(node, "ALTER VIRTUAL CLUSTER main START SERVICE SHARED", 60)
        truth.ask(node, "SET CLUSTER SETTING server.controller.default_target_cluster = 'main'")
        until(lambda: truth.ask(node, "SHOW virtual_cluster_name") == [("main",)], 60, "it is main")
        with exporter_of(node.address, tmp_path, "--collector.probe") as exporter:
            picture.state_when(
                exporter,
                lambda state: is_whole(state) and state["ledger"]["acknowledged"],
                60,
                "the cluster is read, and the probe writes",
            )
        assert truth.ask(node, "SELECT count(*) FROM faultline_probe.public.ledger") != [(0,)]
