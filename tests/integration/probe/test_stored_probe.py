"""The probe works with the table that an earlier release left (tests/promises/fixtures)."""

import re
import time

import pytest

import picture
import truth
from cluster import ROOT, Cluster, exporter

TABLES = sorted(ROOT.glob("tests/promises/fixtures/*/probe-table.sql"))


@pytest.mark.parametrize("table", TABLES, ids=lambda path: path.parent.name)
def test_the_probe_uses_the_stored_table_and_misses_nothing(tmp_path, table):
    # Rows that are a day old would be deleted at the start.
    statements = re.sub(r"\b\d{13}\);", f"{int(time.time() * 1000) - 60_000});", table.read_text())
    cluster = Cluster(tmp_path, nodes=1)
    probing = exporter(tmp_path, cluster.nodes, extra=["--collector.probe", "--probe.rate=20"])
    try:
        cluster.start()
        truth.ask(cluster.nodes[0], statements, seconds=60)
        probing.start()
        state = picture.state_when(
            probing,
            lambda s: ((s["ledger"] or {}).get("read_back") or 0) >= 10,
            60,
            "writes are read back",
        )
        assert (state["ledger"]["lost"], state["ledger"]["phantom"]) == (0, 0)
    finally:
        probing.kill()
        cluster.close()
