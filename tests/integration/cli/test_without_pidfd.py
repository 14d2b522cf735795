"""The demo where the pidfd calls are missing, as under Rosetta, or denied by a seccomp profile."""

import contextlib
import os
import pathlib
import sys

import pytest

import wire
from cluster import BIN, ROOT, await_fault, until
from launched import launcher, still_running

NEWER_CALLS = "pidfd_open,pidfd_send_signal,close_range"


@pytest.fixture
def launch(tmp_path):
    yield from launcher(tmp_path, "demo", nodes=3)


@contextlib.contextmanager
def active(demo, kind, **more):
    api = wire.Chaos(demo.url)
    order = {"kind": kind, "target": "crdb-3", "duration_s": 300, **more}
    until(lambda: api.post("plans", order).json["answer"] == "yes", 120, f"{kind} is safe")
    answer = api.post_accepting(order)
    assert answer.status == 202, answer
    fault = answer.json["id"]
    await_fault(api.fault, fault, "active", 120, fail_on=["failed"])
    yield
    api.delete(f"faults/{fault}")
    await_fault(api.fault, fault, "reverted", 120, fail_on=["failed"])


def state_of(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0]
    except OSError:
        return "X"


def sockets_of(pid):
    found = set()
    for link in pathlib.Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(OSError):
            found.add(os.readlink(link))
    return {name for name in found if name.startswith("socket:")}


@pytest.mark.parametrize(
    ("reason", "calls", "ending"),
    [
        ("ENOSYS", NEWER_CALLS, "kill"),
        ("EPERM", NEWER_CALLS, "stop"),
        ("EPERM", "pidfd_send_signal", "kill"),
    ],
)
def test_faults_begin_and_end_and_nothing_is_left(launch, reason, calls, ending):
    denied = [sys.executable, ROOT / "tests/support/deny_calls.py", reason, calls]
    demo = launch(program=[*denied, BIN / "faultline", "demo"]).start()
    demo.await_line("All is well: any")  # Plans change while a new cluster places its replicas.
    pids = demo.pids()
    with active(demo, "net.isolate"):  # Active means that the node has held a message back.
        pass
    with active(demo, "pause"):
        assert state_of(pids["crdb-3"]) == "T"
    assert state_of(pids["crdb-3"]) in "RSD"
    with active(demo, ending):
        assert state_of(pids["crdb-3"]) in "ZX"
    [pid_file] = demo.state_folder().rglob("crdb-3.pid")
    again = int(until(pid_file.read_text, 60, "the node has written its pid"))
    assert state_of(again) in "RSD"
    assert not sockets_of(again) & sockets_of(pids["chaosd"])

    family = demo.family()
    assert demo.stop() == 0
    assert still_running(family) == []
