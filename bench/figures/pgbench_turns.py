"""Measures the CPU time that pgbench's statements take on several ways to a server.

A rate depends on what else the machine does. So all ways stay connected, and their clients take turns
that are too short for that load to change. The CPU time is that of client, relay and server, with
the kernel's work for their packets, so a relay gains nothing by moving work to the other two."""

import contextlib
import dataclasses
import pathlib
import random
import re
import signal
import subprocess
import time
from collections.abc import Callable
from typing import Self

from postgres_container import BINARIES

CLIENTS = 8
TURN_SECONDS = 0.02


@dataclasses.dataclass
class Usage:
    statements: int = 0
    seconds: float = 0  # For which the clients were allowed to run.
    cpu_seconds: float = 0
    relay_cpu_seconds: float = 0  # The relay's part of cpu_seconds.

    def add(self, other: Self, sign: int = 1) -> None:
        for name, value in vars(other).items():
            setattr(self, name, getattr(self, name) + sign * value)


@dataclasses.dataclass
class Way:
    """Leads through a relay to a server that no other way uses."""

    host: str
    port: int
    relay_pid: int
    server_pid: int
    clients_network: Callable[[], contextlib.AbstractContextManager[object]]


def cpu_seconds_of(*pids: int | str) -> float:
    threads = (one for pid in pids for one in pathlib.Path(f"/proc/{pid}/task").iterdir())
    return sum(int((one / "schedstat").read_text().split()[0]) for one in threads) / 1e9


class Clients(contextlib.AbstractContextManager["Clients"]):
    """A pgbench that is stopped between its turns."""

    def __init__(self, way: Way, flags: list[str]) -> None:
        self.way, self.seconds = way, 0.0
        # The server has no TLS, so no client uses it.
        target = f"host={way.host} port={way.port} user=root dbname=postgres sslmode=disable"
        command = [f"{BINARIES}/pgbench", "-n", f"-c{CLIENTS}", "-T3600", *flags, target]
        with way.clients_network():
            self.process = subprocess.Popen(command, stdout=subprocess.DEVNULL)
        while len(self.statements_sent()) < CLIENTS:
            self.take_turn()

    def take_turn(self) -> None:
        assert self.process.poll() is None, "pgbench has failed"
        began = time.monotonic()
        self.process.send_signal(signal.SIGCONT)
        time.sleep(TURN_SECONDS)
        self.process.send_signal(signal.SIGSTOP)
        self.seconds += time.monotonic() - began

    def statements_sent(self) -> list[int]:
        """pgbench counts only at its end, but each of its statements is one TCP segment."""
        command = ["ss", "-Hti", "state", "established", "dst", f"{self.way.host}:{self.way.port}"]
        with self.way.clients_network():
            sockets = subprocess.check_output(command, text=True)
        return [int(count) for count in re.findall(r"data_segs_out:(\d+)", sockets)]

    def usage(self) -> Usage:
        server, sent = self.way.server_pid, self.statements_sent()
        assert len(sent) == CLIENTS, "a client has lost its connection"
        backends = pathlib.Path(f"/proc/{server}/task/{server}/children").read_text().split()
        relay = cpu_seconds_of(self.way.relay_pid)
        others = cpu_seconds_of(self.process.pid, server, *backends)
        return Usage(sum(sent), self.seconds, relay + others, relay)

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()


def take_turns(ways: list[Way], flags: list[str], turns: int) -> list[Usage]:
    """Returns what each way has used in so many turns, after a quarter as many to warm up."""
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(Clients(way, flags)) for way in ways]

        def usage_after(count: int) -> list[Usage]:
            for _ in range(count):
                for one in random.sample(clients, len(clients)):
                    one.take_turn()
            return [one.usage() for one in clients]

        before, after = usage_after(turns // 4), usage_after(turns)
    for earlier, later in zip(before, after, strict=True):
        later.add(earlier, sign=-1)
    return after
