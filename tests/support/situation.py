"""A simulated cluster with its exporter, for tests of what `faultline` advises."""

import contextlib
import pathlib
import subprocess
from collections.abc import Iterator
from typing import Any

import truth
import wire
from cluster import BIN, Cluster, exporter, until
from faultline_cli import faultline

# mypy: allow-untyped-calls


class Situation:
    """Holds a cluster and its exporter. Nodes are given by their place in the list, from 1."""

    def __init__(self, directory: pathlib.Path, regions: str, **options: Any) -> None:
        localities = [f"region={region}" for region in regions.split()]
        self.cluster = Cluster(directory, len(localities), localities=localities, **options)
        self.exporter = exporter(directory, self.cluster.nodes)

    @contextlib.contextmanager
    def running(self) -> Iterator["Situation"]:
        with contextlib.closing(self.cluster), contextlib.ExitStack() as stack:
            self.cluster.start()
            self.sql("SET CLUSTER SETTING server.time_until_store_dead = '25s'")
            stack.callback(self.exporter.stop)
            self.exporter.start(ready="/-/ready", seconds=60)
            self.await_words("Yes", "can-i", "stop", self.cluster.node(1).address)
            yield self

    def sql(self, statement: str) -> None:
        truth.ask(self.cluster.node(1), statement, seconds=60)

    def node(self, number: int) -> Any:
        address = self.cluster.node(number).address
        return next(n for n in wire.state(self.exporter)["nodes"] if n["sql_address"] == address)

    def name(self, number: int) -> str:
        return f"n{self.node(number)['node_id']}"

    def decommission(self, number: int) -> None:
        self.command("decommission", number, "--wait=none")

    def command(self, verb: str, number: int, *flags: str) -> None:
        command = ["node", verb, str(self.node(number)["node_id"]), *flags]
        host = f"--host={self.cluster.node(1).address}"
        subprocess.run([BIN / "crdbsim", *command, "--insecure", host], timeout=60, check=True)

    def await_words(self, words: str, *command: str) -> str:
        """Repeats a command of `faultline` until its output has the words, and returns that."""

        def output() -> str:
            text = faultline(*command, code=None, FAULTLINE_EXPORTER=self.exporter.url)
            print(text)
            text = " ".join(text.split())
            return str(text) if words in text else ""

        return str(until(output, 120, f"{command} says {words!r}", every=2))
