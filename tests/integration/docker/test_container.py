"""`make demo` by the container's way, in a copy of the checkout that belongs to another user."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

import pytest

import wire
from bench import docker
from linting.tree import all_files
from support.cluster import ROOT, free_ports, port_is_free, until

USER = os.geteuid() or 12345


@pytest.fixture
def checkout():
    with tempfile.TemporaryDirectory(prefix="the checkout ") as name:
        folder = pathlib.Path(name)
        for file in all_files():
            (folder / file).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / file, folder / file)
        subprocess.run(["chown", "-R", str(USER), folder], check=True)
        yield folder


@contextlib.contextmanager
def demo(log, **how):
    """Runs `make demo` until it is up, and presses Ctrl-C at the end."""
    command = ["env", "--default-signal", "make", "demo"]
    with log.open("w") as output:
        make = subprocess.Popen(command, stdout=output, stderr=output, process_group=0, **how)
    try:
        until(lambda: "All is well" in log.read_text() or make.poll(), 1800, "the demo is up", 1)
        assert make.poll() is None, log.read_text()
        yield log.read_text()
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(make.pid, signal.SIGINT)
        make.wait(120)


def test_the_demo_is_served_on_loopback_stops_and_starts_again(engine, checkout, tmp_path):
    subprocess.run([ROOT / "tools/engine/base_image", "micromamba"], check=True)
    [port] = free_ports(1)
    variables = {name: text for name, text in os.environ.items() if "FAULTLINE" not in name}
    variables |= {"FAULTLINE_CONTAINER": "docker", "FAULTLINE_DEMO_PORT": str(port)}
    how = {"cwd": checkout, "env": variables}
    # The user keeps our group, which may use the Engine's socket, but perhaps not reach its folder.
    if os.geteuid() == 0:
        socket = os.open(engine.removeprefix("unix://"), os.O_PATH)
        variables |= {"DOCKER_HOST": f"unix:///proc/self/fd/{socket}", "HOME": str(checkout)}
        how |= {"user": USER, "group": os.fstat(socket).st_gid, "pass_fds": [socket]}

    def published():
        return docker(
            "ps", "-a", "--filter", f"volume={checkout}", "--format", "{{.Ports}}"
        ).split()

    with demo(tmp_path / "first.log", **how) as said:
        assert b"<title>Faultline</title>" in wire.call(f"http://localhost:{port}/").body
        assert published() == [f"127.0.0.1:{port}->{port}/tcp"]
        assert "Try:      tools/container faultline run" in said
        command = ["tools/container", "faultline", "can-i", "stop", "n1", "n2", "n3"]
        asked = subprocess.run(command, capture_output=True, text=True, **how)
        assert asked.returncode == 1 and asked.stdout.startswith("No"), asked
        assert not (checkout / ".demo").exists(), "locks are not safe in a shared folder"
    until(lambda: not published() and port_is_free(port), 60, "the container is gone")
    assert {path.lstat().st_uid for path in checkout.rglob("*")} == {USER}

    [program] = checkout.glob("build/container/*/build/demo/bin/faultline")
    built_at = program.stat().st_mtime_ns
    with demo(tmp_path / "second.log", **how) as said:
        assert program.stat().st_mtime_ns == built_at and "install_deps" not in said
