"""What the tests in the guest share: a user's chaosd, and measurements from outside a container."""

import contextlib
import os
import pathlib
import socket
import subprocess
import tempfile
import threading
import time

import netns
from bench import engine_api
from support.cluster import BIN, await_fault, until
from test_network_faults import PORT, NetBench

ENGINE = "unix:///var/run/docker.sock"
UNITS = "faultline-exporter faultline-chaosd faultline-page"
AS_USER = "setpriv --reuid=tester --regid=tester --init-groups env HOME=/home/tester XDG_RUNTIME_DIR=/run/user/1000"


def shell(script):
    done = subprocess.run(script, shell=True, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done
    return done.stdout


class UsersBench(NetBench):
    """Its chaosd runs as a user, so it needs a helper to look into processes."""

    def __init__(self, engine, parent=None):
        os.environ["DOCKER_HOST"] = engine
        shell("faultline helper-image")
        helper = "faultline-nethold:" + shell("faultline --version").split()[-1]
        super().__init__(pathlib.Path(tempfile.mkdtemp(dir=parent)), engine, helper)
        self.program = self.directory / "as-user"
        self.program.write_text(
            f'#!/bin/sh\nchown -R tester {self.directory}\nexec {AS_USER} {BIN}/faultline-chaosd "$@"\n'
        )
        self.program.chmod(0o755)
        self.start_chaosd()

    def container(self, name, *extra, **more):
        made = super().container(name, *extra, **more)
        if more.get("opted_in", True):
            until(
                lambda: self.targets().get(made, {}).get("state") == "running", 60, "it is listed"
            )
        return made

    def call(self, path, **options):
        return super().call(path, timeout=60, **options)

    def plan(self, kind, target, **more):
        return self.call(
            "/plans",
            method="POST",
            json_body={"kind": kind, "target": target, "duration_s": 60, **more},
        )

    def await_fault(self, fault_id, state, seconds=90):
        ends = "failed", "reverted"
        return await_fault(self.fault, fault_id, state, seconds, fail_on=ends, every=0.3)

    @contextlib.contextmanager
    def during(self, kind, target, duration_s=300, **more):
        fault = self.inject(kind, target, duration_s, **more)
        try:
            yield self.await_fault(fault, "active")
        finally:
            self.call("/heal", method="POST")
            self.await_fault(fault, "reverted")

    def remove(self, name):
        engine_api().remove_container(name, force=True, v=True)


def delays(origin, destination, count, seconds):
    """Sends numbered datagrams, and returns the delay of each that arrives, by its number."""
    seen, address = {}, (netns.address_of(destination), PORT)
    with (
        netns.socket_in(origin, socket.SOCK_DGRAM) as mouth,
        netns.socket_in(destination, socket.SOCK_DGRAM) as ear,
    ):
        ear.bind(address)
        ear.settimeout(seconds)
        for number in range(count):
            with contextlib.suppress(PermissionError):  # The sender's own rules drop it.
                mouth.sendto(f"{number} {time.monotonic()}".encode(), address)
        with contextlib.suppress(TimeoutError):
            while len(seen) < count:
                number, sent = ear.recv(99).split()
                seen[int(number)] = time.monotonic() - float(sent)
    return seen


def rate_kbit(origin, destination, seconds):
    """Returns what one TCP connection carries, after as long a time to get going."""

    def send():
        with contextlib.suppress(OSError), sender:
            while True:
                sender.sendall(bytes(65536))

    def receive():
        began, size = time.monotonic(), 0
        while time.monotonic() < began + seconds:
            size += len(receiver.recv(1 << 20))
        return size * 8 / 1000 / (time.monotonic() - began)

    with netns.socket_in(destination) as listener:
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        listener.bind(("", PORT))
        listener.listen()
        sender = netns.connect(origin, netns.address_of(destination), PORT, 60)
        # CUBIC would take rising delays for congestion, and leave its slow start at once.
        sender.setsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, b"reno")
        # The helper connects too, to prove its rules.
        receiver = next(
            one for one, peer in iter(listener.accept, None) if peer == sender.getsockname()
        )
    with receiver:
        threading.Thread(target=send).start()
        receive()
        return receive()


def cgroup_of(name):
    line = pathlib.Path(f"/proc/{netns.pid_of(name)}/cgroup").read_text().strip()
    return pathlib.Path("/sys/fs/cgroup" + line.removeprefix("0::"))


def start_beside(name, command):
    """Starts a command of the guest in the container's cgroup, without the Engine."""
    return subprocess.Popen(
        f"echo $$ >'{cgroup_of(name)}/cgroup.procs'; exec {command}", shell=True
    )


def cpu_share(name):
    """Returns the share of the processor that the container gets while a process there is busy."""

    def seconds_used():
        return int((cgroup / "cpu.stat").read_text().split()[1]) / 1e6

    cgroup = cgroup_of(name)
    with start_beside(name, "perl -e '1 while 1'") as busy:
        time.sleep(0.5)
        began, before = time.monotonic(), seconds_used()
        time.sleep(2)
        share = (seconds_used() - before) / (time.monotonic() - began)
        busy.kill()
    return share


def writable_mb(folder, most, user="root"):
    """Returns how much a user can write and sync there, up to `most`."""
    file = pathlib.Path(folder, "written")
    subprocess.run(
        f"dd if=/dev/zero of={file} bs=1M count={most} conv=fsync status=none".split(),
        user=user,
        check=False,
    )
    size = file.stat().st_size
    file.unlink()
    return size / 2**20


def check_limits(bench, target):
    """Checks that the limits of CPU and memory hold a process back, and no longer afterwards."""
    with bench.during("cpu.throttle", target, percent=20):
        assert 0.15 <= cpu_share(target) <= 0.23
    assert cpu_share(target) > 0.3
    hungry = "dd if=/dev/zero of=/dev/null bs=64M count=1 status=none"
    with bench.during("memory.pressure", target, headroom_mb=16):
        assert start_beside(target, hungry).wait() == -9
    assert start_beside(target, hungry).wait() == 0
