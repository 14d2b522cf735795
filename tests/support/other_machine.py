"""Simulates another machine with a root folder that has its own network, processes and /tmp."""

import contextlib
import os
import pathlib
import shutil
import subprocess
import urllib.request

import pytest

from cluster import ROOT, until
from local.processes import Process
from network import set_namespace, this_namespace

USER = 4321  # No passwd file has this user id.
# Process 1 exits when its stdin closes, which kills all others. The host does not see its mounts.
BOOT = """
ip link set lo up
mount -t proc proc "$0/proc"
for device in null urandom; do mount --bind /dev/$device "$0/dev/$device"; done
mount -t tmpfs tmp "$0/tmp"
echo booted
read -r || true
"""

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="another root folder needs root")


def tool(name, *arguments):
    done = subprocess.run([ROOT / "tools" / name, *arguments], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.strip()


class OtherMachine:
    """Runs commands in a root folder, as an ordinary user with only the given variables."""

    def __init__(self, root, logs, variables=()):
        self.root, self.logs, self._variables = pathlib.Path(root), logs, variables

    def __enter__(self):
        for folder in ("proc", "dev", "tmp"):
            (self.root / folder).mkdir(exist_ok=True)
        for device in ("null", "urandom"):
            if not (self.root / "dev" / device).exists():
                (self.root / "dev" / device).touch()
        own = ["--mount", "--net", "--pid", "--fork", "--kill-child"]
        self._init = subprocess.Popen(
            ["unshare", *own, "bash", "-ec", BOOT, self.root],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        assert self._init.stdout.readline() == b"booted\n"
        self._proc = pathlib.Path(f"/proc/{self._init.pid}")
        return self

    def __exit__(self, *_):
        self._init.communicate()

    def _argv(self, command):
        inside = {"mount": "mnt", "net": "net", "pid": "pid_for_children"}
        return [
            "nsenter",
            *(f"--{flag}={self._proc}/ns/{name}" for flag, name in inside.items()),
            *("env", "-i", *self._variables),
            *(shutil.which("chroot"), f"--userspec=+{USER}:+{USER}", "--groups=", self.root),
            *command,
        ]

    def run(self, *command):
        return subprocess.run(self._argv(command), capture_output=True, text=True, timeout=600)

    def start(self, name, *command):
        return Process(name, self._argv(command), self.logs / f"{name}.log")

    def read(self, path):
        return pathlib.Path(f"{self._proc}/root{self.root}{path}").read_text()

    @contextlib.contextmanager
    def _network(self):
        with this_namespace() as home, open(self._proc / "ns/net") as there:
            set_namespace(there)
            try:
                yield
            finally:
                set_namespace(home)

    def get(self, port, path):
        """Returns the body of a GET to a port of this machine, or "" if the request fails."""
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with self._network(), contextlib.suppress(OSError):
            return direct.open(f"http://127.0.0.1:{port}{path}", timeout=30).read().decode()
        return ""


def open_the_demo(machine, faultline):
    demo = machine.start("demo", faultline, "demo")

    def is_up():
        demo.must_run()
        return "Faultline is up" in demo.log.read_text()

    until(is_up, 120, "the demo is up")
    page = until(lambda: machine.get(8088, "/"), 30, "the page is served")
    script = page.split('src="./assets/')[1].split('"')[0]
    assert machine.get(8088, f"/assets/{script}")
    assert "**Meaning.**" in machine.get(8088, "/runbooks/FaultlineNodeDown.md")


def try_the_demo(machine, faultline):
    """Starts the demo and runs a scenario, as a new user would. Returns the finished command."""
    open_the_demo(machine, faultline)
    done = machine.run(
        faultline, "run", "lose-one-node", "--report", "/tmp/r.html", "--steady-timeout=3m"
    )
    said = done.stdout + done.stderr
    assert '"reverted"' in machine.get(8088, "/api/chaos/v1/faults?state=all"), said
    report = machine.read("/tmp/r.html")
    assert "Lose one node" in report and "<script" in report, "the report has the page in it"
    until(
        lambda: machine.get(8095, "/metrics").count('state="live"} 1') == 5,
        60,
        "the node that chaosd started again is live",
    )
    return done
