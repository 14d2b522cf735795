"""restart-plan, survival and can-i as an operator uses them: on the demo, and on a large cluster."""

import json
import re
import subprocess
import time

import jsonschema
import pytest

import wire
from cluster import BIN, HOST, ROOT, ports_in_a_row, until, until_it_can_tell
from launched import Launched
from local.processes import Process
from write_load import WriteLoad, connect

SCHEMA = json.loads((ROOT / "schema/advice.schema.json").read_text())


def document(done, kind, code):
    assert done.returncode == code, done
    found = json.loads(done.stdout)
    jsonschema.validate(found, {**SCHEMA, "$ref": f"#/$defs/{kind}"})
    return found


@pytest.fixture(scope="module")
def demo(tmp_path_factory):
    launched = Launched(tmp_path_factory.mktemp("demo"), "demo", PATH=f"{BIN}:/usr/bin:/bin")
    try:
        yield launched.start().await_line("All is well: any")
    finally:
        launched.close()


def told(run, *words):
    return until_it_can_tell(lambda: run("faultline", *words))


def test_survival_is_the_same_in_words_json_exit_code_and_gauges(demo):
    found = document(told(demo.run, "survival", "--output=json"), "Survival", 0)
    assert "system" in [database["name"] for database in found["databases"]]
    assert {database["node"]["survives"] for database in found["databases"]} == {"yes"}
    assert told(demo.run, "survival", "--require=node").returncode == 0
    # Three of five nodes are in eu.
    region = told(demo.run, "survival", "--require=region")
    assert region.returncode == 1, region
    assert region.stdout.count("not survive the loss of region=eu") == 1
    assert {database["can_lose_nodes"] for database in found["databases"]} == {1}
    assert told(demo.run, "survival", "--require-nodes=1").returncode == 0
    two = told(demo.run, "survival", "--require-nodes=2")
    assert two.returncode == 1 and "cannot lose 2 nodes" in two.stdout, two
    address = f"http://{HOST}:{demo.ports['exporter-port']}/metrics"

    def gauges():
        page = wire.call(address).text
        return dict(re.findall(r'faultline_survives\{level="(node|region)"\} (\d)', page))

    assert until(gauges, 60, "the gauges are known") == {"node": "1", "region": "0"}


@pytest.mark.parametrize(
    ("words", "cause"),
    [
        ("survival --database=nope", "nope"),
        ("survival --require=rack", "rack"),
        ("survival --require-nodes=0", "--require-nodes"),
        ("restart-plan --max-parallel=0", "--max-parallel"),
        ("can-i stop n1 --stable=5s", "--wait"),
        ("can-i restart n9 --wait=10m", "unknown node n9"),
        ("can-i decommission", "name a node"),
    ],
)
def test_a_mistake_is_one_sentence(demo, words, cause):
    done = told(demo.run, *words.split())
    assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1), done
    assert cause in done.stderr


def test_decommissioning_needs_three_nodes_to_stay(demo):
    direct = f"--cockroach.sql={HOST}:{demo.ports['sql-port']}"
    one = told(demo.run, "can-i", "decommission", "n4", "--output=json", direct)
    assert document(one, "Decommission", 0)["takers"] == [1, 2, 3, 5]
    three = told(demo.run, "can-i", "decommission", "n3,n4,n5")
    assert three.returncode == 1, three
    assert "only 2 nodes would be left" in three.stdout and "cannot know" not in three.stdout


def test_a_wait_for_what_never_comes_says_why_and_ends_with_no(demo):
    done = told(demo.run, "can-i", "drain", "n1,n2,n3", "--wait=2s", "--output=json")
    assert (done.returncode, json.loads(done.stdout)["answer"]) == (1, "no"), done
    assert "Waited 2 s" in json.loads(done.stdout)["note"]


def test_the_manuals_line_restarts_every_node_under_load_without_an_outage(demo, tmp_path):
    manual = (ROOT / "docs/MAINTENANCE.md").read_text()
    [line] = re.findall(r"^\$ (faultline rolling-restart .* fault restart .*)$", manual, re.M)
    line = line.replace(" -- ", " --canary=5s -- ")
    addresses = [node["sql_address"] for node in demo.state()["nodes"]]
    with connect(addresses[0], "60s") as connection:
        connection.cursor().execute("CREATE TABLE bank.busy (id INT PRIMARY KEY)")
        connection.cursor().execute("SET CLUSTER SETTING crdbsim.snapshot.duration = '3s'")
    before = {node["node_id"]: node["started_at_ms"] for node in demo.state()["nodes"]}
    plan = document(told(demo.run, "restart-plan", "--output=json"), "RestartPlan", 0)
    assert sorted(node for batch in plan["batches"] for node in batch["nodes"]) == [1, 2, 3, 4, 5]

    began = time.monotonic()
    loop = Process("loop", demo.with_variables("bash", "-c", line), tmp_path / "log")
    without_quorum, reserved = set(), set()

    def has_ended():
        state = demo.state()
        without_quorum.add(state["ranges_unavailable"])
        reserved.update(node for one in state.get("reservations", []) for node in one["nodes"])
        return loop.wait(0.1)

    try:
        with WriteLoad(addresses, ["bank.busy"]) as load:
            until(has_ended, 900, "the loop has ended")
    finally:
        loop.stop()
    said = loop.log.read_text()
    assert loop.exit_code == 0, said
    assert without_quorum - {None} == {0}, said
    assert time.monotonic() - began >= 10 * said.count("Yes: ") >= 30, said
    assert load.written["bank.busy"] and reserved == {1, 2, 3, 4, 5}, said
    assert all(node["started_at_ms"] > before[node["node_id"]] for node in demo.state()["nodes"])
    ending = "5 of 5 nodes restarted. It is done."
    until(
        lambda: ending in "{title}. {text}".format(**demo.state()["judgement"]["maintenance"]),
        60,
        "the state tells the whole run",
    )
    assert "restarted" not in told(demo.run, "status").stdout


def test_a_cluster_of_more_than_100_000_ranges_gets_answers(tmp_path):
    sql, http = ports_in_a_row(9)[0], ports_in_a_row(9)[0]
    flags = ["--nodes=9", "--ranges=101000", f"--sql-port={sql}", f"--http-port={http}"]
    fleet = Process("fleet", [BIN / "crdbsim", "fleet", *flags], tmp_path / "log")

    def run(program, *words):
        argv = [BIN / program, *words, f"--cockroach.sql={HOST}:{sql}", "--output=json"]
        return subprocess.run(argv, capture_output=True, text=True, timeout=300, check=False)

    try:
        until(lambda: "nodes alive" in fleet.log.read_text(), 120, "the fleet runs")
        plan = document(told(run, "restart-plan"), "RestartPlan", 0)
        assert plan["ranges_total"] == 101_000
        assert [batch["nodes"] for batch in plan["batches"]] == [[1, 4, 7], [2, 5, 8], [3, 6, 9]]
        assert told(run, "can-i", "stop", "n1,n2").returncode == 1
    finally:
        fleet.stop()
