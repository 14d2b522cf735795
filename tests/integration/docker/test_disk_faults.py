"""A full disk against a real Engine: a small disk of its own is mounted where a target's store is."""

import os
import subprocess

import pytest

from bench import BESIDE, NODE, docker, look
from support.cluster import BIN, until
from test_network_faults import NetBench, helper  # noqa: F401  the fixture

MB = 1024 * 1024
SIZE_MB = 96


class SmallDisk:
    """A file system of its own in a file."""

    def __init__(self, folder, name="disk", size_mb=SIZE_MB):
        self.image, self.path = folder / f"{name}.img", folder / name
        self.path.mkdir()
        with open(self.image, "wb") as image:
            image.truncate(size_mb * MB)

    def mount(self):
        for command in (["mkfs.ext4", "-q", str(self.image)], ["mount", "-o", "loop", str(self.image), str(self.path)]):
            done = subprocess.run(command, capture_output=True, text=True)
            if done.returncode != 0:
                pytest.skip(f"no disk of its own can be made here: {done.stderr.strip()}")
        return self

    def free_mb(self):
        room = os.statvfs(self.path)
        return room.f_bfree * room.f_frsize // MB

    def write(self, size_mb):
        """As a database would; an OSError when there is no room."""
        with open(self.path / "data", "wb") as file:
            for _ in range(size_mb * 16):  # The kernel takes a large write in steps of up to 2 MB.
                file.write(b"x" * (MB // 16))
            file.flush()
            os.fsync(file.fileno())

    def close(self):
        subprocess.run(["umount", "-l", str(self.path)], capture_output=True)


@pytest.fixture
def small_disk(tmp_path):
    if os.geteuid() != 0:
        pytest.skip("a disk of its own needs root")
    disk = SmallDisk(tmp_path)
    try:
        yield disk.mount()
    finally:
        disk.close()


@pytest.fixture
def bench(tmp_path, engine, helper):  # noqa: F811
    bench = NetBench(tmp_path, engine, helper)
    yield bench
    bench.close()


def begin(bench, disk, *command):
    target = bench.container("target", "-v", f"{disk.path}:/data", command=command)
    bench.start_chaosd()
    bench.await_targets(target)
    until(lambda: bench.capabilities().get("disk.fill", {}).get("support") == "supported", 20, "the helper was probed")
    return target


def test_a_disk_is_filled_up_to_what_is_to_be_left_and_is_free_again(bench, small_disk):
    target = begin(bench, small_disk)
    before = small_disk.free_mb()
    fault = bench.inject("disk.fill", target, leave_mb=8, duration_s=60)
    bench.await_fault(fault, "active")
    assert os.listdir(small_disk.path) == ["lost+found"], "the file has no name"
    with pytest.raises(OSError):
        small_disk.write(16)
    assert 7 * MB <= os.path.getsize(small_disk.path / "data") <= 9 * MB
    os.remove(small_disk.path / "data")
    assert bench.call("/heal", method="POST").status == 202
    bench.await_fault(fault, "reverted")
    assert small_disk.free_mb() == before
    assert look(target)["Status"] == "running"
    assert not bench.holders()


@pytest.mark.parametrize("who", ["helper", "chaosd"])
def test_the_room_is_back_whoever_dies(bench, small_disk, who):
    target = begin(bench, small_disk)
    before = small_disk.free_mb()
    fault = bench.inject("disk.fill", target, leave_mb=8, duration_s=20 if who == "chaosd" else 120)
    bench.await_fault(fault, "active")
    if who == "helper":
        docker("kill", bench.holder())
    else:
        bench.chaosd.kill()
    until(lambda: small_disk.free_mb() == before, 28, "the room is back")
    if who == "chaosd":
        bench.start_chaosd()
    bench.await_fault(fault, "reverted", seconds=30)
    until(lambda: not bench.helpers(), 20, "no helper is left")


def test_a_node_that_gave_up_on_its_full_disk_is_started_again(bench, small_disk):
    # Writes like a log, and ends with CockroachDB's own code for a full disk.
    target = begin(bench, small_disk, "sh", "-c",
                   BESIDE + "while head -c 1048576 /dev/zero >> /data/log; do sleep 1; done 2>/dev/null; exit 10")
    fault = bench.inject("disk.fill", target, leave_mb=0, duration_s=60)
    bench.await_fault(fault, "active")
    bench.await_container(target, "exited")
    assert look(target)["ExitCode"] == 10
    assert bench.call("/heal", method="POST").status == 202
    bench.await_fault(fault, "reverted")
    bench.await_container(target, "running")


def test_the_engines_own_disk_is_spared(bench):
    # A named volume is on the Engine's own disk; a store without a volume is too.
    volume = bench.container("volume", "-v", f"nf-volume-{bench.label[-8:]}:/data")
    without = bench.container("without")
    bench.start_chaosd()
    bench.await_targets(volume, without)
    for target, why in ((volume, "own disk"), (without, "give it a volume")):
        for route in ("/plans", "/faults"):
            refused = bench.call(route, method="POST", json_body={"kind": "disk.fill", "target": target, "duration_s": 60, "leave_mb": 100})
            assert refused.status == 501 and why in refused.text, refused
    until(lambda: not bench.helpers(), 20, "no helper is left")
    docker("rm", "-f", volume)
    docker("volume", "rm", f"nf-volume-{bench.label[-8:]}")


def cli(bench, tmp_path, *arguments):
    return subprocess.run([BIN / "faultline", *arguments], env={"HOME": str(tmp_path), "FAULTLINE_CHAOSD": bench.chaosd.url},
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)


def test_a_store_in_memory_is_refused_in_the_plan(bench):
    volume = f"nf-memory-{bench.label[-8:]}"
    docker("volume", "create", "-o", "type=tmpfs", "-o", "device=tmpfs", "-o", "o=size=256m", volume)
    targets = [bench.container("volume", "-v", f"{volume}:/data"), bench.container("tmpfs", "--tmpfs=/data")]
    try:
        bench.start_chaosd()
        bench.await_targets(*targets)
        for target in targets:
            refused = bench.call("/plans", method="POST", json_body={"kind": "disk.fill", "target": target, "duration_s": 60, "leave_mb": 8})
            assert refused.status == 409 and "is in memory (tmpfs)" in refused.text, refused
    finally:
        docker("rm", "-f", *targets)
        docker("volume", "rm", volume)


def test_each_plan_sees_the_nodes_that_run_in_the_container_now(bench):
    target = bench.container("changing", "--tmpfs=/memory", command=("sleep", "86400"))

    def start_node(store):
        docker("exec", "-d", target, "sh", "-c", f'echo $$ > {store}.pid; exec "$@"{store}', "sh", *NODE[:-1], "--store=")
        until(lambda: f"--store={store}" in docker("top", target), 20, "the node runs")

    def plan():
        return bench.call("/plans", method="POST", json_body={"kind": "kill", "target": target, "duration_s": 60})

    start_node("/data")
    bench.start_chaosd()
    bench.await_targets(target)
    for _ in range(2):
        assert plan().status == 200 and "whether the stores" not in plan().text
    start_node("/memory")
    assert "several nodes run there" in plan().text
    docker("exec", target, "sh", "-c", "kill -9 $(cat /data.pid)")
    until(lambda: "/data" not in docker("top", target), 20, "the first node has exited")
    assert plan().status == 409 and "is in memory (tmpfs)" in plan().text


def test_the_command_exits_with_1_when_a_fault_could_not_be_injected(bench, small_disk, tmp_path):
    target = begin(bench, small_disk)
    # A plan changes nothing, so only the injection finds that no file can be made.
    subprocess.run(["chattr", "+i", small_disk.path], check=True)
    done = cli(bench, tmp_path, "fault", "disk.fill", target, "--for=60s", "--set=leave_mb=8")
    assert done.returncode == 1 and "is failed: could not be injected" in done.stdout, done
