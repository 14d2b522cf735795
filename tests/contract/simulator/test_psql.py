"""The commands of the real psql that a newcomer tries first."""

import contextlib
import subprocess

import pytest

import truth
from cluster import Cluster


@pytest.fixture(scope="module")
def psql(tmp_path_factory):
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("psql"), 1)) as cluster:
        node = cluster.start().node(1)
        truth.ask(node, "CREATE DATABASE IF NOT EXISTS bank")
        for table in ("bank.loans", "bank.accounts", "defaultdb.other"):
            truth.ask(node, f"CREATE TABLE IF NOT EXISTS {table} (id INT PRIMARY KEY)")
        argv = ["psql", "-XAt", "-vVERBOSITY=verbose", f"postgresql://root@{node.address}/bank"]
        yield lambda command: subprocess.run(
            [*argv, "-c", command], capture_output=True, text=True, timeout=60, check=False
        )


TABLES = ["public|accounts", "public|loans"]
DATABASES = ["bank|root", "defaultdb|root", "postgres|root", "system|node"]
LISTS = {
    r"\dt": TABLES,
    r"\dt+": TABLES,
    r"\dtS": TABLES,
    r"\d": TABLES,
    r"\d+": TABLES,
    r"\dt *.*": TABLES,
    r"\dt public.acc*": TABLES[:1],
    r"\dt loans": TABLES[1:],
    r"\l": DATABASES,
    r"\l+": DATABASES,
    r"\l b?nk": DATABASES[:1],
    r"\dn+": ["public|root"],
}


def test_tables_and_databases_are_listed(psql):
    for command, rows in LISTS.items():
        done = psql(command)
        assert ["|".join(line.split("|")[:2]) for line in done.stdout.splitlines()] == rows, done


def test_what_the_simulator_lacks_is_one_sentence(psql):
    for command in (r"\d accounts", r"\di", r"\du", r"\df", r"\dp", "SHOW COLUMNS FROM accounts"):
        [sentence] = psql(command).stderr.splitlines()
        assert "0A000" in sentence and "simulated" in sentence, command
