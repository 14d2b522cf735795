"""The user's workload and checks in `faultline run`, on one demo, which it finds without flags."""

import http.server
import json
import re
import shutil
import signal
import subprocess
import threading
import time
import xml.etree.ElementTree

import jsonschema
import pytest

import wire
from cluster import BIN, BUILD, HOST, ROOT, free_ports, until
from launched import Launched
from local.processes import start_ticks

EXAMPLE = BUILD / "share/faultline/examples/bank"
PAUSE = "title: x\nmethod: [{faults: [{kind: pause, node_id: 3, duration_s: 600}]}]\n"
MONEY = '{name: money, sql: "SELECT sum(balance) FROM bank.accounts", equals: 1000000}'
# It ignores SIGTERM, and so do its child and one that has left for another session.
STUBBORN = """trap '' TERM
setsid sleep 600 & echo $! >> pids
sleep 600 & echo $! >> pids
echo $$ >> pids
"""


@pytest.fixture(scope="module")
def demo(tmp_path_factory):
    folder = tmp_path_factory.mktemp("application")
    # The user's own cluster must not get the demo's workload.
    launched = Launched(folder, "demo", nodes=3, COCKROACH_URL="not a URL")
    try:
        yield launched.start().await_line("All is well: any")
    finally:
        launched.close()


class Run:
    def __init__(self, demo, folder):
        self.demo, self.folder, self.process = demo, folder, None

    def script(self, name, text):
        (self.folder / name).write_text("#!/bin/sh\n" + text)
        (self.folder / name).chmod(0o755)

    def start(self, text, *flags):
        (self.folder / "scenario.yaml").write_text(text)
        files = [f"--junit={self.folder}/out.xml", f"--report={self.folder}/out.html"]
        argv = [BIN / "faultline", "run", self.folder / "scenario.yaml", *files, *flags]
        with (self.folder / "said").open("w") as said:
            self.process = subprocess.Popen(
                self.demo.with_variables(*argv, "--steady-timeout=5m"),
                stdin=subprocess.DEVNULL,
                stdout=said,
                stderr=subprocess.STDOUT,
                cwd="/",
            )
        return self

    def said(self):
        return (self.folder / "said").read_text()

    def ends_with(self, code):
        assert self.process.wait(900) == code, self.said()
        assert self.faults() == []
        return self.said()

    def faults(self):
        return wire.call(self.demo.url + "/api/chaos/v1/faults").json["faults"]

    def await_fault(self):
        until(lambda: "is active" in self.said(), 300, "the fault is in effect")

    def cases(self):
        suites = xml.etree.ElementTree.parse(self.folder / "out.xml")
        return {case.get("name"): case for case in suites.iter("testcase")}

    def html(self):
        return (self.folder / "out.html").read_text()

    def left_running(self):
        pids = (self.folder / "pids").read_text().split()
        assert len(pids) >= 3
        return [pid for pid in pids if start_ticks(int(pid)) is not None]


@pytest.fixture
def run(demo, tmp_path):
    made = Run(demo, tmp_path)
    yield made
    if made.process:
        made.process.kill()
        made.process.wait()
    demo.run(BIN / "faultline", "heal")


