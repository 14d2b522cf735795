"""An exporter whose observer makes no progress says so everywhere."""

import contextlib
import ctypes
import os
import pathlib
import platform

import pytest

import picture
import wire
from cluster import until
from faultline_cli import faultline
from recorded_cluster import HEALTHY, RecordedCluster
from user import exporter_of

PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT, WAIT_ALL = 17, 0x4206, 0x4207, 0x40000000
POLL_CALLS = {"x86_64": ("7", "271"), "aarch64": ("73",)}[platform.machine()]


def ptrace(request, thread):
    return ctypes.CDLL(None).ptrace(request, thread, None, None) == 0


def stop_while_idle(task):
    """Stops one thread, and lets it run again unless it waits in poll(), where it holds no lock."""
    thread = int(task.name)
    if not ptrace(PTRACE_SEIZE, thread):
        pytest.skip("this kernel does not allow ptrace")
    ptrace(PTRACE_INTERRUPT, thread)
    os.waitpid(thread, WAIT_ALL)
    is_idle = (task / "syscall").read_text().split()[0] in POLL_CALLS
    return is_idle or not ptrace(PTRACE_DETACH, thread)


@contextlib.contextmanager
def frozen(pid):
    """Stops the observers, which are the threads without a name of their own that use poll()."""
    process, stopped = pathlib.Path(f"/proc/{pid}"), set()
    name = (process / "comm").read_text()

    def stop_more():
        for task in set((process / "task").iterdir()) - stopped:
            with contextlib.suppress(FileNotFoundError):
                polls = (task / "syscall").read_text().split()[0] in POLL_CALLS
                if polls and (task / "comm").read_text() == name and stop_while_idle(task):
                    stopped.add(task)
        return True

    try:
        yield stop_more
    finally:
        for task in stopped:
            ptrace(PTRACE_DETACH, int(task.name))


def test_frozen_is_not_healthy_and_shows_no_old_value(tmp_path):
    with RecordedCluster(HEALTHY) as cluster:
        targets = tmp_path / "targets.yaml"
        targets.write_text(f'targets: {{other: {{cockroach.sql: ["{cluster.address(1)}"]}}}}')
        with exporter_of(cluster.address(1), tmp_path, f"--targets.file={targets}") as exporter:
            picture.state_when(
                exporter, lambda s: s["verdict"]["can_lose_nodes"], 60, "all is read"
            )

            def status_of(path):
                return wire.call(exporter.url + path).status

            states = ("/api/v1/state", "/api/v1/state?target=other")
            with frozen(exporter.process.pid) as stop_more:
                until(lambda: stop_more() and {*map(status_of, states)} == {503}, 120, "frozen")
                assert status_of("/-/healthy") == 503
                for path in ("/metrics", "/probe?target=other"):
                    metrics = wire.Metrics(wire.call(exporter.url + path).text)
                    assert metrics.value("faultline_up") == 0
                    assert metrics.series("faultline_snapshot_timestamp_seconds")
                    assert not metrics.series("faultline_verdict")
                    assert not metrics.series("faultline_node_liveness")
                assert "its data is old" in wire.call(exporter.url + "/").text
                assert "data is old" in faultline("status", code=3, FAULTLINE_EXPORTER=exporter.url)
                faultline("can-i", "stop", "n3", code=3, FAULTLINE_EXPORTER=exporter.url)
                frames = wire.listen(
                    exporter,
                    lambda got: "snapshot" in [frame["type"] for frame in got[:-1]],
                    30,
                    "faultline.v1",
                )
                assert frames[-1]["at_ms"] - frames[-2]["snapshot"]["timestamp"] >= 20_000
            until(lambda: status_of("/-/healthy") == 200, 60, "it is healthy again")
            assert wire.metrics(exporter).series("faultline_verdict")
