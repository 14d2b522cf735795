"""A node without a licence refuses every statement while five transactions are open."""

import contextlib

import psycopg2
import pytest

import truth
import wire
from cluster import Cluster, Stand, until
from user import faultline


@pytest.fixture(autouse=True)
def _no_grace_period(monkeypatch):
    monkeypatch.setenv("COCKROACH_LICENSE_GRACE_PERIOD_DURATION", "0s")


def test_the_probe_leaves_room_for_other_clients_while_its_writes_hang(tmp_path):
    # Without the reads through the key-value layer, which hang too, only the probe holds any.
    flags = ["--collector.probe", "--probe.rate=20"]
    flags += [
        f"--no-collector.{name}" for name in ("placement", "zones", "kv-status", "cluster-log")
    ]
    with Stand(tmp_path, with_chaosd=False, exporter_extra=flags) as stand:
        survivor = stand.cluster.node(1)
        until(
            lambda: (
                wire.state(stand.exporter)["ledger"]["acknowledged"]
                and all(len(voters) == 3 for voters in truth.placement(survivor).values())
            ),
            120,
            "the probe writes, and every range has its replicas",
        )
        stand.cluster.kill(2)
        stand.cluster.kill(3)
        before = wire.state(stand.exporter)["ledger"]["ambiguous"]

        def writes_have_hung():
            assert truth.ask(survivor, "SELECT 1") == [(1,)]
            return wire.state(stand.exporter)["ledger"]["ambiguous"] > before + 12

        until(writes_have_hung, 60, "a dozen writes have got no answer")


def test_a_refusal_is_explained(tmp_path):
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(tmp_path, nodes=1)))
        node = cluster.start().node(1)
        for _ in range(5):
            client = psycopg2.connect(host=node.host, port=node.sql_port, user="root")
            stack.enter_context(contextlib.closing(client)).cursor().execute("SELECT 1")
        for words in (["doctor"], ["can-i", "stop", "n1"]):
            code, text = faultline(node.address, *words)
            assert code in (1, 3), text
            assert "5 open transactions" in text
            assert "enterprise.license" in text
