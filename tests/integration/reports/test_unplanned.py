"""A failure that nobody has announced gets a report, with nothing but `faultline up --url`."""

import json
import threading
import time

import jsonschema
import psycopg
import pytest

import wire
from cluster import BIN, ROOT, Cluster, until
from launched import launcher

FAULTLINE = BIN / "faultline"


@pytest.fixture
def cluster(tmp_path):
    (tmp_path / "nodes").mkdir()
    made = Cluster(tmp_path / "nodes")
    try:
        made.start()
        yield made
    finally:
        made.close()


@pytest.fixture
def launch(tmp_path):
    yield from launcher(tmp_path, "up")


def test_two_nodes_killed_by_hand_get_one_report_that_agrees_with_a_client(
    cluster, launch, tmp_path
):
    url = f"postgresql://root@{cluster.node(1).address}/defaultdb?sslmode=disable"
    client = psycopg.connect(url, autocommit=True)
    client.execute("CREATE TABLE orders (id INT PRIMARY KEY)")
    up = launch(f"--url={url}", HOME=tmp_path).start().await_line("It sees 3 nodes.")
    until(lambda: up.state()["verdict"]["can_lose_nodes"] == 1, 300, "the cluster has settled")

    def reports():
        return wire.call(up.url + "/api/v1/reports").json["reports"]

    began = time.time()
    for number in (2, 3):
        cluster.kill(number)
    written = []
    writer = threading.Thread(
        target=lambda: written.append(
            (client.execute("INSERT INTO orders VALUES (1)"), time.time())
        )
    )
    writer.start()
    until(lambda: reports() and up.state()["ranges_unavailable"], 120, "the outage has a report")
    assert f"faultline report {reports()[0]['id']}" in up.run(FAULTLINE, "status").stdout
    for number in (2, 3):
        cluster.restart(number)
    writer.join(300)
    until(lambda: reports()[0]["state"] == "complete", 300, "the report is complete")

    (entry,) = reports()
    assert entry["id"] in up.run(FAULTLINE, "report").stdout
    report = json.loads(up.run(FAULTLINE, "report", entry["id"], "--format=json").stdout)
    jsonschema.validate(report, json.loads((ROOT / "schema/report.schema.json").read_text()))
    assert sorted(one["node_id"] for one in report["absences"]) == [2, 3]
    outage = report["downtime"]["unavailable"]
    assert outage["at_least_ms"] <= 1000 * (written[0][1] - began) <= outage["at_most_ms"]
    page = up.run(FAULTLINE, "report", entry["id"], "--format=html").stdout
    assert f"Data was unavailable for {outage['text']} while n2 and n3 were down" in page
    assert 'id="recording"' in page and "use 5 replicas" in page

    assert up.run(FAULTLINE, "record", tmp_path / "night.ndjson").returncode == 0
    saved = up.run(FAULTLINE, "report", tmp_path / "night.ndjson", "--format=json")
    assert json.loads(saved.stdout) == report
    assert up.stop() == 0
    up.start().await_line("It sees 3 nodes.")
    assert reports() == [entry]


def test_while_every_node_is_away_the_report_has_an_outage_that_contains_the_true_one(
    cluster, launch, tmp_path
):
    url = f"postgresql://root@{cluster.node(1).address}/defaultdb?sslmode=disable"
    up = launch(f"--url={url}", HOME=tmp_path).start().await_line("It sees 3 nodes.")
    until(lambda: up.state()["verdict"]["can_lose_nodes"] == 1, 300, "the cluster has settled")

    def reports():
        return wire.call(up.url + "/api/v1/reports").json["reports"]

    for number in (1, 2, 3):
        cluster.kill(number)
    began = time.time()
    (entry,) = until(reports, 120, "the outage has a report")
    assert "unavailable for" in entry["headline"]
    away = time.time() - began
    for number in (1, 2, 3):
        cluster.restart(number)
    until(lambda: reports()[0]["state"] == "complete", 300, "the report is complete")

    (entry,) = reports()
    report = json.loads(up.run(FAULTLINE, "report", entry["id"], "--format=json").stdout)
    jsonschema.validate(report, json.loads((ROOT / "schema/report.schema.json").read_text()))
    outage = report["downtime"]["unavailable"]
    assert outage["at_least_ms"] <= report["healed_at_ms"] - 1000 * began
    assert outage["at_most_ms"] >= 1000 * away
    # The exporter may have seen a loss of quorum while the nodes went or came.
    verb = "was" if "periods" in report["downtime"] else "may have been"
    assert f"ata {verb} unavailable for {outage['text']}" in entry["headline"]
