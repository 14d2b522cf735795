"""The shipped scenarios on simulated nodes, with shorter faults, and every exit code of `faultline run`. Two run by default, all
with FAULTLINE_SCENARIOS=all (`make soak`). Those that need Docker: docker/test_compose.py."""

import json
import os
import pty
import re
import select
import signal
import subprocess
import xml.etree.ElementTree

import pytest

import truth
import wire
from cluster import BIN, OPERATOR, ROOT, either, until
from local import parts
from watched import Watched

# The exit code on five nodes in two regions.
LOCAL = {"lose-one-node": 0, "lose-two": 1, "drain-and-return": 0, "rolling-restart": 0, "flapping-node": 0, "lose-zone": 0,
         "lose-region": 1, "isolate-one-node": 0, "cut-off-minority": 0, "stalled-disk": 0, "adversity": 0}
DOCKER = {"slow-node"}
OWN_TEST = {"lose-node-for-good", "alert-drill"}  # test_lose_node_for_good.py, alerts/
QUICK = ["lose-two", "cut-off-minority"]


def shortened(name, folder):
    """A node must be down long enough to be noticed; the rest of the time is for people."""
    text = (ROOT / f"scenarios/{name}.yaml").read_text()
    text = re.sub(r"duration_s: (\d+)", lambda found: f"duration_s: {min(int(found[1]), 12)}", text)
    text = re.sub(r"grace_s: \d+", "grace_s: 8", text)
    text = re.sub(r"wait_s: \d+", "wait_s: 8", text)
    # A promise to people, not about the speed of this machine.
    text = re.sub(r"within_s: \d+", "within_s: 400", text)
    path = folder / f"{name}.yaml"
    path.write_text(text)
    return path


