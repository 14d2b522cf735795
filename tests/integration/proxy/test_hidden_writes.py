"""The server says what a write is, however the statement is worded.

Each of WRITES adds one row to the ledger, and each of READS none. SEEDS=FIRST:END chooses other
sessions."""

import contextlib
import os
import random
import re
import select
import socket
import subprocess
import sys
import urllib.parse

import psycopg
import pytest

from support.cluster import BIN, until
from support.postgres import Proxy
from test_accounting import BLIND, REPLAY, sweep
from test_transparency import execute, message, query, replies
from test_urls import serving

SEEDS = range(*map(int, os.environ.get("SEEDS", "0:4").split(":")))
ADD = "INSERT INTO ledger DEFAULT VALUES"
SCHEMA = f"""
CREATE TABLE ledger (id SERIAL);
CREATE TABLE fixed AS SELECT 1 AS a;
CREATE FUNCTION log(TEXT) RETURNS INT LANGUAGE SQL AS '{ADD} RETURNING 0';
CREATE FUNCTION "Sum"(INT) RETURNS VOID LANGUAGE SQL AS '{ADD}';
CREATE FUNCTION pay_if(BOOL) RETURNS INT LANGUAGE SQL AS 'INSERT INTO ledger SELECT WHERE $1; SELECT 1';
CREATE FUNCTION lies() RETURNS INT STABLE LANGUAGE SQL AS $$SELECT log('')$$;
CREATE FUNCTION balance() RETURNS INT8 LANGUAGE plpgsql AS 'BEGIN RETURN count(*) FROM ledger; END';
CREATE OPERATOR !!! (RIGHTARG = TEXT, FUNCTION = log);
CREATE VIEW paying AS SELECT log('');
CREATE VIEW looking AS SELECT balance();
CREATE TABLE ruled AS SELECT 1 AS a;
CREATE RULE instead AS ON DELETE TO ruled DO INSTEAD {ADD};
CREATE TABLE triggered AS SELECT 1 AS a;
CREATE FUNCTION divert() RETURNS TRIGGER LANGUAGE plpgsql AS 'BEGIN {ADD}; RETURN NULL; END';
CREATE TRIGGER divert BEFORE INSERT OR UPDATE ON triggered FOR EACH ROW EXECUTE FUNCTION divert();
CREATE TABLE deferred (a INT UNIQUE DEFERRABLE INITIALLY DEFERRED);
CREATE FUNCTION clash() RETURNS VOID LANGUAGE SQL AS 'INSERT INTO deferred VALUES (1), (1)';
"""
PREPARE = f"PREPARE pays AS {ADD}; PREPARE calls AS TABLE paying; PREPARE looks AS TABLE looking"
WRITES = [
    "SELECT log('paid')",
    'SELECT "Sum"(1)',
    "SELECT pay_if(true)",
    "SELECT lies()",
    "SELECT !!! 'paid'",
    "SELECT * FROM paying",
    "COPY (TABLE paying) TO STDOUT",
    "DELETE FROM ruled",
    "UPDATE triggered SET a = 2",
    "INSERT INTO triggered VALUES (2)",
    "EXECUTE pays",
    "EXECUTE calls",
    "EXPLAIN ANALYZE EXECUTE pays",
]
READS = [
    "SELECT log(100)",
    "SELECT pay_if(false)",
    "SELECT balance()",
    "SELECT * FROM looking",
    "SELECT * FROM fixed FOR UPDATE",
    "SELECT txid_current()",
    "SELECT jsonb_path_exists('[1]', 'true'), jsonb_pretty('1'), daterange(NULL, NULL), sin(1)",
    "SELECT last_value AS update FROM ledger_id_seq",
    "EXECUTE looks",
    "EXPLAIN EXECUTE pays",
    f"EXPLAIN {ADD}",
]
EMPTY = "--before=psql -c 'TRUNCATE ledger RESTART IDENTITY'"
ONCE = "--check=test $(psql -Atc 'SELECT count(*) FROM ledger') -le 1"
HELD = [
    f"DECLARE c CURSOR WITH HOLD FOR {one}"
    for one in ("SELECT log('paid')", "SELECT lies()", "TABLE paying")
]
HARMLESS = "UPDATE fixed SET a = 1"


