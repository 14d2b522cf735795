"""Random sessions get the same bytes from a real PostgreSQL with and without an armed proxy.

SEEDS=FIRST:END chooses other sessions."""

import os
import random
import re
import socket
import struct
import urllib.parse

import pytest

from support.postgres import Postgres, Proxy

SEEDS = range(*map(int, os.environ.get("SEEDS", "0:80").split(":")))
ADD = "INSERT INTO t VALUES (1, 1)"
COPY = "COPY t FROM STDIN"
# PostgreSQL raises the same error from another line if a query has one statement, and not several.
SOURCE_LINE = re.compile(rb"\0L\d+\0R\w+")
STATEMENTS = [
    *[ADD, "BEGIN", "COMMIT", "ROLLBACK"] * 2,
    "INSERT INTO t VALUES (2, 2), (3, 3) RETURNING a",
    "INSERT INTO t VALUES (4, -1)",
    "UPDATE t SET a = 5 WHERE false",
    "DELETE FROM t",
    "CALL book(-1)",
    "SELECT a FROM t ORDER BY id",
    "SELECT 1 / 0",
    "SELECT pay(2) -- a comment\n",
    "SELECT 'größer', missing FROM t",
    "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
    "COPY (SELECT a FROM t ORDER BY id FOR UPDATE) TO STDOUT",
    "SAVEPOINT cockroach_restart",
    "ROLLBACK TO cockroach_restart",
    "RELEASE cockroach_restart",
    "COMMIT AND CHAIN",
    "",
]


def message(kind: bytes, body: bytes = b"") -> bytes:
    return kind + struct.pack(">I", len(body) + 4) + body


def query(sql: str) -> bytes:
    return message(b"Q", sql.encode() + b"\0")


def execute(sql: str, rows: int = 0) -> bytes:
    parse = message(b"P", b"\0" + sql.encode() + bytes(3))
    return parse + message(b"B", bytes(8)) + message(b"E", struct.pack(">xI", rows))


def random_cycle(dice: random.Random) -> bytes:
    """Returns requests that the server answers with one ReadyForQuery."""
    statements = dice.choices(STATEMENTS, k=dice.randint(1, 4))
    form = dice.random()
    if form < 0.05:
        return query(COPY) + message(b"d", b"7\t7\n") + message(b"c")
    if form < 0.5:
        return query(";".join(statements))
    # LOCK fails outside a block, so it would show one that the proxy had opened.
    statements += dice.choice([[], [], ["LOCK t"]])
    parts = [
        execute(one, dice.choice([0, 0, 1])) + dice.choice([b"", message(b"H")])
        for one in statements
    ]
    return b"".join(parts) + message(b"S")


def replies(postgres: Postgres, port: int | None, turns: list[list[bytes]]) -> list[bytes]:
    """Sends the cycles of each turn at once. The last replies show what the session has left."""
    postgres.ask("DELETE FROM t; SELECT setval('t_id_seq', 1000)")
    login = message(b"", b"\0\3\0\0user\0root\0database\0postgres\0\0")
    left = "ROLLBACK", "SELECT * FROM t ORDER BY id", "SELECT name FROM pg_prepared_statements"
    seen = []
    with socket.create_connection(("127.0.0.1", port), 60) as link, link.makefile("rb") as stream:
        for cycles in [[login], *turns, [query(one) for one in left]]:
            link.sendall(b"".join(cycles))
            for _ in cycles:
                kind = b""
                while kind != b"Z":
                    kind, size = struct.unpack(">cI", stream.read(5))
                    seen.append(kind + stream.read(size - 4))
    return [SOURCE_LINE.sub(b"", one) for one in seen[seen.index(b"ZI") :]]


@pytest.mark.parametrize(
    "fault",
    [
        {"reply": "error"},
        {"reply": "error", "committed": False},
        {"reply": "error", "committed": False, "skip": 1},
        {"reply": "error", "committed": False, "outcome": 1},
        {"reply": "error", "transaction": "00000001-00000001"},
        {"kind": "client.retry", "skip": 1000},
        {"kind": "client.retry", "match": "DELETE"},
        {"kind": "client.retry", "at": "statement", "skip": 1},
    ],
    ids=str,
)
def test_a_session_that_is_not_hit_gets_the_same_replies(postgres: Postgres, fault: dict) -> None:
    sessions = {"a skipped ROLLBACK": [[execute(ADD) * 2 + execute("ROLLBACK") + message(b"S")]]}
    failed = execute("SELECT 1 / 0") + execute("ROLLBACK") + execute("CALL book(1)")
    sessions["a block that stays"] = [[query("BEGIN"), failed + message(b"S")]]
    for seed in SEEDS:
        dice = random.Random(seed)
        sessions[f"seed {seed}"] = [
            [random_cycle(dice) for _ in range(dice.randint(1, 2))]
            for _ in range(dice.randint(1, 3))
        ]
    compared = 0
    with Proxy(postgres.urls["plain"]) as proxy:
        for name, turns in sessions.items():
            proxy.arm(**fault)
            relayed = replies(postgres, urllib.parse.urlsplit(proxy.url).port, turns)
            if proxy.disarm()["commits"] == 0:
                assert relayed == replies(postgres, postgres.port, turns), f"{name}: {turns}"
                compared += 1
    assert compared > len(sessions) / 4
