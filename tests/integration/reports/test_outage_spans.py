"""A report's span contains the outage that independent clients met, in a kill, a hang and a cut.

One exporter asks the tables, and a second one only computes. How close the ends of their spans come
depends on the machine, so that is only printed: run pytest with -s.
"""

import collections
import contextlib
import itertools
import json
import pathlib
import threading
import time
from collections.abc import Iterator
from typing import Any

import jsonschema
import psycopg2
import pytest

import cluster
import network
import truth
import wire
from cluster import ROOT, either, is_simulated, until, until_quiet
from local import parts
from watched import Watched

SCHEMA = json.loads((ROOT / "schema/report.schema.json").read_text())
FAULT_SECONDS = 22
Period = tuple[float, float]


class Client(threading.Thread):
    """Writes to one table through one node, and notes the times of the writes that succeed."""

    def __init__(self, address: str, table: str) -> None:
        super().__init__(daemon=True)
        self.url, self.table = f"postgresql://root@{address}/bank?sslmode=disable", table
        self.successes: list[Period] = []
        self.failures: list[Period] = []
        self.stopping = threading.Event()

    def run(self) -> None:
        while not self.stopping.wait(0.25):
            with contextlib.suppress(psycopg2.Error):
                self.use_one_session()

    def use_one_session(self) -> None:
        session = psycopg2.connect(self.url, connect_timeout=5, options="-c statement_timeout=1000")
        session.autocommit = True
        with contextlib.closing(session), session.cursor() as cursor:
            while not session.closed and not self.stopping.wait(0.25):
                sent = time.time()
                try:
                    cursor.execute(f"UPSERT INTO bank.{self.table} VALUES (1, 'written')")
                    self.successes.append((sent, time.time()))
                except psycopg2.Error:
                    self.failures.append((sent, time.time()))

    def has_written_since(self, moment: float) -> bool:
        return bool(self.successes) and self.successes[-1][0] > moment

    def wait_around(self, moment: float) -> Period:
        """Returns the least and the most seconds of the wait at that moment. A client sees the ends
        only between two of its writes, which are further apart on a busy machine."""
        before = max(sent for sent, done in self.successes if done <= moment)
        after = min(done for _, done in self.successes if done > moment)
        failed = [sent for sent, _ in self.failures if before < sent < after]
        return (failed[-1] - failed[0] if failed else 0), after - before