@pytest.fixture(scope="module", autouse=True)
def schema(postgres):
    postgres.ask(SCHEMA)


def random_session(dice, statements):
    """Returns a line for REPLAY: a login, and transactions in both protocols that end in any way."""
    cycles = [message(b"", b"\0\3\0\0user\0root\0database\0postgres\0\0"), query(PREPARE)]
    for _ in range(dice.randint(1, 5)):
        chosen = dice.choices(statements, k=dice.randint(1, 3))
        end = dice.choice([None, None, "COMMIT", "ROLLBACK"])
        chosen = ["BEGIN", *chosen, end] if end else chosen
        cycles += dice.choice(
            [
                [query(one) for one in chosen],
                [query(";".join(chosen))],
                [execute(one) + message(b"S") for one in chosen],
                [b"".join(map(execute, chosen)) + message(b"S")],
            ]
        )
    return " ".join(map(bytes.hex, cycles))


def replay(tmp_path, sessions):
    (tmp_path / "sessions").write_text("\n".join(sessions))
    return "--", sys.executable, "-c", REPLAY, tmp_path / "sessions"


def blind(tmp_path, *queries):
    (tmp_path / "sql").write_text("\n\n".join(queries))
    return "--", sys.executable, "-c", BLIND, tmp_path / "sql"


@pytest.mark.parametrize("seed", SEEDS)
def test_each_statement_that_changed_a_row_is_tested_or_named(postgres, tmp_path, seed):
    """A rollback does not undo a sequence, so that counts the writes, and the rows those that stand."""
    dice = random.Random(seed)
    sessions = [random_session(dice, WRITES + READS) for _ in range(30)]
    truth = (
        "SELECT count(DISTINCT xmin::text), count(*), nextval('ledger_id_seq') - 1 - count(*), 0, 0"
        " FROM ledger"
    )
    check = f'--check=psql -Atc "{truth}" >>{tmp_path}/truth'
    _, said = sweep(postgres, EMPTY, check, "--max-tries=1", *replay(tmp_path, sessions))
    [lines] = re.findall("passes with .*\nIts writes: .*", said)
    assert re.findall(r"\d+", lines) == (tmp_path / "truth").read_text().split()[1].split("|"), said


@pytest.mark.parametrize("seed", SEEDS)
def test_what_only_reads_causes_no_test_case_and_no_doubt(postgres, tmp_path, seed):
    dice = random.Random(seed)
    sessions = [random_session(dice, READS) for _ in range(15)]
    sessions[-1] += " " + query(ADD).hex()
    code, said = sweep(postgres, EMPTY, ONCE, "--set=reply=error", *replay(tmp_path, sessions))
    assert code == 0 and "with 1 commit.\nThe test run needs 2 test cases" in said, said


@pytest.mark.parametrize("form", ["{}", "BEGIN; SELECT 1; {}; COMMIT"])
@pytest.mark.parametrize("payment", [*HELD, *(one for one in WRITES if "COPY" not in one)])
def test_an_application_that_pays_twice_fails(postgres, tmp_path, payment, form):
    sql = (f"{PREPARE};" if "EXECUTE" in payment else "") + form.format(payment)
    command = blind(tmp_path, HARMLESS, sql)
    code, said = sweep(postgres, EMPTY, ONCE, "--set=reply=close", *command)
    assert code == 1 and "FAILED 1 of 2" in said and "cannot tell" not in said.lower(), said


@pytest.mark.parametrize("form", ["{}", "SELECT 1; {}", "BEGIN; SELECT balance(); {}; COMMIT"])
def test_every_test_case_finds_a_hidden_write_again(postgres, tmp_path, form):
    command = blind(tmp_path, "SELECT balance()", form.format("SELECT * FROM paying"))
    code, said = sweep(postgres, EMPTY, "--check=true", "--require-retry", *command)
    assert code == 0 and "SELECT paying: passed" in said, said