@pytest.fixture
def shop():
    """The URL of a server that answers /health."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200 if self.path == "/health" else 503)
            self.end_headers()
            self.wfile.write(b"the shop")

        def log_message(self, *_):
            pass

    server = http.server.ThreadingHTTPServer((HOST, free_ports(1)[0]), Handler)
    threading.Thread(target=server.serve_forever).start()
    yield f"http://{HOST}:{server.server_port}"
    server.shutdown()
    server.server_close()


def example(name, folder):
    """With a shorter fault, and no promise about the speed of this machine."""
    shutil.copy(EXAMPLE / "transfers.sh", folder)
    text = (EXAMPLE / name).read_text().replace("duration_s: 30", "duration_s: 12")
    return re.sub(r"(within_s|max_gap_s): \d+", r"\1: 400", text)


def test_commands_run_only_when_they_are_allowed_and_never_in_a_dry_run(run):
    text = PAUSE + "workload: {command: [touch, touched, 'postgresql://me:hush@n1']}\n"
    assert "scenario.yaml:3: this scenario runs commands" in run.start(text).ends_with(2)
    said = run.start(text, "--dry-run", "--allow-commands").ends_with(0)
    assert 'Workload: ["touch","touched"' in said
    assert "Step 1: pause for 10 min" in said
    assert "crdb-3" in said
    assert "hush" not in said
    assert not (run.folder / "touched").exists()
    assert run.cases()["the scenario runs"].find("skipped") is not None


def test_an_sql_check_cannot_write(run):
    past = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(time.time() - 1))
    checks = {
        "delete": "DELETE FROM bank.accounts",
        "semicolon": "SELECT ';' = ';';",
        "past": f"SELECT count(*) FROM bank.accounts AS OF SYSTEM TIME '{past}'",
    }
    written = [{"name": name, "sql": sql, "when": ["before"]} for name, sql in checks.items()]
    run.start(PAUSE + f"checks: {json.dumps(written[::-1])}\n", "--output=json").ends_with(3)
    [result] = json.loads(run.said().splitlines()[-1])["runs"]
    failed = {one["name"]: one["sentence"] for one in result["checks"] if one["state"] != "passed"}
    assert list(failed) == ["delete"] and "25006" in failed["delete"], result


def test_what_cannot_run_here_is_skipped_and_a_mistake_is_not(run):
    others = ["cut-off-minority", "slow-node", "--skip-unsupported", "--output=json"]
    runs = json.loads(run.start(PAUSE.replace("3", "9"), *others).ends_with(0))["runs"]
    assert [one["result"] for one in runs] == ["skipped"] * 3
    assert "it needs 5 nodes, and the cluster has 3" in runs[1]["trouble"]
    assert (run.folder / "out.xml").read_text().count("<skipped ") == 3
    query = PAUSE + "abort: [{promql: up == 0}]\n"
    assert "promql needs Prometheus" in run.start(query, "--dry-run").ends_with(2)
    assert "Skipped" in run.start(query, "--skip-unsupported").ends_with(0)
    run.start(PAUSE.replace("node_id: 3", "target: crbd-3"), *others).ends_with(2)


def test_a_check_that_fails_before_the_first_fault_is_3(run, shop):
    run.script("hang.sh", STUBBORN + "echo waiting; wait\n")
    for check, named in [
        (MONEY.replace("1000000", "999999"), "it returned 1000000, not 999999"),
        (MONEY.replace("accounts", "nosuch"), "42P01"),
        (f'{{name: money, http: "{shop}/?token=hush", when: [during]}}', "it got status 503"),
        ("{name: money, command: [./hang.sh], timeout_s: 3}", "it did not end within 3 s"),
    ]:
        said = run.start(PAUSE + f"checks: [{check}]\n", "--allow-commands").ends_with(3)
        assert 'the check "money" failed before the first fault' in said
        assert named in said
        assert named in run.cases()["money"].find("failure").get("message")
        assert named in run.html()
        assert "hush" not in said + run.html()
    assert "waiting" in run.cases()["money"].find("system-out").text
    assert run.left_running() == []


def test_a_workload_that_ends_before_the_first_fault_fails_the_run(run):
    text = PAUSE + "workload: {command: [sh, -c, 'echo done'], warmup_s: 600}\n"
    assert "nothing was broken" in run.start(text, "--allow-commands").ends_with(1)
    assert "done" in run.cases()["workload"].find("failure").text


def test_the_example_passes_and_the_report_has_its_lanes(run, shop):
    """With all three kinds of check."""
    run.script("verify.sh", 'echo "$FAULTLINE_WHEN $FAULTLINE_SQL_ADDRESSES"\n')
    more = f"""checks:
  - {{name: the shop answers, http: "{shop}/health", when: [during], max_gap_s: 400}}
  - {{name: orders are whole, command: [./verify.sh], when: [after]}}
"""
    text = example("lose-one-node.yaml", run.folder).replace("checks:\n", more)
    [one] = json.loads(run.start(text, "--allow-commands", "--output=json").ends_with(0))["runs"]
    schema = json.loads((ROOT / "schema/report.schema.json").read_text())
    jsonschema.validate(one["report"], schema)
    checks = {check["name"]: check for check in one["report"]["checks"]}
    assert [check["state"] for check in checks.values()] == ["passed"] * 4
    assert re.search(r"[1-9]\d+ transfers were made", checks["workload"]["output"])
    assert checks["orders are whole"]["output"].startswith(f"after {HOST}:")
    [ran] = checks["workload"]["spans"]
    assert ran["from_ms"] < one["report"]["started_at_ms"]
    assert one["report"]["healed_at_ms"] < ran["to_ms"]
    assert ran["to_ms"] <= checks["orders are whole"]["spans"][0]["from_ms"]
    for name in checks:
        assert [part.tag for part in run.cases()[name]] == ["system-out"]
        assert f'<th scope="row">{name}<small>passed' in run.html()


def test_the_example_survives_a_partition_and_wrong_or_hanging_checks_fail(run):
    run.script("hang.sh", STUBBORN + "wait\n")
    more = f"""checks:
  - {MONEY.replace("1000000", "1000001, when: [after]")}
  - {{name: hangs, command: [./hang.sh], when: [after], timeout_s: 3}}