class Cli:
    def __init__(self, stand, folder):
        self.folder = folder
        self.env = {"PATH": os.environ["PATH"], "HOME": str(folder), "FAULTLINE_EXPORTER": stand.exporter.url,
                    "FAULTLINE_CHAOSD": stand.chaosd.url, "FAULTLINE_TOKEN_FILE": str(parts.secret_file(folder / "token", OPERATOR + "\n"))}

    def start(self, *arguments, terminal=subprocess.DEVNULL, **more):
        return subprocess.Popen([BIN / "faultline", "run", *map(str, arguments)], env=self.env, stdin=terminal, text=True, **more)

    def run(self, *arguments, code, seconds=300):
        running = self.start(*arguments, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        out, errors = running.communicate(timeout=seconds)
        assert running.returncode == code, out + errors
        return out, errors

    def scenario(self, text):
        path = self.folder / "scenario.yaml"
        path.write_text(text)
        return path


def replicated(running):
    until(lambda: (wire.state(running.exporter)["verdict"]["can_lose_nodes"] or 0) >= 1, 90, "the cluster is fully replicated")


def pin_risks(running):
    """Keeps two replicas of one table on the nodes that lose-two selects, and two of another in the region us.

    A run is refused if its risks change. These stay the same, wherever the other replicas move."""
    node = running.cluster.node(1)
    tiers = {one["node_id"]: one["locality"].split(",") for one in wire.state(running.exporter)["nodes"]}
    in_us = {number for number, own in tiers.items() if "region=us" in own}
    two = {"kind": "kill", "select": {"mode": "random", "count": 2}, "duration_s": 30}
    selected = {one["node_id"] for one in running.api.post("plans", two).json["targets"]}
    for table, nodes in zip(parts.BANK_TABLES, (selected, in_us)):
        zones = json.dumps({",".join(f"+{tier}" for tier in tiers[number]): 1 for number in nodes})
        truth.ask(node, f"ALTER TABLE bank.{table} CONFIGURE ZONE USING num_replicas = 3, constraints = '{zones}'", 30)
        stores = {store for store, owner in truth.owners_of_stores(node).items() if owner in nodes}
        until(lambda: all(stores <= set(one) for one in truth.replicas_of(node, f"bank.{table}")), 180, f"{table} is on {nodes}")


@pytest.fixture(scope="module")
def stand(tmp_path_factory):
    with Watched(tmp_path_factory.mktemp("scenarios"), nodes=5, exporter_extra=["--collector.probe", "--probe.rate=1"]) as running:
        until(lambda: all(one["node_id"] for one in running.api.get("targets").json["targets"]), 20, "chaosd knows the nodes")
        replicated(running)  # Before that, a schema change takes long.
        truth.ask(running.cluster.node(1), "CREATE DATABASE IF NOT EXISTS bank", 30)
        for table in parts.BANK_TABLES:
            truth.ask(running.cluster.node(1), f"CREATE TABLE IF NOT EXISTS bank.{table} (id INT8 PRIMARY KEY, note STRING)", 30)
        pin_risks(running)
        replicated(running)
        yield running


@pytest.fixture
def cli(stand, tmp_path):
    return Cli(stand, tmp_path)


def test_every_scenario_is_tested():
    assert {path.stem for path in (ROOT / "scenarios").glob("*.yaml")} == LOCAL.keys() | DOCKER | OWN_TEST


def test_no_scenario_names_a_node_that_may_have_been_replaced():
    assert [path.name for path in (ROOT / "scenarios").glob("*.yaml") if re.search(r"node_ids?:|target:|names:", path.read_text())] == []


def possible(stand, names):
    """The scenarios whose faults chaosd has here. Of local processes, only simulated ones take network and disk faults."""
    kinds = {one["kind"] for one in stand.api.get("capabilities").json["faults"] if one["support"] != "unsupported"}
    can = [name for name in names if kinds >= set(re.findall(r"kind: ([a-z.]+)", (ROOT / f"scenarios/{name}.yaml").read_text()))]
    assert set(names) - set(can) <= either(set(), set(parts.CONTAINER_SCENARIOS)), "docker/test_compose.py runs the others"
    return can


def test_they_end_as_they_say(cli, stand, tmp_path):
    names = possible(stand, list(LOCAL) if os.environ.get("FAULTLINE_SCENARIOS") == "all" else QUICK)
    files = [shortened(name, tmp_path) for name in names]
    out, _ = cli.run(*files, f"--junit={tmp_path}/out.xml", f"--report={tmp_path}/out.html", "--output=json", "--yes", code=1, seconds=2400)
    runs = json.loads(out)["runs"]
    assert {name: run["exit_code"] for name, run in zip(names, runs)} == {name: LOCAL[name] for name in names}, out[:3000]
    lost = {one["name"]: one["met"] for one in runs[names.index("lose-two")]["report"]["expectations"]}
    assert lost["ranges_without_quorum"] is False and lost["writes_lost"] is True
    suites = xml.etree.ElementTree.parse(tmp_path / "out.xml").getroot().findall("testsuite")
    assert len(suites) == len(names) and [suite.find("testcase/failure") is not None for suite in suites] == [bool(LOCAL[name]) for name in names]
    assert "<html" in (tmp_path / "out.html").read_text()
    if "cut-off-minority" not in names:
        return
    cut = runs[names.index("cut-off-minority")]["report"]
    assert {one["name"]: one["met"] for one in cut["expectations"]}["stale_reads"] is True
    assert cut["reads"]["checked"] > 0 and all(fault["simulated"] for fault in cut["faults"])
    # Node ids follow the order of joining, which varies.
    regions = [[node["node_id"] for node in cut["layout"]["nodes"] if f"region={name}," in node["locality"]] for name in ("eu", "us")]
    assert [len(nodes) for nodes in regions] == [3, 2]
    assert regions in [[side["nodes"] for side in one["sides"]] for one in cut["partitions"]]


ONE = "title: x\nmethod:\n  - faults:\n      - {kind: pause, target: crdb-2, duration_s: 60}\n"


def test_what_is_wrong_in_a_file_is_named_before_anything_is_broken(cli, stand):
    for text, named in [
            (ONE.replace("crdb-2", "crdb-9"), ":4: "), (ONE.replace("60", "sixty"), ":4: duration_s"), (ONE + "expct: {}\n", ":5: unknown key expct"),
            (ONE.replace("pause", "paus"), "did you mean pause")]:
        _, errors = cli.run(cli.scenario(text), code=2)
        assert named in errors and len(errors.splitlines()) == 1, errors
    _, errors = cli.run(cli.scenario(ONE), "--report=/nonexistent/r.html", code=2)
    assert "cannot write /nonexistent/r.html: No such file or directory" in errors
    assert stand.api.faults() == []


def test_the_mistakes_that_only_chaosd_knows_are_listed_with_the_others(cli, stand):
    text = (ONE + "      - {kind: kill, duration_s: 5}\n      - {kind: kill, node_id: 1, duration_s: 5, latency_ms: 9}\n"
            "    timeout_s: 60\nabort: [{for_s: 1}]\n")
    for more, lines in [("", "5678"), ("expct: {}\n", "56789")]:
        _, errors = cli.run(cli.scenario(text + more), code=2)
        assert re.findall(r"yaml:(\d+): .*\n  for example: ", errors) == list(lines), errors
    assert stand.api.faults() == []


def test_a_shipped_scenario_is_printed_as_a_file_to_start_from(cli):
    text = subprocess.check_output([BIN / "faultline", "scenarios", "show", "lose-one-node"], env=cli.env, text=True)
    out, _ = cli.run(cli.scenario(text), "--dry-run", code=0)
    assert "Step 1: kill for 30 s" in out


def test_what_cannot_run_is_3(cli, stand):
    _, errors = cli.run(cli.scenario(ONE + "steady-state: {nodes_up: 6}\n"), "--steady-timeout=1h", code=3)
    assert ":5: the steady state cannot be reached: nodes_up needs 6 nodes, and the cluster has 5" in errors
    _, errors = cli.run(cli.scenario(ONE + "steady-state: {can_lose_nodes: 3}\n"), "--steady-timeout=1h", code=3)
    assert "can_lose_nodes needs 7 nodes" in errors
    _, errors = cli.run(cli.scenario(ONE + "steady-state: {can_lose_nodes: 2}\n"), "--steady-timeout=1s", code=3)
    assert ":5: the steady state is not met: can_lose_nodes is 1" in errors
    _, errors = cli.run(cli.scenario(ONE.replace("pause", "cpu.throttle, percent: 10")), code=3)
    assert ":4: " in errors
    assert stand.api.faults() == []


def test_ctrl_c_reverts_everything_and_a_second_run_is_refused(cli, stand, tmp_path):
    said = tmp_path / "said"
    both, junit = [cli.scenario(ONE)] * 2, tmp_path / "out.xml"
    running = cli.start(*both, f"--junit={junit}", stdout=said.open("w"), stderr=subprocess.STDOUT)
    until(lambda: "is active" in said.read_text(), 60, "the fault is in effect")
    _, errors = cli.run(cli.scenario(ONE.replace("crdb-2", "crdb-3")), code=3)
    assert "is running; wait until it ends" in errors
    running.send_signal(signal.SIGINT)
    assert running.wait(60) == 130, said.read_text()
    assert stand.api.faults() == [] and "every fault is reverted" in said.read_text()
    assert "it was not run" in junit.read_text()
    for file in (junit, junit.with_name("new.xml")):
        again = f"{file.parent}/./{file.name}"
        _, errors = cli.run(both[0], f"--junit={file}", f"--report={again}", code=2)
        assert "name the same file" in errors


def test_each_question_waits_for_its_answer_or_for_ctrl_c(cli, stand):
    quorum = cli.scenario(ONE.replace("target: crdb-2", "select: {node_ids: [2, 3], mode: all}"))
    ours, theirs = pty.openpty()
    running = cli.start(quorum, quorum, stdout=subprocess.DEVNULL, stderr=theirs, terminal=theirs)
    shown = ""
    while shown.count("[y/N]") < 2:
        assert select.select([ours], [], [], 120)[0], f"no question within 120 s: {shown}"
        shown += os.read(ours, 4096).decode()
        if shown.endswith("[y/N] ") and shown.count("[y/N]") == 1:
            os.write(ours, b"no\n")
    with pytest.raises(subprocess.TimeoutExpired):
        running.wait(0.5)
    running.send_signal(signal.SIGINT)
    assert running.wait(30) == 130, shown
    os.close(theirs)
    os.close(ours)
    assert stand.api.faults() == []


def test_a_fault_that_may_not_be_reverted_is_4(cli, stand, tmp_path):
    said = tmp_path / "said"
    running = cli.start(cli.scenario(ONE), stdout=said.open("w"), stderr=subprocess.STDOUT)
    until(lambda: "is active" in said.read_text(), 60, "the fault is in effect")
    stand.chaosd.kill()
    try:
        running.send_signal(signal.SIGINT)
        assert running.wait(90) == 4, said.read_text()
    finally:
        stand.chaosd.start()
