"""Runs `faultline demo` or `faultline up` on free ports, with its own temporary folder, so that the
commands of other tests do not find it."""

import json
import pathlib
import signal
import subprocess

import wire
from cluster import BIN, HOST, free_ports, ports_in_a_row, until
from local.processes import Process, command_line, start_ticks


def port_flags(nodes=None):
    """Returns free ports by flag name. With `nodes`, it adds the ports of a demo's nodes."""
    ports = dict(zip(("port", "exporter-port", "chaosd-port"), free_ports(3), strict=True))
    if nodes:
        ports |= {"sql-port": ports_in_a_row(nodes)[0], "http-port": ports_in_a_row(nodes)[0]}
    return ports


class Launched:
    def __init__(self, folder, command, *flags, nodes=5, page=None, program=None, **variables):
        """Prepares the command. `program` replaces `faultline COMMAND`. The environment has only
        PATH, TMPDIR and `variables`."""
        self.folder = pathlib.Path(folder)
        self.temporary = self.folder / "tmp"
        self.temporary.mkdir(parents=True, exist_ok=True)
        if page is None:
            page = self.folder / "the page"
            page.mkdir(exist_ok=True)
            (page / "index.html").write_text("<!doctype html><title>Faultline</title>")
        self.ports = port_flags(nodes if command == "demo" else None)
        self.url = f"http://{HOST}:{self.ports['port']}"
        self.variables = {"PATH": "/usr/local/bin:/usr/bin:/bin", "TMPDIR": self.temporary}
        self.variables |= variables
        self.argv = [*(program or [BIN / "faultline", command]), f"--page={page}", *flags]
        self.argv += [f"--{flag}={port}" for flag, port in self.ports.items()]
        self.argv += [f"--nodes={nodes}"] if command == "demo" else []
        self.process = None

    def with_variables(self, *argv):
        settings = [f"{name}={value}" for name, value in self.variables.items()]
        return ["env", "-i", *settings, *map(str, argv)]

    def start(self):
        log = self.folder / "output"
        log.unlink(missing_ok=True)
        self.process = Process("faultline", self.with_variables(*self.argv), log)
        return self.await_line("Faultline is up")

    def await_line(self, words, count=1):
        def is_said():
            self.process.must_run()
            return self.said().count(words) >= count

        until(is_said, 180, f"it says {words!r}", every=0.05)
        return self

    def said(self):
        return self.process.log.read_text()

    def run(self, *argv, seconds=120):
        """Runs another command in the same environment, and waits until it ends."""
        command = self.with_variables(*argv)
        return subprocess.run(command, capture_output=True, text=True, timeout=seconds, check=False)

    def state(self):
        return wire.call(self.url + "/api/v1/state").json

    def state_folder(self):
        [announcement] = self.temporary.glob(f"faultline-*-{self.ports['port']}.json")
        return pathlib.Path(json.loads(announcement.read_text())["folder"])

    def pids(self):
        """Returns the pids of the processes that the command has started, by name."""
        run = json.loads((self.state_folder() / "run.json").read_text())
        return {child["name"]: child["pid"] for child in run["processes"]}

    def family(self):
        """Returns the pid and start time of every descendant of the command's process."""
        found, parents = set(), [self.process.pid]
        while parents:
            for children in pathlib.Path(f"/proc/{parents.pop()}/task").glob("*/children"):
                try:
                    pids = [int(pid) for pid in children.read_text().split()]
                except OSError:  # That thread has ended.
                    continue
                parents += pids
                found |= {(pid, start_ticks(pid)) for pid in pids}
        return {(pid, started) for pid, started in found if started is not None}

    def stop(self, number=signal.SIGINT):
        """Sends the signal, waits until the command ends, and returns its exit code."""
        self.process.signal(number)
        assert self.process.wait(120), self.said()
        return self.process.exit_code

    def close(self):
        if self.process:
            self.process.stop(grace=60)


def still_running(family):
    return [" ".join(command_line(pid)) for pid, started in family if start_ticks(pid) == started]


def launcher(folder, command, **always):
    """Yields a function that makes a Launched, and closes each one afterwards. Fixtures use it."""
    made = []

    def make(*flags, **options):
        made.append(Launched(folder, command, *flags, **always | options))
        return made[-1]

    yield make
    for one in made:
        one.close()
