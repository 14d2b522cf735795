"""Errors 40001 and 57P01 of `faultline proxy`, and what an armed fault leaves alone."""

import contextlib
import os
import select

import psycopg
import pytest
from psycopg import errors
from psycopg.pq import TransactionStatus

from support.cluster import until
from support.postgres import Proxy

ADD = "INSERT INTO t (id, a) VALUES (%s, 1)"
COUNT = "SELECT count(*) FROM t"


@pytest.fixture
def proxy(postgres):
    postgres.ask("DELETE FROM t")
    with Proxy(postgres.urls["password"]) as running:
        yield running


def connect(url, **more):
    return contextlib.closing(psycopg.connect(url, autocommit=True, **more))


@pytest.mark.parametrize("cursor", [psycopg.Cursor, psycopg.ClientCursor])
@pytest.mark.parametrize("place", ["statement", "commit"])
def test_the_retry_savepoint_restarts_the_transaction_and_reads_anew(
    postgres, proxy, place, cursor
):
    with connect(proxy.url, cursor_factory=cursor) as link:
        link.execute("BEGIN ISOLATION LEVEL SERIALIZABLE")
        link.execute("SAVEPOINT cockroach_restart")
        link.execute(ADD, [1])
        link.execute("SAVEPOINT inner_one")
        proxy.arm("client.retry", at=place)
        with pytest.raises(errors.SerializationFailure, match="restart transaction"):
            link.execute(ADD, [2])
            link.execute("RELEASE SAVEPOINT cockroach_restart")
        assert link.info.transaction_status == TransactionStatus.INERROR
        postgres.ask(ADD % 1)  # It would wait if the first write still held its lock.
        with pytest.raises(errors.InFailedSqlTransaction):
            link.execute(COUNT)
        with pytest.raises(errors.SerializationFailure):
            link.execute("ROLLBACK TO SAVEPOINT inner_one")
        link.execute("ROLLBACK TO SAVEPOINT cockroach_restart")
        assert link.execute(COUNT).fetchone() == (1,)
        assert link.execute("SHOW transaction_isolation").fetchone() == ("serializable",)
        link.execute(ADD, [3])
        link.execute("COMMIT")
    assert postgres.ask("SELECT id FROM t ORDER BY 1") == [1, 3]


def test_a_statement_in_the_middle_of_a_query_gets_the_error(postgres, proxy):
    with connect(proxy.url) as link:
        proxy.arm("client.retry", at="statement", skip=1)
        with pytest.raises(errors.SerializationFailure):
            link.execute(f"BEGIN; {ADD % 1}; {ADD % 2}; COMMIT; {ADD % 3}")
        assert link.info.transaction_status == TransactionStatus.INERROR
        assert link.execute("COMMIT").statusmessage == "ROLLBACK"
    assert postgres.ask(COUNT) == [0]


def test_a_schema_change_that_is_hit_does_not_happen(postgres, proxy):
    with connect(proxy.url) as link:
        for prepare in (False, True):
            proxy.arm("client.retry")
            with pytest.raises(errors.SerializationFailure):
                link.execute("CREATE INDEX CONCURRENTLY by_a ON t (a)", prepare=prepare)
        assert link.execute("SELECT to_regclass('by_a')").fetchone() == (None,)


@pytest.mark.parametrize(
    "fault",
    [
        {"committed": False, "percent": 0},
        {"committed": False, "skip": 1000},
        {"committed": False, "match": "nowhere"},
        {"committed": False},
        {"kind": "client.retry", "at": "statement", "skip": 1000},
        {"kind": "client.retry", "match": "nowhere"},
    ],
)
def test_a_session_that_is_not_hit_stays_as_it_would_have_been(postgres, proxy, fault):
    writes = len(fault) > 1
    with connect(proxy.url) as link:
        proxy.arm(**fault)
        link.execute(ADD if writes else "DELETE FROM t WHERE a = %s", [1000])
        assert link.execute("SELECT name FROM pg_prepared_statements").fetchall() == []
        link.execute("VACUUM t")
        if writes:
            link.execute("CALL book_now()")
            with pytest.raises(errors.SyntaxError):
                link.execute(f"BEGIN; {ADD % -1}; COMMIT; wrong")
        assert proxy.disarm()["commits"] == 0
    assert postgres.ask("SELECT count(*) FROM t WHERE id < 0") == [0]


