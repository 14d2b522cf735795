"""`faultline` against the real exporter and chaosd: answers, exit codes, and one sentence for each error."""

import contextlib
import json
import os
import pty
import shutil
import signal
import subprocess

import pytest

import picture
import wire
from cluster import BIN, OPERATOR, until, until_it_can_tell
from local.parts import secret_file
from watched import Watched

EXPECTED = {"yes": 0, "no": 1, "usage": 2, "could_not_run": 3, "interrupted": 130}
NOWHERE = "http://127.0.0.1:1"


class Cli:
    """The command with settings for one stand; nothing comes from the user's own home."""

    def __init__(self, folder, exporter=NOWHERE, chaosd=NOWHERE, token=OPERATOR):
        self.env = {"PATH": f"{BIN}:{os.environ['PATH']}", "HOME": str(folder), "TERM": "xterm", "FAULTLINE_EXPORTER": exporter,
                    "FAULTLINE_CHAOSD": chaosd, "FAULTLINE_TOKEN_FILE": str(secret_file(folder / "token", token + "\n"))}

    def start(self, *arguments, stdout):
        return subprocess.Popen([BIN / "faultline", *arguments], env=self.env, stdin=subprocess.DEVNULL, stdout=stdout)

    def run(self, *arguments, code):
        """Runs it to its end. It has no terminal, so it cannot ask."""
        def once():
            return subprocess.run([BIN / "faultline", *arguments], env=self.env, stdin=subprocess.DEVNULL, capture_output=True,
                                  text=True, timeout=120)

        done = until_it_can_tell(once) if arguments[:1] == ("can-i",) and code in ("yes", "no") else once()
        assert done.returncode == EXPECTED[code], done
        assert len(done.stderr.splitlines()) == (0 if code in ("yes", "no") else 1), done
        assert "\x1b" not in done.stdout + done.stderr and OPERATOR not in done.stdout + done.stderr
        return done

    def json(self, *arguments, code="yes"):
        return json.loads(self.run(*arguments, "--output=json", code=code).stdout)


@pytest.fixture(scope="module")
def stand(tmp_path_factory):
    with Watched(tmp_path_factory.mktemp("cli")) as running:
        until(lambda: all(one["node_id"] for one in running.api.get("targets").json["targets"]), 20, "chaosd knows the nodes")
        picture.await_settled(running)
        yield running


@pytest.fixture
def cli(stand, tmp_path):
    yield Cli(tmp_path, stand.exporter.url, stand.chaosd.url)
    # The next test finds the cluster as this one did.
    assert stand.api.post("heal").status == 202
    until(lambda: not stand.api.faults(), 60, "everything is reverted")
    picture.await_healed(stand)


def test_can_i_stop(cli, stand):
    assert cli.run("can-i", "stop", "n3", code="yes").stdout.startswith("Yes: ")
    answer = cli.json("can-i", "stop", "n2", "n3", code="no")
    assert answer["answer"] == "no" and answer["impact"]["quorum_lost"] > 0 and answer["wait_for"]
    [chosen] = cli.json("can-i", "stop", "--locality", "zone=b")["impact"]["nodes"]
    assert "zone=b" in wire.node(wire.state(stand.exporter), chosen)["locality"]
    assert "n1, n2 and n3" in cli.run("can-i", "stop", "n9", code="usage").stderr


def test_status(cli):
    said = until(lambda: (out := cli.run("status", code="yes").stdout).startswith("All is well") and out, 120, "all is well")
    assert "n2" in said and max(map(len, said.splitlines())) <= 80, said
    assert len(cli.json("status")["nodes"]) == 3


def test_a_fault_is_in_effect_when_the_command_returns(cli, stand):
    [fault] = cli.json("fault", "kill", "n3", "--for", "120s")["faults"]
    assert fault["state"] == "active" and fault["node_id"] == 3
    assert next(node for node in stand.cluster.nodes if node.name == fault["target"]).pid is None
    until(lambda: cli_answer(cli, "n2") == "no", 30, "n2 must stay while n3 is down")
    assert fault["id"] in cli.run("status", code="yes").stdout
    [healed] = cli.json("heal")["faults"]
    assert healed["id"] == fault["id"] and healed["state"] == "reverted"


def cli_answer(cli, node):
    done = subprocess.run([BIN / "faultline", "can-i", "stop", node, "--output=json"], env=cli.env, capture_output=True, text=True,
                          timeout=30)
    return json.loads(done.stdout)["answer"]


