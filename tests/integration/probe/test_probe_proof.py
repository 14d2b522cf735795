"""The probe's table on a cluster that grows, beside a second exporter, and when rows are lost."""

import collections
import contextlib
import time

import pytest

import picture
import truth
import wire
from cluster import Cluster, Stand, exporter, parts, until

TABLE = "faultline_probe.public.ledger"


def proven(daemon):
    """The state once every write so far has been looked for."""
    asked = time.time() * 1000
    return picture.state_when(
        daemon,
        lambda s: s["ledger"]["read_back"] and (s["ledger"]["checked_until_ms"] or 0) >= asked,
        40,
        "every write so far is read back",
    )


def test_other_exporters_are_no_loss_and_deleted_rows_are_one(tmp_path):
    flags = ("--collector.probe",)
    with Stand(tmp_path, nodes=1, with_chaosd=False, exporter_extra=flags) as stand:
        proven(stand.exporter)
        second = exporter(tmp_path, stand.cluster.nodes, extra=flags, name="second")
        started = time.time() * 1000
        second.start()
        try:
            ledger = proven(second)["ledger"]
        finally:
            second.kill()
        assert ledger["lost"] == 0
        assert ledger["checked_from_ms"] >= int(started), "it knows nothing of earlier writes"
        assert proven(stand.exporter)["ledger"]["lost"] == 0

        truth.ask(stand.cluster.node(1), f"DELETE FROM {TABLE} WHERE seq > 0")
        state = proven(stand.exporter)
        lost = state["ledger"]["lost"]
        assert lost > 16
        assert state["verdict"]["state"] == "degraded"
        assert f"{lost} acknowledged test writes were lost" in state["verdict"]["sentence"]
        assert wire.metrics(stand.exporter).value("faultline_probe_writes_lost_total") == lost


@pytest.fixture
def first_of_five(tmp_path):
    """A cluster of which only the first node has been started, and a probe on it."""
    with contextlib.ExitStack() as running:
        cluster = running.enter_context(contextlib.closing(Cluster(tmp_path, nodes=5)))
        cluster.restart(1)
        parts.initialise(cluster.node(1))
        daemon = exporter(tmp_path, cluster.nodes, extra=("--collector.probe",))
        running.callback(daemon.stop)
        daemon.start()
        yield cluster, daemon


def test_the_leases_of_the_table_spread_to_nodes_that_join(first_of_five):
    cluster, daemon = first_of_five
    picture.state_when(daemon, lambda s: s["ledger"]["acknowledged"], 30, "the probe writes")
    for number in (2, 3, 4, 5):
        cluster.restart(number)

    def are_spread():
        ranges = f"[SHOW RANGES FROM TABLE {TABLE} WITH DETAILS]"
        leases = collections.Counter(
            truth.ask(cluster.node(1), f"SELECT lease_holder FROM {ranges}")[1:-1]
        )
        # No more than that is asked: the cluster gives each lease to a random voter.
        return leases.total() == 16 and len(leases) >= 3

    until(are_spread, 60, "three or more nodes hold leases", every=0.5)
    assert proven(daemon)["ledger"]["lost"] == 0
