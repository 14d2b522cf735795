#!/usr/bin/python3
"""What both payment clients share, and the checks: `shop.py prepare`, `recent` and `audit [N]`."""

import collections
import contextlib
import itertools
import os
import pathlib
import socket
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

import psycopg2

TABLE = "example_payments"
PAY = f"INSERT INTO {TABLE} VALUES (%s, %s)"
LAST_PAID = pathlib.Path(tempfile.gettempdir()) / f"{TABLE}-{os.getuid()}"  # Only its time counts.

_settings: dict[str, Any] = {}
_connections: list[Any] = []


@contextlib.contextmanager
def transaction(deadline_s: float = threading.TIMEOUT_MAX) -> Iterator[Any]:
    """Gives a cursor, and commits at the end of the block. At the deadline the connection ends."""
    if not _connections:
        _connections.append(psycopg2.connect(os.environ["FAULTLINE_SQL_URL"], **_settings))
    with socket.socket(fileno=os.dup(_connections[0].fileno())) as link:
        watchdog = threading.Timer(deadline_s, link.shutdown, [socket.SHUT_RDWR])
        watchdog.start()
        try:
            with _connections[0] as connection, connection.cursor() as cursor:
                yield cursor
        finally:
            watchdog.cancel()


def reconnect() -> None:
    while _connections:
        _connections.pop().close()
    time.sleep(0.1)


def run(pay: Callable[[int], None], **settings: int) -> None:
    """Pays as many orders as the argument says, or until SIGTERM. `settings` are for libpq."""
    _settings.update(settings)
    for order in itertools.islice(itertools.count(1), int(sys.argv[1]) if sys.argv[1:] else None):
        pay(order)
        LAST_PAID.touch()
        time.sleep(0.05)


def prepare() -> None:
    with transaction() as cursor:
        cursor.execute(f"CREATE TABLE IF NOT EXISTS {TABLE} (id TEXT PRIMARY KEY, paid INT8)")
    with transaction() as cursor:
        cursor.execute(f"DELETE FROM {TABLE}")


def recent() -> None:
    if not LAST_PAID.exists() or time.time() - LAST_PAID.stat().st_mtime > 1:
        sys.exit("no payment was made in the last second")


def audit(expected: str = "0") -> None:
    with transaction() as cursor:
        cursor.execute(f"SELECT paid FROM {TABLE}")
        orders = collections.Counter(order for (order,) in cursor)
    if twice := sum(times > 1 for times in orders.values()):
        sys.exit(f"{twice} of {len(orders)} payments were made twice or more")
    if len(orders) < int(expected):
        sys.exit(f"only {len(orders)} of {expected} payments were made")
    print(f"each of {len(orders)} payments was made once")


if __name__ == "__main__":
    checks: dict[str, Callable[..., None]] = {"prepare": prepare, "recent": recent, "audit": audit}
    checks[sys.argv[1]](*sys.argv[2:])