"""
    text = example("partition.yaml", run.folder).replace("checks:\n", more)
    said = run.start(text, "--allow-commands").ends_with(1)
    assert "Failed: 2 of 3 checks failed." in said
    assert "after the run it returned 1000000, not 1000001" in said
    cases = run.cases()
    assert {name for name in cases if cases[name].find("failure") is not None} == {"money", "hangs"}
    assert not any(case.find("error") is not None for case in cases.values())
    assert run.left_running() == []


def test_ctrl_c_ends_a_flood_and_a_hanging_check_and_reverts_the_fault(run):
    run.script("flood.sh", STUBBORN + r"""yes "$(printf '\033[31m\377\001<flood>')" """ + "\n")
    run.script("hang.sh", "test -e seen || exec touch seen\n" + STUBBORN + "touch hangs; wait\n")
    own = """workload: {command: [./flood.sh], grace_s: 2}
checks: [{name: hangs, command: [./hang.sh], when: [during], timeout_s: 600}]
"""
    run.start(PAUSE + own, "--allow-commands").await_fault()
    until((run.folder / "hangs").exists, 60, "the check hangs")
    run.process.send_signal(signal.SIGINT)
    assert "every fault is reverted" in run.ends_with(130)
    assert run.left_running() == []
    assert "\ufffd\\u0001<flood>" in run.cases()["workload"].find("system-out").text
    assert run.cases()["hangs"].find("error") is not None
    assert "&lt;flood&gt;" in run.html()
    assert (run.folder / "out.xml").stat().st_size < 20_000


def test_after_ctrl_c_the_workload_has_its_grace_until_the_second(run):
    run.script("load.sh", "trap 'sleep 3; touch cleaned' TERM\nwhile :; do sleep 1; done\n")
    run.start(PAUSE + "workload: {command: [./load.sh], grace_s: 600}\n", "--allow-commands")
    run.await_fault()
    run.process.send_signal(signal.SIGINT)
    until(lambda: (run.folder / "cleaned").exists() and not run.faults(), 60, "it has cleaned up")
    assert run.process.poll() is None
    run.process.send_signal(signal.SIGINT)
    run.ends_with(130)
    assert "the run ended early" in run.cases()["workload"].find("error").get("message")


def test_a_run_that_is_suspended_within_an_attempt_cannot_tell(run):
    run.script("held.sh", "touch began\nwhile test -e hold; do touch held; sleep 0.1; done\n")
    own = "checks: [{name: held, command: [./held.sh], when: [during], timeout_s: 600}]\n"
    run.start(PAUSE + own, "--allow-commands").await_fault()
    (run.folder / "hold").touch()
    until((run.folder / "held").exists, 60, "an attempt waits")
    run.process.send_signal(signal.SIGSTOP)
    time.sleep(6)
    (run.folder / "began").unlink()
    (run.folder / "hold").unlink()
    run.process.send_signal(signal.SIGCONT)
    until((run.folder / "began").exists, 60, "the next attempt begins")
    run.process.send_signal(signal.SIGINT)
    run.ends_with(130)
    assert "faultline run was suspended" in run.cases()["held"].find("error").get("message")


def test_nothing_outlives_kill_9(run):
    run.script("load.sh", STUBBORN + "touch runs; wait\n")
    run.start(PAUSE + "workload: {command: [./load.sh], warmup_s: 600}\n", "--allow-commands")
    until((run.folder / "runs").exists, 120, "the workload runs")
    run.process.kill()
    until(lambda: not run.left_running(), 60, "the workload and its children end")


@pytest.mark.parametrize(("client", "code"), [("blind", 1), ("careful", 0)])
def test_only_the_careful_payment_client_passes(run, client, code):
    shutil.copytree(EXAMPLE.parent / "payments", run.folder, dirs_exist_ok=True)
    text = (run.folder / f"{client}.yaml").read_text().replace("max_gap_s: 8", "max_gap_s: 400")
    text = text.replace("percent: 10", "percent: 50").replace("duration_s: 12", "duration_s: 5")
    said = run.start(text, "--allow-commands").ends_with(code)
    assert re.search(r"hit [\d,]+ commits? and", said), said
    assert ("payments were made twice" in said) == (client == "blind")
    assert ("payments was made once" in said) == (client == "careful")


def test_a_fault_that_hits_no_client_cannot_tell_and_spares_faultlines_connections(run):
    fault = "{kind: client.reset, select: {mode: all}, every_s: 1, duration_s: 4}"
    text = f"title: x\nmethod: [{{faults: [{fault}]}}]\nchecks: [{MONEY}]\n"
    assert "no client.reset was seen to hit a client" in run.start(text).ends_with(3).lower()
