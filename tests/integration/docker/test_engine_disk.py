"""`disk.slow` on Docker's default volumes, which are on the Engine's own disk.

The Engine is a second one with its data on a small disk in a file. So nothing here can hold up the
machine's disk, or the Engine of the other tests."""

import contextlib
import os
import pathlib
import shutil
import subprocess
import tempfile

import pytest

import netns
from bench import docker
from other_engine import OtherEngine
from support.cluster import until
from test_disk_faults import SmallDisk
from test_disk_throttle import DIRECT, KB, rate_kb_s
from test_network_faults import NetBench, helper  # noqa: F401  the fixture

# At 64 kB/s this takes over 8 minutes, and the Engine waits for it before it starts a container.
LARGE_SYNC = ("dd", "if=/dev/zero", "of=/data/large", "bs=1M", "count=32", "conv=fsync")


@pytest.fixture(scope="module")
def small_engine(engine, helper):  # noqa: F811
    if os.geteuid() != 0:
        pytest.skip("a disk of its own needs root")
    with contextlib.ExitStack() as undo:
        folder = pathlib.Path(tempfile.mkdtemp(prefix="fl-"))  # Short, for its sockets.
        undo.callback(shutil.rmtree, folder)
        disk = SmallDisk(folder, size_mb=1024).mount()
        undo.callback(disk.close)
        other = OtherEngine(disk.path, engine)
        undo.callback(other.remove)
        docker("save", "-o", folder / "helper.tar", helper)
        other.docker("load", "-i", folder / "helper.tar")
        yield other


@pytest.fixture
def bench(tmp_path, small_engine, helper, monkeypatch):  # noqa: F811
    monkeypatch.setenv("DOCKER_HOST", small_engine.socket)
    with contextlib.closing(NetBench(tmp_path, small_engine.socket, helper)) as bench:
        yield bench


@pytest.fixture
def target(bench):
    target = bench.container("target", "-v", "/data")
    bench.container("neighbour", "-v", "/data")
    bench.start_chaosd()
    bench.await_targets(target)
    until(bench.probed, 30, "the helper was probed")
    if (said := bench.capabilities()["disk.slow"])["support"] == "unsupported":
        pytest.skip(said["reason"])
    return target


def post(bench, path, target, **fields):
    body = {"kind": "disk.slow", "target": target, "duration_s": 600, **fields}
    return bench.call(path, method="POST", json_body=body)


def harm_of(bench, target, **limits):
    plan = post(bench, "/plans", target, **limits)
    assert plan.status == 200, plan
    harms = ("machine", "other_containers")
    return " ".join(risk["sentence"] for risk in plan.json["risks"] if risk["kind"] in harms)


def test_the_limits_decide_between_allowed_consent_and_refused(bench, target):
    assert harm_of(bench, target, read_kb_s=8) == ""
    assert harm_of(bench, target, write_kb_s=4096, iops=256) == ""
    assert "write_kb_s of 4096 or more would avoid" in harm_of(bench, target, write_kb_s=256)
    for fields in ({"write_kb_s": 8}, {"kind": "disk.stall"}):
        refused = post(bench, "/faults", target, **fields)
        assert refused.status == 501 and "write_kb_s of 64 or more" in refused.json["detail"]
    assert bench.call("/faults").json["faults"] == []


@pytest.mark.parametrize("how", ["heal", "kill the holder", "kill the standby"])
def test_the_undo_does_not_wait_for_the_nodes_writes(bench, target, how):
    before = netns.fingerprint(target)
    fault = bench.inject("disk.slow", target, duration_s=600, write_kb_s=64)
    bench.await_fault(fault, "active")
    assert rate_kb_s(target, DIRECT, 2, 4 * KB) <= 1.3 * 64
    with subprocess.Popen(["docker", "exec", target, *LARGE_SYNC]) as writer:
        try:
            with pytest.raises(subprocess.TimeoutExpired):
                writer.wait(2)
            if how != "heal":
                docker("kill", f"faultline-nethold-{fault}" + "-standby" * ("standby" in how))
                until(lambda: netns.fingerprint(target) == before, 60, "the limits are lifted")
        finally:
            assert bench.call("/heal", method="POST").status == 202
        assert writer.wait(60) == 0
    bench.await_fault(fault, "reverted", seconds=60)
    assert netns.fingerprint(target) == before
    until(lambda: not bench.helpers(), 60, "no helper is left")