def test_a_write_that_the_server_does_not_count_may_have_happened(postgres, tmp_path):
    postgres.ask(
        "CREATE EXTENSION postgres_fdw; CREATE SERVER itself FOREIGN DATA WRAPPER postgres_fdw"
        f" OPTIONS (host '{postgres.folder}', port '{postgres.port}', dbname 'postgres');"
        "CREATE USER MAPPING FOR root SERVER itself OPTIONS (user 'root');"
        "CREATE FOREIGN TABLE far (id INT) SERVER itself OPTIONS (table_name 'ledger');"
        "CREATE FUNCTION pay_far() RETURNS VOID LANGUAGE SQL AS 'INSERT INTO far VALUES (1)'"
    )
    for sql in ("SELECT pay_far()", "SET track_counts = off; SELECT balance(); TABLE paying"):
        command = blind(tmp_path, "TABLE far", sql)
        code, said = sweep(postgres, EMPTY, ONCE, "--set=reply=close", *command)
        assert code == 1 and "with 1 commit." in said and "balance" not in said, said


UNCOUNTED = """
CREATE EXTENSION dblink;
CREATE FUNCTION pay_there() RETURNS TEXT LANGUAGE SQL AS $$SELECT dblink_exec('', '')$$;
CREATE VIEW paying_there AS SELECT pay_there();
CREATE FUNCTION ring() RETURNS VOID LANGUAGE plpgsql AS $$BEGIN PERFORM pg_notify('a', ''); END$$;
CREATE FUNCTION ring_again() RETURNS VOID LANGUAGE SQL BEGIN ATOMIC SELECT ring(); END;
CREATE FUNCTION quiet() RETURNS INT LANGUAGE SQL AS 'SELECT 1';
"""


@pytest.mark.parametrize("is_made_by_command", [False, True])
def test_dblink_and_a_notification_may_write_behind_functions_and_views(
    postgres, is_made_by_command
):
    """LIMIT 0 keeps dblink from connecting. The proxy cannot know that."""
    fresh = "psql template1 -c 'DROP DATABASE IF EXISTS linked' -c 'CREATE DATABASE linked'"
    names = "dblink_exec('', '')", "pay_there()", "* FROM paying_there", "ring()", "ring_again()"
    queries = [f"SELECT {one} LIMIT 0" for one in (*names, "quiet()")]
    command = [BIN / "faultline", "proxy", "--each-commit", "--max-tries=1", "--url"]
    command += [postgres.urls["plain"].replace("/postgres?", "/linked?"), "--before"]
    command += [fresh + ("" if is_made_by_command else ' && psql -c "$SCHEMA"'), "--", "psql"]
    made = [UNCOUNTED] if is_made_by_command else []
    command += [f"-c{one}" for one in (*made, "BEGIN", *queries, "ROLLBACK")]
    how = {"env": os.environ | {"SCHEMA": UNCOUNTED}, "timeout": 600}
    done = subprocess.run(command, capture_output=True, text=True, check=False, **how)
    named = "dblink_exec", "pay_there", "paying_there", "ring", "ring_again"
    assert f"not tested: SELECT {'; SELECT '.join(named)}. Make" in done.stdout, done


def test_a_cursor_with_hold_that_calls_none_of_our_functions_only_reads(postgres, tmp_path):
    held = "DECLARE c CURSOR WITH HOLD FOR SELECT count(*) FROM fixed"
    code, said = sweep(postgres, EMPTY, ONCE, "--set=reply=error", *blind(tmp_path, held, HARMLESS))
    assert code == 0 and "with 1 commit." in said, said