def test_without_a_terminal_quorum_is_lost_only_with_yes(cli, stand):
    arguments = ["pause", "n2", "n3", "--for=60s"]
    assert cli.json("plan", *arguments, code="no")["guard"]["verdict"] == "needs_acceptance"
    assert "--yes" in cli.run("fault", *arguments, code="could_not_run").stderr
    assert stand.api.faults() == []
    assert len(cli.json("fault", *arguments, "--yes")["faults"]) == 2


def test_wait_returns_when_the_fault_is_reverted(cli):
    [fault] = cli.json("fault", "pause", "crdb-2", "--for=3s", "--wait")["faults"]
    assert fault["state"] == "reverted"


def test_ctrl_c_reverts_what_it_waits_for(cli, stand, tmp_path):
    said = tmp_path / "said"
    running = cli.start("fault", "pause", "n2", "--for=300s", "--wait", stdout=said.open("w"))
    until(lambda: "is active" in said.read_text(), 30, "the fault is in effect")
    running.send_signal(signal.SIGINT)
    assert running.wait(30) == EXPECTED["interrupted"]
    assert stand.api.faults() == []


def test_output_that_cannot_be_written_reverts_what_it_waits_for(cli, stand):
    with open("/dev/full", "w") as full:
        running = cli.start("fault", "pause", "n2", "--for=300s", "--wait", stdout=full)
    assert running.wait(60) == EXPECTED["could_not_run"]
    assert stand.api.faults() == []


def test_watch_in_a_pipe_is_a_line_per_change(cli, tmp_path):
    said = tmp_path / "said"
    running = cli.start("status", "--watch", stdout=said.open("w"))
    until(lambda: "n3 is live" in said.read_text(), 20, "the first state is there")
    before = len(said.read_text())
    cli.run("fault", "kill", "n3", "--for=60s", code="yes")
    news = until(lambda: "kill of n3" in said.read_text() and said.read_text()[before:], 20, "the fault is a line")
    assert "n1 is live" not in news, "nothing is new about n1"
    running.send_signal(signal.SIGINT)
    assert running.wait(10) == 0


def test_watch_on_a_terminal_puts_it_back(cli):
    ours, theirs = pty.openpty()
    os.set_blocking(ours, False)
    shown = bytearray()

    def read():
        with contextlib.suppress(OSError):  # Nothing to read yet, or the other end is closed.
            shown.extend(os.read(ours, 65536))
        return bytes(shown)

    running = cli.start("status", "--watch", stdout=theirs)
    until(lambda: b"crdb-3" in read(), 20, "the nodes are shown")
    running.send_signal(signal.SIGINT)
    assert running.wait(10) == 0
    until(lambda: read().endswith(b"\x1b[?7h\x1b[?25h"), 20, "long lines wrap and the cursor shows again")
    os.close(theirs)
    os.close(ours)


def test_doctor(cli, stand, tmp_path):
    checks = cli.json("doctor")["checks"]
    assert any("simulated" in check["sentence"] or "CockroachDB" in check["sentence"] for check in checks)
    assert sum("can be reached" in check["sentence"] for check in checks) == 3
    away = Cli(tmp_path).json("doctor", code="no")["checks"]
    assert [check["result"] for check in away] == ["problem", "warning"]


def test_an_expectation_that_cannot_be_checked_is_refused_before_anything_is_broken(cli, stand, tmp_path):
    scenario = tmp_path / "scenario.yaml"
    scenario.write_text("title: x\nmethod:\n  - faults:\n      - {kind: pause, target: crdb-2, duration_s: 5}\nexpect:\n  writes_lost: 0\n")
    refused = cli.run("run", str(scenario), code="usage").stderr
    assert f"{scenario}:6: writes_lost cannot be checked" in refused and "--collector.probe" in refused
    assert stand.api.faults() == []


@pytest.mark.parametrize("name, limit", [("writes_lost", 0), ("stale_reads", 0), ("p99_ms", 50), ("writes_failed_percent", 1)])
def test_chaosd_itself_refuses_an_expectation_that_needs_the_probe(stand, name, limit):
    steps = [{"faults": [{"kind": "pause", "target": "crdb-2", "duration_s": 5}]}]
    answer = stand.api.post("experiments", {"name": "x", "steps": steps, "expect": {name: limit}})
    assert answer.status == 422 and answer.json["errors"][0]["pointer"] == f"/expect/{name}", answer
    assert stand.api.faults() == []


