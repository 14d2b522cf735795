"""Nodes killed, paused and brought back at random, for a minute or, with FAULTLINE_SOAK_SECONDS, for as long as you like
(`make soak`: half an hour). What the exporter says is held against what a client of the database experiences, and neither
daemon may grow. A seed (FAULTLINE_SOAK_SEED) repeats the order of events."""

import contextlib
import os
import pathlib
import random
import statistics
import time

import psycopg2
import pytest

import picture
import wire
from cluster import OPERATOR, Stand, await_fault, until

SECONDS = int(os.environ.get("FAULTLINE_SOAK_SECONDS", "60"))
SEED = int(os.environ.get("FAULTLINE_SOAK_SEED", "1"))
# The simulator may run its clock faster; a real cluster has its own.
TIME_SCALE = 4
EXPECTED = {3: "available", 2: "degraded", 1: "unavailable", 0: "unreachable"}


class Writer:
    """One statement over a new connection through one node, as an application would."""

    def __init__(self, node, seconds=3):
        host, port = node.address.rsplit(":", 1)
        self.dsn = (f"host={host} port={port} user=root dbname=defaultdb sslmode=disable connect_timeout=3 "
                    f"options='-c statement_timeout={seconds * 1000}'")

    def run(self, statement):
        with contextlib.closing(psycopg2.connect(self.dsn)) as connection:
            connection.autocommit = True
            with connection.cursor() as cursor:
                cursor.execute(statement)

    def succeeds(self):
        try:
            self.run("UPSERT INTO soak.t VALUES (1, 1)")
            return True
        except psycopg2.Error:
            return False


class Trial:
    """Three nodes, their true states, and what was done to them."""

    def __init__(self, stand):
        self.stand, self.random = stand, random.Random(SEED)
        self.state = {node.number: "up" for node in stand.cluster.nodes}
        self.faults, self.done = {}, []

    def up(self):
        return [number for number, state in self.state.items() if state == "up"]

    def act(self):
        """One thing at random: break a node that is up, or bring one back; the more are down the likelier."""
        down = [number for number, state in self.state.items() if state != "up"]
        if down and (not self.up() or self.random.random() < 0.25 + 0.25 * len(down)):
            self.bring_back(self.random.choice(down))
        else:
            self.break_(self.random.choice(self.up()), self.random.choice(["kill", "pause"]), self.random.random() < 0.5)

    def break_(self, number, kind, by_chaosd):
        self.done.append(f"{kind} {number}{' by chaosd' if by_chaosd else ''}")
        if by_chaosd:
            name = self.stand.cluster.node(number).name
            answer = wire.call(self.stand.chaosd.url + "/api/chaos/v1/faults", "POST", token=OPERATOR,
                               json_body={"kind": kind, "target": name, "duration_s": 1500})
            assert answer.status == 202, answer
            fault = self.faults[number] = answer.json["id"]
            self.fault_becomes(fault, "active")
        else:
            getattr(self.stand.cluster, kind)(number)
        self.state[number] = kind

    def bring_back(self, number):
        self.done.append(f"back {number}")
        fault = self.faults.pop(number, None)
        if fault:
            assert wire.call(f"{self.stand.chaosd.url}/api/chaos/v1/faults/{fault}", "DELETE", token=OPERATOR).status == 202
            self.fault_becomes(fault, "reverted")
        elif self.state[number] == "kill":
            self.stand.cluster.restart(number)
        else:
            self.stand.cluster.resume(number)
        self.state[number] = "up"

    def fault_becomes(self, fault, state):
        try:
            await_fault(wire.Chaos(self.stand.chaosd.url, OPERATOR).fault, fault, state, 30)
        except AssertionError as error:
            raise AssertionError(f"{error}; {self.summary()}") from None

    def agree(self):
        """The verdict becomes the true one and raises no other alarm; clients experience what it says."""
        expected = EXPECTED[len(self.up())]
        s = picture.state_when(self.stand.exporter, lambda s: s["verdict"]["state"] == expected, 60,
                               f"the verdict is {expected}; {self.summary()}")
        if expected == "available":
            s = picture.state_when(self.stand.exporter, picture.settled, 90, f"all is settled; {self.summary()}")
        picture.assert_valid(s, "Snapshot")
        for number in self.up():
            writer = Writer(self.stand.cluster.node(number))
            if expected in ("available", "degraded"):
                until(writer.succeeds, 60, f"a write through node {number} while the verdict is {expected}; {self.summary()}")
            else:
                assert not writer.succeeds(), f"a write through node {number} while the verdict is {expected}; {self.summary()}"
        now = wire.state(self.stand.exporter)
        verdict = now["verdict"]
        # Survivors may not trust each other for some seconds after a death, and on a busy machine a record may run out for
        # a moment: that is no alarm, and the exporter says what the cluster says.
        doubted = expected == "available" and verdict["state"] == "degraded" and not all(n["is_live"] for n in now["nodes"])
        assert doubted or verdict["state"] in (expected, "settling"), f"{verdict['sentence']}; {self.summary()}"

    def summary(self):
        return f"seed {SEED}: {', '.join(self.done)}; now {self.state}"


