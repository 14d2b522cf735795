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
        options=f"-c statement_timeout={timeout}",
    )
    connection.autocommit = True
    return contextlib.closing(connection)


class WriteLoad:
    """Each table has the column `id`."""

    def __init__(self, addresses: list[str], tables: list[str]) -> None:
        self.addresses = addresses
        self.written = {table: set() for table in tables}  # The seconds in which it took a write.
        self.ending = threading.Event()
        self.clients = [threading.Thread(target=self.write, args=[table]) for table in tables]

    def write(self, table):
        addresses = itertools.cycle(self.addresses)
        while not self.ending.wait(0.02):
            with contextlib.suppress(psycopg2.Error), connect(next(addresses)) as connection:
                # Like a pool, it renews its connection, so that a drain need not wait for it.
                for row in range(10):
                    connection.cursor().execute(f"UPSERT INTO {table} VALUES ({row})")
                    self.written[table].add(self.second())
                    self.ending.wait(0.1)

    def second(self):
        return int(time.monotonic() - self.began)

    def seconds_without_write(self):
        """Those in which at least one of the tables took none."""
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