def test_a_role_that_may_not_ask_has_all_its_queries_tested(postgres, tmp_path):
    postgres.ask("CREATE DATABASE closed")
    postgres.ask("CREATE USER guest PASSWORD 'guest'")
    closed = postgres.urls["plain"].replace("/postgres?", "/closed?")
    subprocess.run(["psql", closed, "-c", "REVOKE SELECT ON pg_class FROM PUBLIC"], check=True)
    command = [BIN / "faultline", "proxy", "--url", closed.replace("root", "guest:guest")]
    command += ["--each-commit", "--check=true", "--", "psql", "-c", "SELECT 1"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0 and "SELECT: passed 6 of 6" in done.stdout, done


def test_the_questions_do_not_show(postgres):
    turns = [
        [query("SELECT current_query()")],
        [execute("SELECT current_query()") + message(b"S")],
        [query("SELECT clash()"), query("SELECT 1; SELECT clash()")],
        [execute("SELECT clash()") + message(b"S")],
        [query("SELECT pay(1); SELECT 'é'; SELECT FROM WHERE")],
        [query("SELECT 1; VACUUM t"), query("SELECT 1; SAVEPOINT a")],
        [query("DECLARE c CURSOR FOR SELECT 1"), execute("CALL book_now()") + message(b"S")],
        [query("BEGIN; SELECT 1 / 0"), query("SELEC"), query("SELECT 1; ROLLBACK")],
        [query("SELECT 1 AS case; SELECT 2"), query("SELECT 1 -- one\r; SELECT 2")],
        [query("SELECT 1; SELECT pay(1); /* never closed")],
        [query("SET standard_conforming_strings = off"), query(r"SELECT 'it\'s; TABLE t'")],
    ]
    with Proxy(postgres.urls["plain"]) as proxy:
        proxy.arm(transaction="00000001-00000001")
        relayed = replies(postgres, urllib.parse.urlsplit(proxy.url).port, turns)
    assert relayed == replies(postgres, postgres.port, turns)


def test_the_statement_of_a_client_that_leaves_at_once_still_commits(postgres):
    postgres.ask("TRUNCATE ledger")
    with Proxy(postgres.urls["plain"]) as proxy:
        proxy.arm("client.retry", skip=1)
        with contextlib.closing(psycopg.connect(proxy.url, sslmode="disable")) as link:
            with socket.socket(fileno=os.dup(link.fileno())) as raw:
                raw.sendall(query("SELECT log('paid'), pg_sleep(0.2)"))
                raw.shutdown(socket.SHUT_WR)
            until(lambda: postgres.ask("TABLE ledger"), 60, "the payment is committed")


@pytest.mark.parametrize("at", ["commit", "statement"])
@pytest.mark.parametrize("autocommit", [True, False])
def test_error_40001_passes_a_read_and_hits_a_hidden_write(postgres, at, autocommit):
    postgres.ask("TRUNCATE ledger")
    with Proxy(postgres.urls["plain"]) as proxy:
        proxy.arm("client.retry", at=at)
        with contextlib.closing(psycopg.connect(proxy.url, autocommit=autocommit)) as link:
            link.execute("SELECT balance()")
            link.commit()
            with pytest.raises(psycopg.errors.SerializationFailure):
                link.execute("SELECT * FROM paying")
                link.commit()
    assert postgres.ask("SELECT count(*) FROM ledger") == [0]


def test_on_cockroachdb_a_query_without_a_volatile_function_only_reads(simulated):
    script = "psql -c 'BEGIN; SELECT count(*) FROM t; ROLLBACK' -c 'UPSERT INTO t VALUES (1, 1)'"
    command = [BIN / "faultline", "proxy", "--url", simulated, "--each-commit", "--check=true"]
    command += ["--", "sh", "-c", script]
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0 and "with 1 commit." in done.stdout, done


def test_on_cockroachdb_the_catalog_names_what_may_write(postgres):
    """A front makes PostgreSQL pass for CockroachDB, whose catalog has the same columns."""
    logged_in = message(b"R", bytes(4))

    def front(client):
        with socket.create_connection(("127.0.0.1", postgres.port)) as server:
            other = {client: server, server: client}
            while data := (ready := select.select(other, [], [])[0][0]).recv(65536):
                if ready is server and data.startswith(logged_in):
                    data = logged_in + message(b"S", b"crdb_version\0v25.4\0") + data[9:]
                other[ready].sendall(data)

    statements = [
        "CREATE OR REPLACE FUNCTION public.later () RETURNS INT LANGUAGE SQL AS 'SELECT 1'",
        *("BEGIN", "SELECT later()", "SELECT log('paid')", "TABLE paying"),
        *("SELECT jsonb_pretty('1'), random() FROM public.fixed", "ROLLBACK"),
    ]
    with serving(front) as port:
        url = postgres.urls["plain"].replace(f"localhost:{postgres.port}", f"127.0.0.1:{port}")
        command = [BIN / "faultline", "proxy", "--url", url, "--each-commit", "--max-tries=1"]
        command += ["--", "psql", *(f"-c{one}" for one in statements)]
        done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert "were not tested: SELECT later; SELECT log; TABLE paying. Make" in done.stdout, done
