"""Shipped scenarios by name, and what is said when something cannot be done."""

import json
import re
import subprocess

from cluster import BIN, OPERATOR, ROOT
from local import parts
from watched import Watched

NOWHERE = ["--exporter=http://127.0.0.1:1", "--chaosd=http://127.0.0.1:1"]


def faultline(folder, *words):
    return subprocess.run(
        [BIN / "faultline", *words, *NOWHERE],
        cwd=folder,
        env={"HOME": str(folder)},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def test_without_daemons_the_scenarios_are_listed_and_none_is_said_to_run(tmp_path):
    listed = json.loads(faultline(tmp_path, "scenarios", "--output=json").stdout)["scenarios"]
    assert {one["name"] for one in listed} == {path.stem for path in ROOT.glob("scenarios/*.yaml")}
    assert all(one["title"] and one["can_run"] is None for one in listed)
    assert "`faultline demo`" in faultline(tmp_path, "scenarios").stdout


def test_a_name_is_a_shipped_scenario_unless_there_is_such_a_file(tmp_path):
    found = faultline(tmp_path, "run", "lose-one-node")
    assert found.returncode == 3 and "chaosd does not respond" in found.stderr, found
    unknown = faultline(tmp_path, "run", "lose-one-nod")
    assert unknown.returncode == 2 and "did you mean lose-one-node" in unknown.stderr, unknown
    (tmp_path / "lose-one-node").write_text("titel: mine\n")
    mine = faultline(tmp_path, "run", "lose-one-node")
    assert mine.returncode == 2 and "lose-one-node:1" in mine.stderr, mine


def test_no_message_names_a_file_that_only_a_clone_has():
    in_a_text = re.compile(
        r'^(?!\s*(?:#include|//)).*"[^"\n]*(?<![\w/])(?:docs|tools|compose)/.*', re.M
    )
    found = [
        f"{path}: {line.strip()}"
        for folder in ("cli", "chaosd", "exporter", "judge", "common")
        for path in (ROOT / folder).rglob("*.[ch]pp")
        for line in in_a_text.findall(path.read_text())
    ]
    assert found == []


def test_a_node_id_that_chaosd_does_not_know_yet_is_waited_for(tmp_path):
    with Watched(tmp_path) as stand:
        stand.exporter.stop()
        stand.chaosd.kill()
        stand.chaosd.start(ready="/-/ready")
        token = parts.secret_file(tmp_path / "token", OPERATOR + "\n")
        plan = [BIN / "faultline", "plan", "kill", "n3", "--for=1m", f"--token-file={token}"]
        plan += [f"--exporter={stand.exporter.url}", f"--chaosd={stand.chaosd.url}"]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        with subprocess.Popen(plan, env={"HOME": str(tmp_path)}, **pipes) as early:
            assert early.stdout.readline().startswith("Waiting: chaosd does not know the node id")
            stand.exporter.start(ready="/-/ready", seconds=30)
            said, _ = early.communicate(timeout=120)
    # On a machine that needs more than 20 s for that, it cannot tell. It is never a mistake.
    wanted = {0: "kill n3", 1: "kill n3", 3: "cannot tell which target is meant"}
    assert wanted[early.returncode] in said
