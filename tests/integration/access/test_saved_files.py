"""Every program reads its files as people save them, and refuses those that it would read in part.
tests/unit/common has the spellings; this shows that each file goes through that reader."""

import json
import subprocess

import pytest

import wire
from cluster import BIN, HOST, OPERATOR, Sleeper, chaosd, exporter, free_ports, until
from faultline_cli import faultline
from local.processes import Process, port_is_free
from test_web_config import bcrypt, login
from watched import Watched

TITLE = "Zürich 💥 \x1b[31mred\n# heading"
MISTAKES = {
    "a: 1\n---\nb: 2\n---\n": "line 2: the file has more than one document",
    "a: 1\nb: 2\na: 3\n": "line 3: a is given twice, first in line 1",
    'a: 1\nb: "x\nc: 3\n': "a quoted scalar that begins in line 2",
    "[" * 1_000_000: "the limit on depth",
    "#" * 2_000_000: "the limit on a file's size, 1 MiB",
}


@pytest.fixture
def stand(tmp_path):
    with Watched(tmp_path) as running:
        # chaosd learns the nodes' ids and localities from the exporter.
        until(
            lambda: all(one["node_id"] for one in running.api.get("targets").json["targets"]),
            30,
            "chaosd knows every node",
        )
        yield running


def save_on_windows(path, text):
    path.write_bytes(text.replace("\n", " \r\n").encode("utf-8-sig"))
    return path


@pytest.mark.parametrize(
    "argv",
    [
        ["faultline-exporter", "--web.config.file={}", "--cockroach.sql={nobody}", "{listen}"],
        ["faultline-exporter", "--targets.file={}", "{listen}"],
        ["faultline-chaosd", "--runtime=process", "--process.file={}", "{state}", "{listen}"],
        [
            "faultline-chaosd",
            "--runtime=kubernetes",
            "--kubernetes.config={}",
            "{state}",
            "{listen}",
        ],
        ["faultline", "run", "{}", "--exporter=http://{nobody}", "--chaosd=http://{nobody}"],
        ["faultline", "status", "--exporter=http://{nobody}"],
    ],
    ids=["web", "targets", "process", "kubeconfig", "scenario", "settings"],
)
def test_what_would_be_read_in_part_is_refused_with_file_line_and_cause(tmp_path, argv):
    file = tmp_path / ("faultline.yaml" if "status" in argv else "file.yaml")
    own, nobody = free_ports(2)
    words = {
        "listen": f"--web.listen-address={HOST}:{own}",
        "nobody": f"{HOST}:{nobody}",
        "state": f"--state-dir={tmp_path}",
    }
    for text, cause in MISTAKES.items():
        file.write_text(text)
        done = subprocess.run(
            [BIN / argv[0], *(word.format(file, **words) for word in argv[1:])],
            env={"XDG_CONFIG_HOME": str(tmp_path)},
            capture_output=True,
            text=True,
            timeout=30,
            check=False,
        )
        assert done.returncode in (1, 2) and f"{file}: " in done.stderr and cause in done.stderr


def test_a_web_config_after_an_empty_document_asks_for_its_logins(tmp_path):
    text = f"---\n# managed by a tool\n---\nbasic_auth_users:\n  alice: {bcrypt('secret')}\n---\n"
    config = save_on_windows(tmp_path / "web.yaml", text)
    flags = [f"--cockroach.sql={HOST}:{free_ports(1)[0]}", f"--web.config.file={config}"]
    daemon = exporter(tmp_path, [], extra=flags)
    process = Process("exporter", daemon.argv, daemon.log)
    try:
        until(lambda: process.must_run() or not port_is_free(daemon.port), 30, "it listens")
        assert wire.call(daemon.url + "/metrics").status == 401
        assert wire.call(daemon.url + "/metrics", headers=login("alice", "secret")).status == 200
    finally:
        process.stop()


def test_chaosd_and_the_command_line_agree_on_a_token_that_was_saved_on_windows(tmp_path):
    daemon = chaosd(tmp_path, [Sleeper(tmp_path, 1)])
    save_on_windows(tmp_path / "chaosd.tokens", f"operator\xa0{OPERATOR}\n")
    save_on_windows(tmp_path / "processes.yaml", (tmp_path / "processes.yaml").read_text())
    save_on_windows(tmp_path / "token", OPERATOR + "\n")
    save_on_windows(tmp_path / "faultline.yaml", f"chaosd: {daemon.url}\ntoken-file: ~/token\n")
    try:
        daemon.start()
        faultline("heal", XDG_CONFIG_HOME=tmp_path, HOME=tmp_path)
        assert wire.Chaos(daemon.url).get("faults").status == 401
    finally:
        daemon.stop()


def test_a_scenario_as_python_writes_it_runs_and_its_title_stays_text(stand, tmp_path):
    fault = {
        "kind": "pause",
        "select": {"locality": "region=eu, zone=b", "node_ids": "n1,n2,n3", "mode": "all"},
        "duration_s": "1s",
    }
    scenario = tmp_path / "scenario.json"
    scenario.write_text(
        json.dumps({"title": TITLE, "method": [{"faults": [fault]}]}, ensure_ascii=False)
    )
    (tmp_path / "token").write_text(OPERATOR)
    variables = {
        "FAULTLINE_EXPORTER": stand.exporter.url,
        "FAULTLINE_CHAOSD": stand.chaosd.url,
        "FAULTLINE_TOKEN_FILE": tmp_path / "token",
    }
    ran = faultline("run", scenario, "--yes", **variables)
    recording = tmp_path / "recording.ndjson"
    faultline("record", recording, **variables)
    save_on_windows(recording, recording.read_text())
    markdown = faultline("report", recording, "--format=md")
    for text in (ran, markdown):
        assert "Zürich 💥" in text and "u001b" in text
    for text in (ran, markdown, faultline("report", recording), faultline("status", **variables)):
        assert "\x1b" not in text and "\n# heading" not in text