@pytest.mark.parametrize("arguments", [["can-i", "stop", "n1"], ["status"], ["heal"], ["fault", "kill", "n1", "--for=1s"]])
def test_a_daemon_that_is_away_is_named_with_its_flag(arguments, tmp_path):
    done = Cli(tmp_path).run(*arguments, code="could_not_run")
    assert "does not respond at http://127.0.0.1:1" in done.stderr and "set --" in done.stderr


def test_without_arguments_the_commands_fit_one_screen(tmp_path):
    lines = subprocess.run([BIN / "faultline"], capture_output=True, text=True).stderr.splitlines()
    assert len(lines) <= 30 and max(map(len, lines)) <= 80 and "--help" in lines[-1], lines
    assert "--token-file" in Cli(tmp_path).run("--help", code="yes").stdout


def test_a_wrong_token_is_not_repeated(stand, tmp_path):
    done = Cli(tmp_path, chaosd=stand.chaosd.url, token="a-token-that-is-wrong").run("heal", code="could_not_run")
    assert "--token-file" in done.stderr and "a-token-that-is-wrong" not in done.stderr


def test_what_only_chaosd_knows_is_asked_of_it(cli):
    for arguments, named in [
        (["kil", "n1", "--for=5s"], "did you mean kill"), (["kill", "n9", "--for=5s"], "n3 (crdb-"),
        (["kill", "crbd-1", "--for=5s"], "did you mean crdb-1"), (["kill", "n1", "--for=900h"], "--for"),
        (["kill", "--locality=zone=x", "--for=5s"], "--locality")]:
        assert named in cli.run("fault", *arguments, code="usage").stderr


@pytest.mark.parametrize("arguments, named", [
    (["can-i"], "command is missing"), (["statsu"], "did you mean status"), (["status", "--wach"], "did you mean --watch"),
    (["can-i", "stop", "n1", "--output=xml"], "text or json"), (["fault", "kill", "n1"], "--for"),
    (["fault", "kill", "n1", "--for=60"], "unit"), (["status", "--exporter=localhost"], "--exporter"),
    (["status", "--token-file=/nonexistent"], "--token-file"), (["status", "n1"], "n1")])
def test_invalid_input_ends_with_2_before_anything_is_asked(arguments, named, tmp_path):
    assert named in Cli(tmp_path).run(*arguments, code="usage").stderr


def test_the_settings_file_is_checked_and_flags_win(stand, tmp_path):
    cli = Cli(tmp_path)
    del cli.env["FAULTLINE_EXPORTER"]
    settings = tmp_path / ".config/faultline.yaml"
    settings.parent.mkdir()
    settings.write_text(f"# of the tests\nexporter: {stand.exporter.url}\n")
    cli.run("status", code="yes")
    cli.run("status", f"--exporter={NOWHERE}", code="could_not_run")
    del cli.env["FAULTLINE_TOKEN_FILE"]
    settings.write_text("token-file: ~/token\n")
    cli.run("status", f"--exporter={stand.exporter.url}", code="yes")
    settings.write_text("exportr: x\n")
    assert f"{settings}:1: unknown key exportr; did you mean exporter" in cli.run("status", code="usage").stderr
    assert cli.run("--help", code="yes").stdout


def test_bash_completes_from_the_program(tmp_path):
    script = 'source <(faultline completion bash); COMP_WORDS=(faultline status --wa); COMP_CWORD=2; _faultline; echo "${COMPREPLY[@]}"'
    done = subprocess.run(["bash", "-c", script], env=Cli(tmp_path).env, capture_output=True, text=True, timeout=20)
    assert (done.stdout, done.stderr) == ("--watch\n", "")


@pytest.mark.skipif(not shutil.which("man"), reason="man is not installed")
def test_man_reads_the_manual_without_a_warning(tmp_path):
    page = Cli(tmp_path).run("manual", code="yes").stdout
    done = subprocess.run(["man", "--warnings", "-l", "-"], input=page, capture_output=True, text=True, timeout=20,
                          env={**os.environ, "MANPAGER": "cat", "MANWIDTH": "100", "LC_ALL": "C.UTF-8"})
    assert done.stderr == "" and "faultline can-i stop" in done.stdout