def held(daemon):
    """What a process holds of the machine: threads, descriptors (connections among them), kilobytes of memory."""
    proc = pathlib.Path(f"/proc/{daemon.process.pid}")
    status = dict(line.split(":", 1) for line in (proc / "status").read_text().splitlines())
    return {"threads": int(status["Threads"]), "descriptors": len(list((proc / "fd").iterdir())),
            "rss_kb": int(status["VmRSS"].split()[0])}


def most_held(daemon):
    """The median of some looks: a poll under way has a connection more for a moment."""
    looks = []
    for _ in range(9):
        looks.append(held(daemon))
        time.sleep(0.2)
    return {key: statistics.median(look[key] for look in looks) for key in looks[0]}


@pytest.mark.parametrize("seed", [SEED])
def test_every_verdict_agrees_with_what_clients_experience_and_nothing_leaks(tmp_path, seed):
    with Stand(tmp_path, time_scale=TIME_SCALE) as stand:
        picture.await_settled(stand, 120)
        first = Writer(stand.cluster.node(1), seconds=30)
        first.run("CREATE DATABASE IF NOT EXISTS soak")
        first.run("CREATE TABLE IF NOT EXISTS soak.t (k INT PRIMARY KEY, v INT)")
        trial = Trial(stand)
        # Once through everything, so that what is needed once is there before the first look.
        for number, kind in ((1, "kill"), (2, "pause")):
            trial.break_(number, kind, by_chaosd=number == 2)
            trial.agree()
            trial.bring_back(number)
            trial.agree()
        until(lambda: any(one["state"] != "running" for one in wire.call(stand.exporter.url + "/api/v1/reports").json["reports"]),
              120, "a report is finished")
        daemons = (stand.exporter, stand.chaosd)
        before = {daemon.name: most_held(daemon) for daemon in daemons}

        end = time.monotonic() + SECONDS
        while time.monotonic() < end:
            trial.act()
            trial.agree()
        while len(trial.up()) < 3:
            trial.bring_back(next(number for number, state in trial.state.items() if state != "up"))
        trial.agree()

        print(f"soak of {SECONDS} s, {trial.summary()}")
        for daemon in daemons:
            after = most_held(daemon)
            print(f"{daemon.name}: {before[daemon.name]} -> {after}")
            assert after["threads"] <= before[daemon.name]["threads"], trial.summary()
            assert after["descriptors"] <= before[daemon.name]["descriptors"] + 3, trial.summary()
            # The event history and malloc's arenas fill up to their limits; a leak has none.
            assert after["rss_kb"] <= before[daemon.name]["rss_kb"] + 6 * 1024, trial.summary()