class Bank(Watched):
    """Five nodes with the demo's tables, a client on each table, and both exporters."""

    def __init__(self, folder: pathlib.Path, lab: network.Network | None = None) -> None:
        super().__init__(folder, nodes=5, network=lab, exporter_extra=["--collector.tables"])
        feed = {"address": self.chaosd.address, "token_file": folder / "exporter.token"}
        self.computing = cluster.exporter(folder, self.cluster.nodes, feed, name="computing")
        self.gateway = self.cluster.node(1)
        self.clients = [Client(self.gateway.address, table) for table in parts.BANK_TABLES]

    def open(self) -> None:
        self.await_health(self.exporter)
        truth.ask(self.gateway, "CREATE DATABASE IF NOT EXISTS bank", 30)
        for client in self.clients:
            table = f"bank.{client.table} (id INT8 PRIMARY KEY, note STRING)"
            truth.ask(self.gateway, f"CREATE TABLE IF NOT EXISTS {table}", 30)
            client.start()
        quiet = either(3, 30)
        until_quiet(lambda: truth.placement(self.gateway), quiet, 120, "the replicas are in place")
        self.computing.start(ready="/-/ready", seconds=30)

    def close(self) -> None:
        for client in self.clients:
            client.stopping.set()
        self.computing.stop()
        super().close()

    @staticmethod
    def await_health(exporter: cluster.Daemon) -> None:
        def is_well() -> bool:
            verdict = wire.state(exporter)["verdict"]
            return bool(verdict["state"] == "available" and verdict["can_lose_nodes"])

        until(is_well, 120, f"{exporter.name} calls the cluster available", every=0.5)

    def await_writes(self) -> None:
        now = time.time()
        until(lambda: all(one.has_written_since(now) for one in self.clients), 120, "all write")

    def prepare(self) -> tuple[tuple[int, int], list[Client]]:
        """Waits for calm. Returns the two nodes that share the most tables, and their clients."""

        def all_answer() -> bool:
            checks = wire.state(self.exporter)["table_checks"] or {"tables": []}
            return [one["state"] for one in checks["tables"]] == ["answers"] * len(self.clients)

        self.await_health(self.exporter)
        self.await_health(self.computing)
        until(all_answer, 120, "every table is measured", every=0.5)
        self.await_writes()
        number_of = truth.numbers_of_stores(self.cluster.nodes)
        shared = collections.defaultdict(list)
        for client in self.clients:
            [stores] = truth.replicas_of(self.gateway, f"bank.{client.table}")
            for pair in itertools.combinations(sorted({number_of[one] for one in stores} - {1}), 2):
                shared[pair] += [client] if len(stores) == 3 else []
        return max(shared.items(), key=lambda one: len(one[1]))

    def inject(self, kind: str, numbers: tuple[int, ...]) -> None:
        ids = truth.node_ids(self.cluster.nodes)
        select = {"node_ids": [ids[number] for number in numbers], "mode": "all"}
        answer = self.api.post_accepting({"kind": kind, "select": select, "duration_s": 280})
        assert answer.status == 202, answer

    def hold(self) -> float:
        """Lets the outage last until both exporters have seen it, and returns a time within it."""
        time.sleep(FAULT_SECONDS)
        both = (self.exporter, self.computing)
        until(lambda: all(wire.state(one)["outage"]["tables"] for one in both), 60, "it is seen")
        return time.time()

    def heal_and_compare(self, name: str, clients: list[Client], moment: float) -> None:
        faults = self.api.faults()
        for fault in faults:
            self.api.delete(f"faults/{fault['id']}")
        self.await_writes()
        until(lambda: not self.api.faults(), 120, "the faults have ended")
        met = {f"bank.{one.table}": one.wait_around(moment) for one in clients}
        whole = max(one[0] for one in met.values()), max(one[1] for one in met.values())
        for exporter in (self.exporter, self.computing):
            self.await_health(exporter)
            downtime = downtime_of(exporter, faults[0]["id"])
            print(f"\n{name}: clients {whole[1]:.1f} s; {exporter.name}: {downtime['unavailable']}")
            tables = {one["name"]: one for one in downtime["tables"]}
            for table, (least, most) in met.items():
                span = tables[table]["unavailable"]
                assert span["at_least_ms"] <= 1000 * most, (table, most, downtime)
                assert span["at_most_ms"] >= 1000 * least, (table, least, downtime)
                assert tables[table]["computed"], downtime
            assert downtime["unavailable"]["at_most_ms"] >= 1000 * whole[0], downtime
            # A range with an epoch lease, as in older releases, can answer without quorum.
            if is_simulated():
                is_measured = any(one["measured"] for one in tables.values())
                assert is_measured == (exporter is self.exporter), downtime


def downtime_of(exporter: cluster.Daemon, fault: str) -> Any:
    """Returns the downtime of the fault's report, once its outage has an end."""

    def ended() -> Any:
        report = wire.call(f"{exporter.url}/api/v1/reports/{fault}").json
        return report if report["downtime"]["unavailable"]["at_most_ms"] else None

    report = until(ended, 60, "the outage has ended", every=0.5)
    jsonschema.Draft202012Validator(SCHEMA).validate(report)
    return report["downtime"]


@pytest.fixture(scope="class")
def bank(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Bank]:
    with Bank(tmp_path_factory.mktemp("bank")) as running:
        running.open()
        yield running


@pytest.mark.repeats_oracle
class TestFaultsOfChaosd:
    @pytest.mark.parametrize("kind", ["kill", "pause"] + ["net.partition"] * is_simulated())
    def test_the_span_contains_what_clients_met(self, bank: Bank, kind: str) -> None:
        pair, clients = bank.prepare()
        bank.inject(kind, pair)
        bank.heal_and_compare(kind, clients, bank.hold())


@pytest.mark.real_server
def test_the_span_contains_what_clients_met_in_a_cut_by_the_kernel(tmp_path: pathlib.Path) -> None:
    """chaosd cannot cut a real server's processes off, so the kernel does. Only a fault of chaosd
    gets a report, so chaosd pauses one of the two nodes."""
    if why := network.why_not():
        pytest.skip(why)
    with contextlib.closing(network.Network(5)) as lab, Bank(tmp_path, lab) as bank:
        bank.open()
        (paused, cut), clients = bank.prepare()
        bank.inject("pause", (paused,))
        lab.drop(cut, [number for number in range(1, 6) if number != cut])
        moment = bank.hold()
        lab.heal(cut)
        bank.heal_and_compare("cut", clients, moment)
