"""`faultline run` passes only if it has seen the cluster keep its promise, and its files say so."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import time
from xml.etree import ElementTree

import pytest

import picture
import truth
import wire
from cluster import BIN, OPERATOR, until
from local import parts
from watched import Watched

LEDGER = "faultline_probe.public.ledger"
GREEN = '<testsuites><testsuite name="last night" tests="1" failures="0" errors="0"/></testsuites>'
NOWHERE = "http://127.0.0.1:1"


class Run:
    """One fault on the only node, with the files of last night's green run in place."""

    def __init__(self, folder, stand=None, kind="pause", expect="writes_lost: 0"):
        self.stand = stand
        self.scenario, self.junit, self.html = (
            folder / f"a.{end}" for end in ("yaml", "xml", "html")
        )
        self.scenario.write_text(
            f"title: One\nmethod:\n  - faults: [{{kind: {kind}, target: crdb-1, duration_s: 4}}]\n"
            + (f"expect: {{{expect}}}\n" if expect else "")
        )
        self.junit.write_text(GREEN)
        self.html.write_text("<p>Passed</p>")
        self.env = {
            "HOME": str(folder),
            "FAULTLINE_EXPORTER": stand.exporter.url if stand else NOWHERE,
            "FAULTLINE_CHAOSD": stand.chaosd.url if stand else NOWHERE,
            "FAULTLINE_TOKEN_FILE": str(parts.secret_file(folder / "token", OPERATOR + "\n")),
        }
        self.process, self.out, self.errors = None, "", ""

    def call(self, *arguments):
        self.process = subprocess.Popen(
            [BIN / "faultline", *arguments],
            env=self.env,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        return self

    def start(self, *flags):
        files = (f"--junit={self.junit}", f"--report={self.html}")
        return self.call("run", self.scenario, "--yes", *files, *flags)

    def ends_with(self, *codes):
        try:
            self.out, self.errors = self.process.communicate(timeout=180)
        finally:
            self.process.kill()
        assert self.process.returncode in codes, self.out[:3000] + self.errors
        return self

    @contextlib.contextmanager
    def held(self):
        """chaosd is frozen while the fault is in effect, so the run waits for the test."""
        until(
            lambda: any(one["state"] == "active" for one in self.stand.api.faults()), 60, "a fault"
        )
        os.kill(self.stand.chaosd.process.pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(self.stand.chaosd.process.pid, signal.SIGCONT)

    def await_reverted(self):
        until(lambda: not self.stand.api.faults(), 60, "the fault is reverted", every=0.02)

    @property
    def said(self):
        [run] = json.loads(self.out)["runs"]
        return run

    def assert_files_say(self, result, *parts_of_text):
        suite = ElementTree.parse(self.junit).find("testsuite")
        assert suite.find("properties/property").get("value") == result
        red = {"failed": "failure", "cannot_tell": "error"}.get(result)
        if red:
            assert suite.find(f"testcase/{red}") is not None
        else:
            assert (suite.get("failures"), suite.get("errors")) == ("0", "0")
        assert f'<p class="result {result}">' in self.html.read_text()
        for part in parts_of_text:
            assert part in self.junit.read_text() and part in self.html.read_text()


def await_proof(stand):
    def proven(state):
        ledger = state["ledger"]
        return ledger["checked_until_ms"] and ledger["read_back"] > 0

    picture.state_when(stand.exporter, proven, 60, "the probe has written and read back")


def turn_replication_off(node):
    """Does what start-single-node does. Otherwise one node's ranges stay under-replicated."""
    for zone in ("default", "meta", "liveness", "system"):
        truth.ask(node, f"ALTER RANGE {zone} CONFIGURE ZONE USING num_replicas = 1")
    truth.ask(node, "ALTER DATABASE system CONFIGURE ZONE USING num_replicas = 1")


@pytest.fixture
def stand(tmp_path):
    flags = ["--collector.probe", f"--recorder.dir={tmp_path}/recording"]
    with Watched(tmp_path, nodes=1, exporter_extra=flags) as running:
        until(lambda: running.api.get("targets").json["targets"][0]["node_id"], 20, "a node id")
        turn_replication_off(running.cluster.node(1))
        picture.state_when(
            running.exporter, lambda s: s["ranges_underreplicated"] == 0, 60, "nothing is missing"
        )
        await_proof(running)
        yield running


def test_a_store_that_is_deleted_during_a_fault_fails_the_run(stand, tmp_path):
    node = stand.cluster.node(1)
    run = Run(tmp_path, stand, kind="kill").start("--output=json")
    with run.held():
        shutil.rmtree(node.store)
    until(node.answers, 60, "chaosd has started the node")
    parts.initialise(node)
    until(node.ready, 60, "the new cluster is ready")
    turn_replication_off(node)
    assert run.ends_with(1).said["report"]["writes"]["lost"] > 0
    run.assert_files_say("failed")


def test_an_exporter_that_is_killed_during_a_fault_cannot_tell(stand, tmp_path):
    run = Run(tmp_path, stand, expect="clients_back_within_s: 400").start()
    with run.held():
        stand.exporter.kill()
    run.await_reverted()
    stand.exporter.start()
    run.ends_with(3)
    [entry] = wire.call(stand.exporter.url + "/api/v1/reports").json["reports"]
    report = wire.call(f"{stand.exporter.url}/api/v1/reports/{entry['id']}").json
    gap = next(one for one in report["unseen"] if one["what"] == "everything")
    assert gap["from_ms"] < report["faults"][0]["ended_at_ms"] <= gap["to_ms"]
    seconds = gap["sentence"].split(":")[0]
    assert "Cannot tell" in run.out and seconds[0].upper() + seconds[1:] in run.out
    run.assert_files_say("cannot_tell", seconds)


def test_an_exporter_that_stays_away_cannot_tell(stand, tmp_path):
    run = Run(tmp_path, stand).start("--output=json", "--exporter-timeout=1s")
    with run.held():
        stand.exporter.kill()
    said = run.ends_with(3).said
    assert (said["result"], said["report"]) == ("cannot_tell", None)
    [gap] = said["unseen"]
    assert gap["to_ms"] - gap["from_ms"] >= 3000 and gap["sentence"] in run.errors
    run.assert_files_say("cannot_tell", "from +0 s to +", "does not respond")


def test_rows_that_are_deleted_as_the_fault_ends_fail_that_run_and_no_other(stand, tmp_path):
    node = stand.cluster.node(1)
    run = Run(tmp_path, stand).start("--output=json")
    with run.held():
        stand.cluster.resume(1)
        before, since = wire.state(stand.exporter)["ledger"], int(time.time() * 1000)
        # A write that got no answer may be missing: only an acknowledged one counts as lost.
        picture.state_when(
            stand.exporter,
            lambda s: s["ledger"]["acknowledged"] > before["acknowledged"] + 8,
            60,
            "writes are acknowledged again",
        )
        truth.ask(node, f"DELETE FROM {LEDGER} WHERE at_ms >= {since}")
    assert run.ends_with(1).said["report"]["writes"]["lost"] > 0
    run.assert_files_say("failed")

    writes = run.start("--output=json").ends_with(0).said["report"]["writes"]
    assert writes["lost"] == 0 and writes["read_back"]
    run.assert_files_say("passed")


def test_rows_that_are_deleted_while_the_exporter_restarts_do_not_pass(stand, tmp_path):
    run = Run(tmp_path, stand).start("--output=json")
    with run.held():
        stand.exporter.stop()
    run.await_reverted()
    truth.ask(stand.cluster.node(1), f"DELETE FROM {LEDGER} WHERE at_ms > 0")
    stand.exporter.start()
    said = run.ends_with(1, 3).said
    assert "None of" not in said["report"]["summary"]
    run.assert_files_say(said["result"])


def test_lost_writes_fail_status_and_doctor(stand, tmp_path):
    cli = Run(tmp_path, stand)
    cli.call("status").ends_with(0)
    truth.ask(stand.cluster.node(1), f"DELETE FROM {LEDGER} WHERE at_ms > 0")
    state = picture.state_when(stand.exporter, lambda s: s["ledger"]["lost"], 60, "a loss is found")
    assert state["verdict"]["state"] != "available"
    for command in ("status", "doctor"):
        assert "acknowledged test write" in cli.call(command).ends_with(1).out


def test_a_run_without_expectations_says_so_and_an_interrupted_one_is_not_green(stand, tmp_path):
    run = Run(tmp_path, stand, expect="").start().ends_with(0)
    assert "Nothing was checked" in run.out
    run.assert_files_say("nothing_checked")
    with run.start().held():
        run.assert_files_say("cannot_tell", "has not ended")  # What kill -9 would leave.
        run.process.send_signal(signal.SIGINT)
    run.ends_with(130).assert_files_say("cannot_tell", "interrupted")


@pytest.mark.parametrize(
    ("flag", "code", "why"),
    [
        ("--repeat=1", 3, "chaosd does not respond"),
        ("--repeat=0", 2, "--repeat"),
        ("--token-file=/nonexistent", 2, "--token-file"),
        ("--junti", 2, "unknown flag"),
    ],
)
def test_a_run_that_cannot_start_replaces_the_files(tmp_path, flag, code, why):
    run = Run(tmp_path).start("--output=json", flag).ends_with(code)
    assert (run.said["exit_code"], run.said["result"]) == (code, "cannot_tell")
    assert why in run.said["trouble"] and len(run.errors.splitlines()) == 1
    run.assert_files_say("cannot_tell", why)


def test_a_bad_scenario_replaces_the_files(tmp_path):
    run = Run(tmp_path, expect="writes_lots: 0").start("--output=json").ends_with(2)
    assert "writes_lots" in run.said["trouble"]
    run.assert_files_say("cannot_tell", "writes_lots")


def test_a_scenario_is_never_taken_for_an_output_file(tmp_path):
    run = Run(tmp_path)
    text = run.scenario.read_text()
    run.call("run", "--junit", run.scenario).ends_with(2)
    run.call("run", "--junit", run.scenario, "b.yaml").ends_with(2)
    assert "looks like a scenario" in run.errors and run.scenario.read_text() == text
