"""What `doctor` says about scans, table names and stores, with and without an exporter."""

import errno
import pathlib
import re

import psycopg2
import pytest

import picture
import truth
from cluster import VIEWER, Stand, until
from faultline_cli import faultline
from local.parts import secret_file
from other_machine import needs_root
from recorded_cluster import HEALTHY, RecordedCluster
from user import exporter_of


def doctor(flag, *more):
    return faultline("doctor", flag, "--timeout=40s", *more, code=None)


def doctor_of(exporter):
    return doctor(f"--exporter={exporter.url}", f"--chaosd={exporter.url}")


def scans(cluster):
    return [one for one in cluster.statements if re.search(r"\.ranges_no|l\.ranges|RANGES", one)]


def test_it_scans_few_ranges_and_says_that_names_are_missing(tmp_path):
    """No names of tables were recorded."""
    with RecordedCluster(HEALTHY) as cluster:
        for user in ("root", "faultline"):
            said = doctor(f"--url=postgresql://{user}@{cluster.address(1)}")
            assert "table names cannot be read" in said and "problem" not in said, said
        assert scans(cluster) != []
        with exporter_of(cluster.address(1), tmp_path) as exporter:
            picture.state_when(exporter, lambda s: s["ranges_total"], 60, "the ranges are read")
            assert "table names cannot be read" in doctor_of(exporter)


class Large(RecordedCluster):
    """600,000 replicas on each node, and a second store on n1."""

    def rows(self, table, node):
        rows = super().rows(table, node)
        for row in rows:
            row.update({name: 600_000 for name in ("ranges", "range_count") if name in row})
        if table == "kv_store_status":
            rows.append({**rows[0], "store_id": 4, "range_count": 0})
        return rows

    def page(self, node, url):
        status, text = super().page(node, url)
        return status, re.sub(r"(?m)^(replicas\{.*) \S+$", r"\1 600000", text)


def test_it_says_what_a_large_scan_costs_and_makes_none():
    with Large(HEALTHY) as cluster:
        said = doctor(f"--url={cluster.address(1)}")
    assert re.search("warning .* 600000 ranges .* 600 MB", said), said
    assert "a store may be missing: other nodes have more stores than n2" in said
    assert scans(cluster) == []


def test_it_names_a_store_that_was_lost_before_anybody_looked(tmp_path):
    with Stand(tmp_path, stores=2, with_chaosd=False, with_exporter=False) as stand:
        first, last = stand.cluster.node(1), stand.cluster.node(3)
        node = truth.node_ids(stand.cluster.nodes)[3]

        def are_all_stores_used():
            try:
                voters = truth.placement(first).values()
                used = {store for stores in voters for store in stores}
                told = truth.owners_of_stores(first)
            except psycopg2.Error:
                return False
            return len(used) == len(told) == 6 and min(map(len, voters)) == 3 and told

        owners = until(are_all_stores_used, 120, "every store has replicas")
        assert "missing" not in doctor(f"--url={first.address}")
        store = max(store for store, owner in owners.items() if owner == node)
        stand.cluster.kill(3)
        last.store_count = 1
        stand.cluster.restart(3)
        wanted = f"problem  store {store} of n{node} is missing"
        until(lambda: wanted in doctor(f"--url={first.address}"), 90, "it is named", every=2)
        with exporter_of(first.address, tmp_path) as exporter:
            until(lambda: wanted in doctor_of(exporter), 60, "it is named", every=1)


@needs_root
def test_it_names_a_full_disk_before_a_write_has_failed(tmp_path):
    stand = Stand(tmp_path, nodes=1)
    disks = {stand.chaosd: tmp_path / "chaosd-state", stand.exporter: tmp_path / "state"}
    for daemon, folder in disks.items():
        folder.mkdir(exist_ok=True)
        mount = 'mount -t tmpfs -o size=1m small "$0" && exec "$@"'
        daemon.argv[:0] = ["unshare", "--mount", "sh", "-c", mount, str(folder)]
    flags = [f"--exporter={stand.exporter.url}", f"--chaosd={stand.chaosd.url}"]
    flags.append(f"--token-file={secret_file(tmp_path / 'token', VIEWER)}")
    with stand:
        for daemon, folder in disks.items():
            filler = pathlib.Path(f"/proc/{daemon.process.pid}/root{folder}/filler")
            with pytest.raises(OSError, check=lambda error: error.errno == errno.ENOSPC):
                filler.write_bytes(bytes(2 << 20))
            said = " ".join(faultline("doctor", *flags, code=1).split())
            assert re.search(rf"the disk of {re.escape(str(folder))}\S* is full", said), said
            filler.unlink()
            assert "is full" not in " ".join(doctor(*flags).split())