@pytest.mark.parametrize("prepare", [False, True])
@pytest.mark.parametrize(
    "fault", [{"kind": "client.retry"}, {"committed": False, "reply": "error"}]
)
@pytest.mark.parametrize(
    ("choice", "statement"),
    [
        ({"exclude": "book_now"}, "CALL book_now()"),
        ({"exclude": "call book_now"}, "CALL /* only its label matches */ book_now()"),
        ({"exclude": "book(1)"}, "DO $$ BEGIN CALL book(1); COMMIT; END $$"),
        # The first part of this id is that of the procedure, and the second is not.
        ({"transaction": "c6d6be2b-00000001"}, "CALL book_now()"),
    ],
)
def test_a_procedure_that_the_fault_leaves_out_may_commit(
    postgres, proxy, choice, statement, fault, prepare
):
    with connect(proxy.url) as link:
        proxy.arm(**fault, **choice)
        for _ in range(2):
            link.execute(statement, prepare=prepare)
        assert proxy.disarm()["commits"] == 0
        proxy.arm(**fault)
        with pytest.raises((errors.SerializationFailure, errors.StatementCompletionUnknown)):
            link.execute(statement, prepare=prepare)
    assert postgres.ask(COUNT) == [2]


@pytest.mark.parametrize("prepare", [False, True])
@pytest.mark.parametrize("committed", [False, True])
def test_error_40003_at_a_release_aborts_the_block(proxy, simulated, committed, prepare):
    with Proxy(simulated) as other:
        for one in (proxy, other):
            with connect(one.url) as link:
                link.execute(f"BEGIN; SAVEPOINT cockroach_restart_1; {ADD % 1}")
                one.arm(committed=committed, reply="error")
                with pytest.raises(errors.StatementCompletionUnknown):
                    link.execute("RELEASE SAVEPOINT cockroach_restart_1", prepare=prepare)
                assert link.info.transaction_status == TransactionStatus.INERROR
                link.execute("ROLLBACK")
                assert link.execute(COUNT).fetchone() == (committed,)


def test_the_retry_savepoint_restarts_in_the_extended_protocol(postgres, proxy):
    with connect(proxy.url) as link:
        link.execute("BEGIN; SAVEPOINT cockroach_restart")
        proxy.arm("client.retry", at="statement")
        with pytest.raises(errors.SerializationFailure, match="could not serialize access"):
            link.execute(ADD, [1])
        link.execute("SAVEPOINT cockroach_restart", prepare=True)
        link.execute(f"{ADD % 2}; COMMIT")
    assert postgres.ask("SELECT id FROM t") == [2]


def test_a_drain_does_not_wait_for_ever(proxy):
    with connect(proxy.url, sslmode="disable") as link:
        link.execute("BEGIN")
        proxy.arm("client.drain")
        assert b"57P01" in last_bytes(link)


def last_bytes(link):
    """Reads the socket, because libpq may drop an error that the end of the connection follows."""
    assert select.select([link], [], [], 60)[0]
    return os.read(link.fileno(), 1000)


def test_a_drain_ends_a_session_once_its_transaction_is_over(postgres, proxy):
    with connect(proxy.url, sslmode="disable") as idle, connect(proxy.url) as busy:
        busy.execute("BEGIN")
        proxy.arm("client.drain")
        assert b"VERROR\0C57P01" in last_bytes(idle)
        busy.execute(ADD, [1])
        busy.execute("COMMIT")
        with pytest.raises(psycopg.OperationalError):
            busy.execute(COUNT)
    with connect(proxy.url, sslmode="disable") as link:
        link.execute("BEGIN")
        proxy.arm("client.drain", match="insert")
        link.pgconn.send_query((ADD % 2).encode())
        assert b"57P01" in last_bytes(link)
    sessions = "SELECT 1 FROM pg_stat_activity WHERE usename = 'by_password'"
    until(lambda: not postgres.ask(sessions), 60, "the server has ended the sessions")
    assert postgres.ask(COUNT) == [1]
