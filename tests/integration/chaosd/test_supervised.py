"""Local processes that something else keeps running."""

import contextlib
import pathlib
import shutil
from collections.abc import Iterator
from typing import Any

import pytest

import cluster
import wire

helpers: Any = cluster  # These have no types.
Chaos: Any = wire.Chaos


@contextlib.contextmanager
def node_run_by(folder: pathlib.Path, shell: str, script: str) -> Iterator[tuple[Any, Any]]:
    """Yields the node and chaosd's API. `script` starts the node with `sh node`."""
    node = helpers.Sleeper(folder, 1)
    (folder / "node").write_text(f"echo $$ >{node.pid_file}; exec {' '.join(node.argv)}")
    shutil.copy("/bin/sh", folder / shell)
    parent = helpers.Process(shell, [folder / shell, "-c", f"cd {folder}; {script}"], node.log)
    daemon = helpers.chaosd(folder, [node], tokens=False)
    try:
        helpers.until(lambda: node.pid, 30, "the node runs")
        yield node, Chaos(daemon.start(ready="/-/ready").url)
    finally:
        daemon.kill()
        parent.kill()
        node.close()


@pytest.mark.parametrize(
    ("shell", "script", "cause"),
    [
        ("sh", "SYSTEMD_EXEC_PID=$$ exec sh node", "it is a service of systemd"),
        ("runsv", "while :; do sh node; done", "its supervisor runsv would start it again"),
    ],
)
def test_a_supervised_node_is_refused(
    tmp_path: pathlib.Path, shell: str, script: str, cause: str
) -> None:
    with node_run_by(tmp_path, shell, script) as (node, api):
        pid = node.pid
        for kind in ("stop", "kill", "restart", "pause"):
            answer = api.post("faults", {"kind": kind, "target": node.name, "duration_s": 60})
            assert cause in answer.json["detail"] and "runtime systemd" in answer.json["detail"]
        assert (node.pid, node.state(), api.faults("all")) == (pid, "running", [])


def test_a_node_that_only_descends_from_a_service_is_not_refused(tmp_path: pathlib.Path) -> None:
    with node_run_by(tmp_path, "sh", "export SYSTEMD_EXEC_PID=$$; sh node; :") as (node, api):
        helpers.await_fault(api.fault, api.inject("kill", node.name, 600)["id"], "active", 30)
        assert node.state() == "exited"


@pytest.mark.parametrize("delay_s", [0, 1])
def test_a_node_that_comes_back_by_itself_ends_its_fault_with_that_cause(
    tmp_path: pathlib.Path, delay_s: int
) -> None:
    with node_run_by(tmp_path, "sh", f"while :; do sh node; sleep {delay_s}; done") as (node, api):
        fault = api.inject("kill", node.name, 600)["id"]
        helpers.until(lambda: not api.faults(), 60, "the fault ends")
        assert f"something else started {node.name} again" in api.fault(fault)["reason"]
