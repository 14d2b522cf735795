"""The compose file that users run, with the images of images.py, as a project of its own."""

import asyncio
import contextlib
import json
import os
import shutil
import subprocess
import time

import pytest
import websockets

from support import wire
from support.cluster import BIN, ROOT, free_ports, until

PREFIX = "faultline-test-"
PROJECT = "faultline-test"


def compose_command():
    plugin = subprocess.run(["docker", "compose", "version"], capture_output=True).returncode == 0
    if not plugin and not shutil.which("docker-compose"):
        pytest.fail("there is a Docker Engine but neither `docker compose` nor docker-compose")
    return ["docker", "compose"] if plugin else ["docker-compose"]


def remove_project(project):
    """Removes all that belongs to the project. `compose down` gives up at the Engine's first refusal."""

    def left(kind, *flags):
        # A volume has no label if the Engine has created it for a container, as after an interrupted run.
        ours = f"name=^{project}_" if kind == "volume" else f"label=com.docker.compose.project={project}"
        return subprocess.check_output(["docker", kind, "ls", "-q", *flags, "--filter", ours], text=True).split()

    def is_gone(kind, list_flags, remove_flags):
        if names := left(kind, *list_flags):
            subprocess.run(["docker", kind, "rm", *remove_flags, *names], stdout=subprocess.DEVNULL)
        return not left(kind, *list_flags)

    until(lambda: is_gone("container", ["-a"], ["-f", "-v"]), 120, "the project's containers are gone", every=1)
    until(lambda: is_gone("volume", [], []), 120, "the project's volumes are gone", every=1)
    # One that the Engine keeps is used again by the next `up`, and holds nothing.
    is_gone("network", [], [])


def run_in_browser(script, url, *arguments, seconds=600):
    """Runs a script of tests/e2e on the web UI."""
    if not shutil.which("chromium") and not shutil.which("chromium-browser"):
        pytest.skip("chromium is not installed")
    subprocess.run([ROOT / "tools/build", "e2e"], check=True)
    command = ["node", ROOT / "tests/e2e" / script, url]
    done = subprocess.run([*command, *arguments], capture_output=True, text=True, timeout=seconds)
    assert done.returncode == 0, done.stdout + done.stderr


class Stack:
    """The compose project and its page's address."""

    def __init__(self, engine, images):
        self.port, self.secure_port = free_ports(2)
        self.command = [*compose_command(), "-p", PROJECT, "-f", str(ROOT / "compose/docker-compose.yml")]
        self.environment = {
            **os.environ,
            "COCKROACH_IMAGE": os.environ.get("COCKROACH_IMAGE", images["crdbsim"]),
            "FAULTLINE_EXPORTER_IMAGE": images["exporter"],
            "FAULTLINE_CHAOSD_IMAGE": images["chaosd"],
            "FAULTLINE_NETHOLD_IMAGE": images["nethold"],
            "FAULTLINE_PAGE_IMAGE": images["page"],
            "FAULTLINE_PORT": str(self.port),
            "FAULTLINE_SECURE_PORT": str(self.secure_port),
            "FAULTLINE_NAME_PREFIX": PREFIX,
            "DOCKER_SOCKET": engine.removeprefix("unix://"),
        }

    @property
    def url(self):
        return f"http://localhost:{self.port}"

    def compose(self, *arguments, check=True):
        done = subprocess.run([*self.command, *arguments], env=self.environment, capture_output=True, text=True)
        assert not check or done.returncode == 0, f"compose {' '.join(arguments)}\n{done.stdout}\n{done.stderr}"
        return done.stdout + done.stderr

    def up(self, *profiles, services=()):
        flags = [word for profile in profiles for word in ("--profile", profile)]
        self.compose(*flags, "up", "-d", "--no-build", *services)

    def down(self):
        remove_project(PROJECT)

    @contextlib.contextmanager
    def from_nothing(self):
        """Removes the project before and after, and prints its logs if the test fails."""
        self.down()
        try:
            yield self
        except BaseException:
            print(self.compose("--profile", "six", "ps", check=False))
            print(self.compose("--profile", "six", "logs", "--no-color", "--tail=25", check=False))
            raise
        finally:
            if log := os.environ.get("FAULTLINE_COMPOSE_LOG"):  # tools/real_server keeps it.
                with open(log, "a") as file:
                    file.write(self.compose("--profile", "six", "logs", "--no-color", check=False))
            self.down()

    def run_scenario(self, name, home, *flags):
        """Runs a shipped scenario through the page's address."""
        # A busy machine can need 3 s to inject a fault, and the run then rightly cannot tell.
        text = (ROOT / f"scenarios/{name}.yaml").read_text().replace("duration_s: 3}", "duration_s: 8}")
        (home / f"{name}.yaml").write_text(text)
        addresses = {"FAULTLINE_EXPORTER": self.url, "FAULTLINE_CHAOSD": self.url}
        return subprocess.run(
            [BIN / "faultline", "run", home / f"{name}.yaml", "--output=json", *flags],
            env={**os.environ, "HOME": str(home), **addresses},
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=1800)

    def run_in_browser(self, script, *arguments, seconds=600):
        run_in_browser(script, self.url, *arguments, seconds=seconds)

    def chaos(self, path, **options):
        return wire.call(self.url + "/api/chaos/" + path, **options)

    def first_snapshot(self, enough, seconds, sentence):
        """The first message of /ws, through Caddy, that is `enough`; later ones are not waited for."""

        async def watch():
            last = None
            with contextlib.suppress(asyncio.TimeoutError):
                async with websockets.connect(f"ws://localhost:{self.port}/ws", max_size=None) as socket:
                    deadline = time.monotonic() + seconds
                    while (left := deadline - time.monotonic()) > 0:
                        last = json.loads(await asyncio.wait_for(socket.recv(), left))
                        if enough(last):
                            return last
            raise AssertionError(f"not within {seconds} s: {sentence}; last: {json.dumps(last)[:3000]}")

        return asyncio.run(watch())

    def await_node(self, name, seconds, sentence, **wanted):
        """`name` is its host; node ids follow the order of joining."""

        def so(snapshot):
            nodes = [n for n in snapshot["nodes"] if n["address"] == f"{name}:26257"]
            return len(nodes) == 1 and all(nodes[0].get(key) == value for key, value in wanted.items())

        return self.first_snapshot(so, seconds, sentence)
