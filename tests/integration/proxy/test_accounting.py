"""A test run accounts for every write, and passes only if those that matter were tested."""

import os
import pathlib
import random
import re
import subprocess
import sys

import pytest

from support.cluster import BIN
from support.postgres import Postgres
from test_transparency import execute, message, query

SET_UP = "UPDATE t SET a = 1 WHERE false; INSERT INTO t (id) VALUES (0) ON CONFLICT DO NOTHING"
PAY = "INSERT INTO t (a) VALUES (7)"
ONCE = "--check=test $(psql -Atc 'SELECT count(*) FROM t WHERE a = 7') -le 1"
# It sends the queries in a file, which blank lines separate, and repeats each after any error.
BLIND = """
import os, sys, psycopg2
for sql in open(sys.argv[1]).read().split("\\n\\n"):
    for _ in range(2):
        try:
            link = psycopg2.connect(os.environ["DATABASE_URL"])
            link.autocommit = True
            link.cursor().execute(sql)
            break
        except psycopg2.Error:
            link.close()
"""
# It sends each line of a file as a session, and waits for the reply to each word.
REPLAY = """
import os, socket, struct, sys
for line in open(sys.argv[1]):
    with socket.create_connection(("127.0.0.1", os.environ["PGPORT"]), 60) as link:
        with link.makefile("rb") as stream:
            for cycle in line.split():
                link.sendall(bytes.fromhex(cycle))
                kind = b""
                while kind != b"Z":
                    kind, size = struct.unpack(">cI", stream.read(5))
                    stream.read(size - 4)
"""


def sweep(postgres: Postgres, *words: str | os.PathLike[str]) -> tuple[int, str]:
    command = [BIN / "faultline", "proxy", "--url", postgres.urls["plain"], "--each-commit", *words]
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    return done.returncode, done.stdout + done.stderr


def long_query(rows: int) -> str:
    batch = ",".join(f"('{'x' * 1000}')" for _ in range(rows))
    return f"WITH batch AS (VALUES {batch}), paid AS ({PAY} RETURNING a) SELECT count(*) FROM paid"


def block(statement: str) -> str:
    many = "; ".join(statement.format(number) for number in range(1001))
    return f"BEGIN; {many}; {PAY}; COMMIT"


CASES = {
    "a test that rolls back": (
        [f"BEGIN; SAVEPOINT a; {PAY}; RELEASE a; ROLLBACK"],
        3,
        "rolled back these writes, so they were not tested: INSERT t. Make",
    ),
    "a savepoint": ([f'BEGIN; SAVEPOINT "a"; {PAY}; ROLLBACK TO A; COMMIT'], 3, "Django"),
    "no end": (["BEGIN; SELECT pay(7)"], 3, "'match=SELECT pay'"),
    "a later error": ([f"{PAY}; SELECT 1 / 0"], 3, "rolled back these writes"),
    "also committed": (["BEGIN; SELECT pay(1); ROLLBACK", "SELECT pay(2)"], 0, "1 rolled back"),
    "no row": (["BEGIN; DELETE FROM t WHERE a = 9; ROLLBACK"], 0, "Passed"),
    "a refused write": (["INSERT INTO t (a) VALUES (-1)"], 0, "Passed"),
    "left out": ([f"BEGIN; /* aside */ {PAY}; ROLLBACK"], 0, "leaves them out: INSERT t."),
    "after a mebibyte": ([long_query(1100)], 1, "INSERT t: FAILED"),
    "after all that is read": ([long_query(17_000)], 1, "could not follow these writes: WITH"),
    "after many reads": ([block("SELECT a AS a{} FROM t")], 1, "INSERT t: FAILED"),
    "after many writes": ([block("DELETE FROM t AS t{} WHERE false")], 1, "1 not understood"),
    "another session commits": (
        ["BEGIN; SELECT pay(1); PREPARE TRANSACTION 'x'", "COMMIT PREPARED 'x'"],
        3,
        "could not follow these writes: SELECT pay",
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_a_harmless_commit_hides_no_other_write(
    postgres: Postgres, tmp_path: pathlib.Path, name: str
) -> None:
    queries, expected, sentence = CASES[name]
    (tmp_path / "sql").write_text("\n\n".join([SET_UP, *queries]))
    flags = "--before=psql -c 'DELETE FROM t'", ONCE, "--set=reply=close", "--set=exclude=aside"
    code, said = sweep(postgres, *flags, "--", sys.executable, "-c", BLIND, tmp_path / "sql")
    assert code == expected and sentence in said, said


def random_session(dice: random.Random, table: str) -> list[bytes]:
    """Returns a login and cycles of requests. Each write that runs adds one row to the table."""
    add = f"INSERT INTO {table} DEFAULT VALUES"
    writes = [
        add,
        f"WITH w AS ({add}) SELECT 1",
        f"SELECT add_{table}()",
        f"DO $$BEGIN {add}; END$$",
    ]
    marks = [f"{verb} {name}" for verb in ("SAVEPOINT", "RELEASE", "ROLLBACK TO") for name in "ab"]
    ends = ["COMMIT", "ROLLBACK", "COMMIT AND CHAIN", "SELECT 1 / 0", "DELETE FROM t WHERE false"]
    cycles = [message(b"", b"\0\3\0\0user\0root\0database\0postgres\0\0")]
    for _ in range(dice.randint(1, 8)):
        chosen = dice.choices([*writes * 3, *marks, *ends], k=dice.randint(1, 4))
        chosen = dice.choice([[], [], ["BEGIN", "SAVEPOINT a", add, "SAVEPOINT b"]]) + chosen
        chosen += dice.choice([[], [], ["COMMIT"]])
        pipeline = b"".join(map(execute, chosen)) + message(b"S")
        cycles.append(dice.choice([query(";".join(chosen)), pipeline]))
    return cycles


@pytest.mark.parametrize("seed", range(5))
def test_the_groups_add_up_to_the_writes_that_the_server_executed(
    postgres: Postgres, tmp_path: pathlib.Path, seed: int
) -> None:
    """A rollback does not undo a sequence, so that counts the writes, and the rows those that stand."""
    for table in ("counted", "aside"):
        postgres.ask(
            f"CREATE TABLE IF NOT EXISTS {table} (id SERIAL); CREATE OR REPLACE FUNCTION add_{table}()"
            f" RETURNS VOID LANGUAGE SQL AS 'INSERT INTO {table} DEFAULT VALUES'"
        )
    dice = random.Random(seed)
    sessions = [random_session(dice, table) for table in ["counted"] * 60 + ["aside"] * 10]
    (tmp_path / "sessions").write_text("\n".join(" ".join(map(bytes.hex, one)) for one in sessions))
    truth = (
        "SELECT count(*), nextval('counted_id_seq') - 1 - count(*), nextval('aside_id_seq') - 1, 0"
        " FROM counted"
    )
    _, said = sweep(
        postgres,
        "--before=psql -c 'TRUNCATE counted, aside RESTART IDENTITY'",
        f'--check=psql -Atc "{truth}" >>{tmp_path}/truth',
        *("--set=exclude=aside", "--max-tries=1", "--"),
        *(sys.executable, "-c", REPLAY, tmp_path / "sessions"),
    )
    [line] = re.findall("Its writes: .*", said)
    assert re.findall(r"\d+", line) == (tmp_path / "truth").read_text().split()[1].split("|"), said
