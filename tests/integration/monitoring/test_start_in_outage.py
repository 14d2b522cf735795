"""An exporter that has never read its cluster does not pass for good news."""

import pathlib
from collections.abc import Iterator
from typing import Any

import pytest

import pager
from cluster import until
from faultline_cli import faultline
from local.processes import Process, port_is_free
from secure_cluster import SecureCluster, speaks_tls

pytestmark = pytest.mark.skipif(not speaks_tls(), reason="the nodes of this build cannot be secure")


@pytest.fixture
def secure(tmp_path: pathlib.Path) -> Iterator[Any]:
    cluster = SecureCluster(tmp_path)
    try:
        yield cluster.start()
    finally:
        cluster.close()


def test_it_pages_if_one_of_three_secure_nodes_is_back_after_a_power_cut(secure: Any) -> None:
    for node in secure.nodes:
        node.kill()
    secure.nodes[0] = Process(
        "node-1", secure.nodes[0].argv, secure.directory / "again.log", secure.env
    )
    until(
        lambda: not port_is_free(int(secure.sql[0].rpartition(":")[2])),
        60,
        "the first node is back",
    )
    prometheus = pager.prometheus_of(secure.exporter(), rules="demo")
    pages = ("FaultlineClusterUnavailable", "FaultlineClusterStateUnknown")
    try:
        prometheus.start(ready="/-/ready", seconds=60)
        until(lambda: any(pager.fires(prometheus, one) for one in pages), 120, "it pages", every=1)
    finally:
        prometheus.kill()


def test_status_exits_with_3_if_the_exporter_cannot_log_in(secure: Any) -> None:
    secure.certificates.client("stranger")
    daemon = secure.exporter("stranger")
    until(
        lambda: "stranger" in faultline("status", f"--exporter={daemon.url}", code=3),
        60,
        "it says why",
    )
