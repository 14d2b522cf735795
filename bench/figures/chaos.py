"""What chaosd adds to a fault, on a real Engine: a kill against the Engine's own call."""

import contextlib
import ctypes
import http.client
import json
import os
import pathlib
import select
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import ROOT, until

from .figure import Figure, percentile

sys.path[:0] = [str(ROOT / "tests"), str(ROOT / "tests/integration/docker")]


class Engine(http.client.HTTPConnection):
    """The Engine's own API, without a client program in between."""

    def __init__(self, host):
        super().__init__("localhost")
        self.path = host.removeprefix("unix://")
        self.request("GET", "/_ping")
        answer = self.getresponse()
        answer.read()
        self.prefix = f"/v{answer.headers['Api-Version']}"

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.connect(self.path)

    def ask(self, method, path):
        self.request(method, self.prefix + path)
        answer = self.getresponse()
        body = answer.read()
        assert answer.status < 300, body
        return json.loads(body) if body else None


@contextlib.contextmanager
def engine():
    folder = ROOT / "build/docker"
    host = subprocess.run([ROOT / "tools/engine/dockerd", "start", folder], check=True, capture_output=True, text=True).stdout.split()[-1]
    before, os.environ["DOCKER_HOST"] = os.environ.get("DOCKER_HOST"), host
    try:
        subprocess.run([ROOT / "tools/engine/base_image"], check=True, stdout=subprocess.DEVNULL)
        yield host
    finally:
        if before is None:
            del os.environ["DOCKER_HOST"]
        else:
            os.environ["DOCKER_HOST"] = before
        if host != before:
            subprocess.run([ROOT / "tools/engine/dockerd", "stop", folder], check=True)


@contextlib.contextmanager
def stand(build, host):
    from test_network_faults import NetBench
    tag = subprocess.check_output([build / "bin/faultline", "helper-image"], text=True).strip()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        bench = NetBench(pathlib.Path(directory), host, tag)
        try:
            yield bench
        finally:
            bench.close()


def until_gone(engine, name, kill):
    """Seconds from the call to the end of the container's process; `kill` returns what is to be done after."""
    # Not every build of Python has os.pidfd_open.
    process = ctypes.CDLL(None).pidfd_open(engine.ask("GET", f"/containers/{name}/json")["State"]["Pid"], 0)
    try:
        with ThreadPoolExecutor(1) as aside:  # The Engine answers only long after the process is gone.
            began = time.perf_counter()
            after = aside.submit(kill)
            assert select.select([process], [], [], 10)[0], f"{name} still runs"
            took = time.perf_counter() - began
    finally:
        os.close(process)
    if after.result():
        after.result()()
    until(lambda: not engine.ask("GET", f"/containers/{name}/json")["State"]["Running"], 10, f"the Engine reports that {name} has exited")
    return took


def kills(bench, engine, name, rounds):
    def by_chaosd():
        fault = bench.inject("kill", name, 60)

        def heal():
            bench.await_fault(fault, "active")
            bench.call(f"/faults/{fault}", method="DELETE")
            bench.await_fault(fault, "reverted")
            engine.ask("POST", f"/containers/{name}/stop?t=0")
        return heal

    def by_the_engine():
        engine.ask("POST", f"/containers/{name}/kill")

    ours, theirs = [], []
    for _ in range(rounds):  # In turn, so that both have the same machine.
        for kill, times in ((by_the_engine, theirs), (by_chaosd, ours)):
            until(lambda: bench.targets()[name]["state"] != "running", 10, f"chaosd sees that {name} has exited")
            engine.ask("POST", f"/containers/{name}/start")
            until(lambda: bench.targets()[name]["state"] == "running", 10, f"chaosd sees that {name} runs")
            times.append(until_gone(engine, name, kill))
    return ours, theirs


def measure(build, quick=False):
    rounds = 3 if quick else 20
    with engine() as host, stand(build, host) as bench:
        name = bench.node("one")
        bench.start_chaosd()
        bench.await_targets(name)
        # chaosd tries its helper at the start, which would slow the first kills.
        until(lambda: bench.capabilities().get("net.partition", {}).get("support") == "supported", 30, "partitions can be made")
        own = Engine(host)
        own.ask("POST", f"/containers/{name}/stop?t=0")
        ours, theirs = kills(bench, own, name, rounds)
    kill, bare = percentile(ours, 0.5), percentile(theirs, 0.5)
    yield Figure("kill by the Engine's own call → process gone: median", 1000 * bare, "ms", None, f"{rounds} times")
    yield Figure("kill asked of chaosd → process gone: median", 1000 * kill, "ms", None, f"{rounds} times, in turn")
    yield Figure("kill: chaosd's median against the Engine's", kill / bare, "×", 1.3)
