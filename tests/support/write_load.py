"""Clients that write to some tables all the time, and move on to another node when theirs fails."""

import contextlib
import itertools
import threading
import time

import psycopg2


def connect(address, timeout="1s"):
    connection = psycopg2.connect(
        f"postgresql://root@{address}/defaultdb?sslmode=disable",
        connect_timeout=2,
        tcp_user_timeout=2000,  # The address of a deleted pod answers nothing.
        options=f"-c statement_timeout={timeout}",
    )
    connection.autocommit = True
    return contextlib.closing(connection)


class WriteLoad:
    """Writes to each table, which needs a column `id`, and notes when writes succeed. Several
    `clients` per table split the nodes, so that one stuck on a dead machine is not an outage."""

    def __init__(self, addresses: list[str], tables: list[str], clients: int = 1) -> None:
        self.written = {table: set() for table in tables}  # The seconds with a successful write.
        self.ending = threading.Event()
        self.pause = 0.1 * clients
        self.clients = [
            threading.Thread(target=self.write, args=[table, addresses[first::clients]])
            for table in tables
            for first in range(clients)
        ]

    def write(self, table, own):
        addresses = itertools.cycle(own)
        while not self.ending.wait(0.02):
            with contextlib.suppress(psycopg2.Error), connect(next(addresses)) as connection:
                # The client reconnects as a pool does, so that a drain need not wait for it.
                for row in range(10):
                    connection.cursor().execute(f"UPSERT INTO {table} VALUES ({row})")
                    self.written[table].add(self.second())
                    self.ending.wait(self.pause)

    def second(self):
        return int(time.monotonic() - self.began)

    def seconds_without_write(self):
        """Returns the number of seconds in which at least one table took no write."""
        return len(set(range(self.seconds)) - set.intersection(*self.written.values()))

    def __enter__(self):
        self.began = time.monotonic()
        for client in self.clients:
            client.start()
        return self

    def __exit__(self, *_):
        self.seconds = self.second()
        self.ending.set()
        for client in self.clients:
            client.join()
