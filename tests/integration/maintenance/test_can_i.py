"""`faultline can-i stop` without an exporter, for every set of one and two nodes of a random cluster, against what becomes of the
ranges when these nodes are killed. FAULTLINE_CAN_I_SEED repeats a cluster."""

import itertools
import json
import os
import random
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import psycopg2
import pytest

import truth
from cluster import BIN, Cluster, until, until_quiet

SEED = int(os.environ.get("FAULTLINE_CAN_I_SEED", "1"))
NODES, TABLES = 5, 8
# Of the simulator's clock: leases move within three seconds, and a dead node's replicas are replaced after more than a minute.
TIME_SCALE = 4


class Bank:
    """Tables of one range each, with 1, 3 or 5 replicas."""

    def __init__(self, cluster):
        self.cluster = cluster
        chosen = random.Random(SEED)
        self.replicas = {f"defaultdb.t{number}": chosen.choice([1, 3, 3, 5]) for number in range(TABLES)}
        for table, count in self.replicas.items():
            # Takes seconds while the cluster still makes replicas.
            truth.ask(cluster.node(1), f"CREATE TABLE IF NOT EXISTS {table} (id INT8 PRIMARY KEY, note STRING)", 30)
            truth.ask(cluster.node(1), f"ALTER TABLE {table} CONFIGURE ZONE USING num_replicas = {count}", 30)
        self.range_of = {table: self.range_id(table) for table in self.replicas}
        until(self.placed, 120, "every table has its replicas")
        until_quiet(self.placement, 4, 120, "no replica moves")

    def range_id(self, table):
        [[number]] = truth.ask(self.cluster.node(1), f"SELECT range_id FROM [SHOW RANGES FROM TABLE {table}]")
        return number

    def placement(self):
        return truth.placement(self.cluster.node(1))

    def placed(self):
        voters = self.placement()
        return all(len(voters[self.range_of[table]]) == count for table, count in self.replicas.items())

    def writable(self, table, through, seconds):
        try:
            truth.ask(through, f"UPSERT INTO {table} VALUES (1, '{time.monotonic()}')", seconds)
            return True
        except psycopg2.Error:
            return False


def all_live(cluster):
    """Every node says so of all."""
    try:
        return all(truth.ask(node, "SELECT count(*) FROM crdb_internal.gossip_nodes WHERE is_live", 2) == [(NODES,)] for node in cluster.nodes)
    except psycopg2.Error:
        return False


def ask(cluster, numbers):
    """The exit code and the answer, from the cluster itself."""
    addresses = ",".join(node.address for node in cluster.nodes)
    done = subprocess.run([BIN / "faultline", "can-i", "stop", *(f"n{number}" for number in numbers),
                           f"--cockroach.sql={addresses}", "--output=json"], capture_output=True, text=True, timeout=180)
    assert done.returncode in (0, 1, 3), done
    return done.returncode, json.loads(done.stdout) if done.stdout else {}


def is_definite(code, answer):
    """A "cannot tell" counts too if its only cause is that replicas can move."""
    return code != 3 or answer.get("impact", {}).get("answer_sentence", "").startswith("replicas can move")


@pytest.fixture(scope="module")
def bank(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("can-i"), NODES, TIME_SCALE)
    try:
        cluster.start()
        yield Bank(cluster)
    finally:
        cluster.close()


@pytest.mark.repeats_oracle
def test_the_answer_is_what_happens(bank):
    cluster = bank.cluster
    id_of = truth.node_ids(cluster.nodes)
    until(lambda: len(truth.owners_of_stores(cluster.node(1))) == NODES, 60, "every store is listed")
    number_of = truth.numbers_of_stores(cluster.nodes)
    sets = [*itertools.combinations(range(1, NODES + 1), 1), *itertools.combinations(range(1, NODES + 1), 2)]
    for numbers in sets:
        where = f"seed {SEED}, nodes {numbers}, replicas {bank.replicas}"

        def answered():
            before = bank.placement()
            code, answer = ask(cluster, [id_of[number] for number in numbers])
            # Of no use if a replica has moved meanwhile.
            if not is_definite(code, answer) or bank.placement() != before:
                return None
            # Nor if another node counted as down: on a busy machine, a liveness record can expire for a moment.
            left = {number: sum(number_of[store] not in numbers for store in stores) for number, stores in before.items()}
            return all(one["left"] >= left[one["range_id"]] for one in answer["impact"]["ranges"]) and (code, answer)

        until(lambda: all_live(cluster), 60, f"every node is back; {where}")
        code, answer = until(answered, 60, f"there is an answer; {where}", every=0.2)
        lost = {one["range_id"] for one in answer["impact"]["ranges"] if one["loses"] == "quorum"}
        assert len(lost) == answer["impact"]["quorum_lost"] and (code == 1) == bool(lost), where
        assert lost or code == (0 if len(numbers) == 1 else 3), f"two nodes may come to share a range; {where}"
        expected = {table for table, number in bank.range_of.items() if number in lost}
        for number in numbers:
            cluster.kill(number)
        survivor = next(node for node in cluster.nodes if node.number not in numbers)
        for table in bank.replicas.keys() - expected:
            until(lambda table=table: bank.writable(table, survivor, 5), 60, f"{table} keeps its quorum; {where}")
        with ThreadPoolExecutor(TABLES) as together:  # Leases have moved by now: who does not answer cannot.
            written = dict(zip(expected, together.map(lambda table: bank.writable(table, survivor, 1), expected)))
        assert not any(written.values()), f"{written} were said to lose their quorum; {where}"
        for number in numbers:
            cluster.restart(number)


def test_it_answers_also_while_a_node_hangs(bank):
    until(lambda: all_live(bank.cluster) and is_definite(*ask(bank.cluster, [1])), 60, "the cluster is whole")
    bank.cluster.pause(2)
    try:
        _, answer = ask(bank.cluster, [3])  # How soon: `bench/run can-i`.
        assert answer
    finally:
        bank.cluster.resume(2)


def test_doctor_names_the_node_that_hangs_and_no_other(bank):
    until(lambda: all_live(bank.cluster), 60, "every node is back")
    id_of = truth.node_ids(bank.cluster.nodes)
    bank.cluster.pause(2)
    try:
        done = subprocess.run([BIN / "faultline", "doctor", f"--cockroach.sql={bank.cluster.node(1).address}", "--output=json"],
                              capture_output=True, text=True, timeout=30)
    finally:
        bank.cluster.resume(2)
    sentences = [check["sentence"] for check in json.loads(done.stdout)["checks"]]
    # They need not be live: if the paused node had the lease of the liveness range, all records expire for a moment.
    reached = [sentence for sentence in sentences if " can be reached at " in sentence]
    assert len(reached) == NODES - 1 and not any(f"n{id_of[2]} " in sentence for sentence in reached), sentences


def test_a_cluster_that_is_away_is_unknown():
    done = subprocess.run([BIN / "faultline", "can-i", "stop", "n1", "--cockroach.sql=127.0.0.1:1"], capture_output=True, text=True,
                          timeout=30)
    assert done.returncode == 3 and "127.0.0.1:1" in done.stderr and done.stderr.count("faultline: ") == 1, done
