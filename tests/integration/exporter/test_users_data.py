"""Clusters with data: values in keys, tables that share a range, and a slow scan."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest

import picture
import truth
import user
import wire
from cluster import Cluster, is_simulated, until
from faultline_cli import faultline
from recorded_cluster import HEALTHY, RecordedCluster, RefusedError
from watched import Watched

MARKER = "marker"
SHARING = ["crm.people", "shop.small"]
ROUTES = ["state", "timeline", "ranges", "survival", "restart-plan", "recording", "reports"]
ROUTES += ["impact?nodes=1,2", "decommission?nodes=1", "leaseholders?table=crm.people"]
COMMANDS = [["can-i", "stop", "n1,n2"], ["survival"], ["restart-plan"], ["status"], ["doctor"]]
simulated = pytest.mark.skipif(not is_simulated(), reason="needs settings of the simulator")


def outputs_of(exporter):
    """What its routes, its stream, the commands that ask it and its log say now."""
    said = {path: wire.call(f"{exporter.url}/api/v1/{path}").text for path in ROUTES}
    said["metrics"] = wire.call(exporter.url + "/metrics").text
    said["frames"] = json.dumps(
        wire.listen(exporter, lambda got: len(got) >= 2, 30, "faultline.v1")
    )
    for words in COMMANDS:
        for form in ("text", "json"):
            said[f"{words[0]} {form}"] = faultline(
                *words, f"--output={form}", code=None, FAULTLINE_EXPORTER=exporter.url
            )
    return {**said, "log": exporter.log.read_text()}


def with_marker(outputs):
    return [name for name, text in outputs.items() if f"{MARKER}@" in text]


def create_tables(node):
    """shop.small lies in the last range of crm.people, whose only replica is in zone c."""
    for statement in (
        "CREATE DATABASE shop",
        "CREATE TABLE shop.own (k INT PRIMARY KEY)",
        "ALTER TABLE shop.own CONFIGURE ZONE USING num_replicas = 3",
        "ALTER RANGE timeseries CONFIGURE ZONE USING num_replicas = 3",
        "ALTER RANGE default CONFIGURE ZONE USING num_replicas = 1, constraints = '[+zone=c]'",
        "CREATE DATABASE crm",
        "CREATE TABLE crm.people (mail STRING PRIMARY KEY)",
        f"ALTER TABLE crm.people SPLIT AT VALUES ('a/b {MARKER}@example.org')",
        "CREATE TABLE shop.small (k INT PRIMARY KEY)",
        "INSERT INTO shop.small (k) VALUES (1)",
        "CREATE USER watcher",
        "GRANT SYSTEM VIEWCLUSTERMETADATA, VIEWACTIVITYREDACTED, VIEWCLUSTERSETTING TO watcher",
    ):
        truth.ask(node, statement, seconds=60)
    assert truth.ask(node, "SELECT * FROM shop.small") == [(1,)]
    assert truth.ask(node, "SELECT * FROM crm.people") == []
    assert MARKER in str(truth.ask(node, "SELECT start_pretty FROM crdb_internal.ranges_no_leases"))


@simulated
def test_every_table_of_a_range_is_named_and_no_value_of_its_key(tmp_path):
    with Watched(tmp_path) as stand:
        exporter, first = stand.exporter, stand.cluster.node(1)
        picture.await_settled(stand)
        create_tables(first)
        third = truth.node_ids(stand.cluster.nodes)[3]

        def get(path):
            return wire.call(f"{exporter.url}/api/v1/{path}")

        until(
            lambda: get(f"impact?nodes={third}").json["tables"] == SHARING,
            120,
            "both tables need the third node",
            every=1,
        )
        for words, part in (
            (["can-i", "stop", f"n{third}"], "crm.people and shop.small"),
            (["survival", "--database=shop", "--require=node"], "shop.small"),
        ):
            text = faultline(
                *words, f"--url=postgresql://watcher@{first.address}?sslmode=disable", code=1
            )
            assert part in text and MARKER not in text
        ranges = get("ranges").json
        picture.assert_valid(ranges, "Ranges")
        assert sum(table["ranges"] for table in ranges["tables"]) == ranges["total"]
        assert ranges["tables"][-1]["shared_range"]["table"] == "crm.people"
        said = outputs_of(exporter)

        order = {"kind": "kill", "node_id": third, "duration_s": 300}
        said["plan"] = (plan := stand.api.post("plans", order)).text
        fault = stand.api.post("faults", {**order, "accept_plan": plan.json["plan_hash"]})
        assert fault.status == 202, fault
        title = "crm.people and shop.small are unavailable"
        picture.state_when(
            exporter, lambda s: s["judgement"]["headline"]["title"] == title, 60, title
        )
        report = f"reports/{fault.json['id']}"
        until(
            lambda: get(report).json.get("ranges", {}).get("tables") == SHARING,
            60,
            "the report names both",
        )
        for form in ("json", "md", "junit", "html"):
            said[form] = get(f"{report}?format={form}").text
        said["recorded outage"] = get("recording").text
        said["log of chaosd"] = stand.chaosd.log.read_text()
    assert with_marker(said) == []
    assert '"/Table/109/1"' in said["survival json"]


class Telling(RecordedCluster):
    """Has values in its keys, and names a key in the errors of one table or of every login."""

    ERROR = f'replica unavailable: r9:/Table/106/1/"{MARKER}@{{a"-b"}} [(n1,s1):1]: lost quorum'
    refuses_logins = False

    def rows(self, table, node):
        rows = super().rows(table, node)
        for row in rows:
            for key in row.keys() & {"start_pretty", "end_pretty"}:
                row[key] = row[key].replace("/1/", f'/1/"{MARKER}@"/')
        return rows

    def log_in(self, options):
        if self.refuses_logins:
            raise RefusedError("XXUUU", self.ERROR)

    def execute(self, node, statement, options):
        if "kv_node_status" in statement or "SHOW RANGES" in statement:
            raise RefusedError("XXUUU", self.ERROR)
        return super().execute(node, statement, options)


def test_no_value_of_a_key_is_in_an_error_of_the_server(tmp_path):
    with Telling(HEALTHY) as cluster, user.exporter_of(cluster.address(1), tmp_path) as exporter:
        picture.state_when(
            exporter,
            lambda s: "r9:/Table/106/1" in str(s["sources"]) and s["ranges_total"],
            60,
            "the error is shown",
        )
        said = outputs_of(exporter)
        cluster.refuses_logins = True
        said["login"] = user.faultline(cluster.address(1), "survival", "--timeout=3s")[1]
    assert with_marker(said) == []


@simulated
def test_descriptors_that_take_12_seconds_give_an_answer(tmp_path):
    cluster = Cluster(tmp_path, nodes=3)
    try:
        node = cluster.start().node(1)
        until(
            lambda: user.faultline(node.address, "restart-plan")[0] == 0,
            120,
            "every range has its replicas",
            every=1,
        )
        truth.ask(node, "SET CLUSTER SETTING crdbsim.range_scan.delay = '12s'")
        with user.exporter_of(node.address, tmp_path) as exporter, ThreadPoolExecutor() as pool:
            direct = pool.submit(user.faultline, node.address, "can-i", "stop", "n3")
            picture.state_when(exporter, lambda s: len(s["nodes"]) == 3, 60, "the nodes are known")
            faultline("can-i", "stop", "n3", FAULTLINE_EXPORTER=exporter.url)
            faultline("can-i", "stop", "n2,n3", code=1, FAULTLINE_EXPORTER=exporter.url)
            assert direct.result()[0] == 0, direct.result()
            took = {one["name"]: one["took_ms"] for one in wire.state(exporter)["sources"]}
            assert took["placement"] >= 12_000
    finally:
        cluster.close()
