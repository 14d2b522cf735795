"""Rootless Engines, AppArmor, the options of containers, and machines that change."""

import contextlib
import os

import pytest

from bench import docker
from guest import AS_USER, ENGINE, UsersBench, cgroup_of, check_limits, delays, shell, writable_mb
from support.cluster import until

ROOTLESS = {
    "docker": (
        "systemd-run --user --collect --unit=rootless -p Delegate=yes"
        " -E PATH=/usr/sbin:/usr/bin /usr/share/docker.io/contrib/dockerd-rootless.sh",
        "unix:///run/user/1000/docker.sock",
    ),
    "podman": ("systemctl --user start podman.socket", "unix:///run/user/1000/podman/podman.sock"),
}


def test_a_disk_that_an_undo_needs_is_refused(disks):
    with contextlib.closing(UsersBench(ENGINE, disks["xfs"])) as bench:
        for name, volume in (("system", "/data"), ("journal", f"{disks['xfs']}:/data")):
            target = bench.container(name, "-v", volume)
            refusal = bench.plan("disk.stall", target).json["detail"]
            assert f"'s {name}, so" in refusal and "a disk of its own" in refusal
            assert "use iops of 4 or more" in bench.plan("disk.slow", target, iops=2).json["detail"]
            assert (
                "iops of 256 or more would avoid" in bench.plan("disk.slow", target, iops=10).text
            )


@pytest.mark.parametrize("option", ["--privileged", "--security-opt=apparmor=unconfined"])
def test_the_store_is_found_outside_the_default_profile(bench, disks, option):
    target = bench.container(option[2:6], option, "-v", f"{disks['xfs']}:/data")
    with bench.during("disk.slow", target, write_kb_s=64):
        assert "wbps=65536" in (cgroup_of(target) / "io.max").read_text()
    bench.remove(target)


def test_a_module_that_is_loaded_after_a_refusal_is_used():
    shell("modprobe -r sch_netem && echo 'install sch_netem false' >/etc/modprobe.d/test.conf")
    with contextlib.closing(UsersBench(ENGINE)) as bench:
        try:
            target = bench.container("target")
            until(
                lambda: "sch_netem" in bench.plan("net.latency", target, latency_ms=9).text,
                60,
                "it is refused",
            )
        finally:
            os.remove("/etc/modprobe.d/test.conf")
        assert bench.plan("net.latency", target, latency_ms=9).status == 200


@pytest.fixture(scope="module", params=ROOTLESS)
def rootless(request):
    start, engine = ROOTLESS[request.param]
    shell(f"{AS_USER} {start}")
    until(
        lambda: shell(f"curl -s --unix-socket {engine[7:]} engine/_ping || true"),
        120,
        "it answers",
        every=1,
    )
    with contextlib.closing(UsersBench(engine)) as bench:
        docker("import", "/opt/stand-in.tar", "stand-in:latest")
        yield bench
    os.environ["DOCKER_HOST"] = ENGINE
    shell(f"{AS_USER} systemctl --user stop rootless podman.socket podman.service || true")


def test_a_rootless_engine_has_faults_and_says_which_it_lacks(rootless, disks):
    options = "--user=1234", "--read-only", "--cap-drop=ALL", "-p=127.0.0.1:26300:26257"
    one, two = rootless.node("one", *options, "-v", f"{disks['ext4']}:/data"), rootless.node("two")
    assert "survive when it stops" not in rootless.plan("kill", one).text
    assert "Delegate=" in rootless.plan("disk.stall", one).text
    assert rootless.capabilities()["memory.pressure"]["support"] == "supported"
    caveats = rootless.plan("net.latency", one, path="sql", latency_ms=9).json["caveats"]
    assert ("rootless Podman" in str(caveats)) == ("podman" in rootless.engine)
    check_limits(rootless, two)
    check_limits(rootless, rootless.container("limited", "--cpus=0.9", "--memory=512m"))
    check_limits(rootless, rootless.container("period", "--cpu-period=50000"))
    with rootless.during("disk.fill", one, leave_mb=8):
        assert 7 <= writable_mb(disks["ext4"], 16, "nobody") <= 9
    with rootless.during("net.isolate", one):
        assert not delays(two, one, 3, 1)
    assert delays(two, one, 3, 5)
