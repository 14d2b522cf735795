"""Small imitations of retry helpers, workers and test runners: `habits.py NAME [ARGUMENT]`.

Each books seat 1 in the table t, and exits with 0 only if it believes that it has."""

import contextlib
import os
import random
import string
import sys
from collections.abc import Callable

import psycopg2
from psycopg2.errors import SerializationFailure

READ = "SELECT count(*) FROM t"
POLLS = {
    "update": "UPDATE jobs SET taken = true WHERE NOT taken RETURNING id",
    "with": "WITH j AS (UPDATE jobs SET taken = true WHERE NOT taken RETURNING id) SELECT count(*) FROM j",
    "function": "SELECT take_job()",
}


class Application:
    """Has one method for each program."""

    def __init__(self) -> None:
        self.connect()

    def connect(self) -> None:
        self.link = psycopg2.connect(os.environ["DATABASE_URL"], sslmode="disable")
        self.link.autocommit = True

    def ask(self, statement: str) -> object:
        cursor = self.link.cursor()
        cursor.execute(statement)
        return cursor.fetchone()[0] if cursor.description and cursor.rowcount else None

    def book(self, seat: int = 1) -> None:
        self.ask(f"INSERT INTO t VALUES ({random.randrange(2**31)}, {seat})")

    def transact(self, work: Callable[[], object], attempts: int = 1000) -> bool:
        """Retries by PostgreSQL's words, as Sequelize does. Returns whether it has committed."""
        for _ in range(attempts):
            try:
                self.ask("BEGIN")
                work()
                self.ask("COMMIT")
                return True
            except psycopg2.Error as error:
                if "could not serialize access" not in str(error):
                    raise
                self.ask("ROLLBACK")
        return False

    def helper(self, restart: str = "ROLLBACK TO SAVEPOINT") -> None:
        """Follows cockroach-go, or with SAVEPOINT sqlalchemy-cockroachdb."""
        self.ask("BEGIN")
        self.ask("SAVEPOINT cockroach_restart")
        while True:
            try:
                self.book()
                self.ask("RELEASE SAVEPOINT cockroach_restart")
                break
            except SerializationFailure:
                self.ask(f"{restart} cockroach_restart")
        with contextlib.suppress(psycopg2.Error):
            self.ask("COMMIT")

    def blind_helper(self) -> None:
        try:
            self.helper()
        except psycopg2.Error:
            self.connect()
            self.helper()

    def worker(self, poll: str) -> None:
        """Loses a job if it does not learn that it has taken it."""
        for turn in range(6):
            if turn == 3:
                self.ask("INSERT INTO jobs VALUES (1, false)")
            try:
                job = self.ask(POLLS[poll])
            except psycopg2.Error:
                self.connect()
                continue
            if job:
                self.book()

    def swallows(self, number: str) -> None:
        """Ignores an error of one statement, so that its COMMIT only rolls back."""

        def work() -> None:
            lock = "SELECT a FROM t WHERE pg_try_advisory_xact_lock(a) FOR UPDATE"
            books = [f"INSERT INTO t (a) VALUES ({seat})" for seat in (1, 2)]
            for at, statement in enumerate([lock, *books, READ], 1):
                try:
                    self.ask(statement)
                except SerializationFailure:
                    if at == int(number):
                        return
                    raise

        self.transact(work)

    def reads_again(self) -> None:
        if not self.transact(lambda: (self.ask(READ), self.book()), 1):
            self.transact(lambda: self.ask(READ))
            sys.exit(1)

    def notes_failure(self) -> None:
        if not self.transact(lambda: self.ask("INSERT INTO t (a) VALUES (1)"), 1):
            self.transact(lambda: self.ask("INSERT INTO t (a) VALUES (99)"))
            sys.exit(1)

    def skips_one(self) -> None:
        sys.exit(sum(not self.transact(lambda n=n: self.book(n), 1) for n in (1, 2)))

    def unless_sold(self) -> None:
        self.transact(lambda: self.ask(READ) or self.book())

    def bounded(self, exit_code: str) -> None:
        if not self.transact(self.book, 3):
            sys.exit(int(exit_code))

    def names(self, prefix: str) -> None:
        name = prefix + "".join(random.choices(string.ascii_lowercase, k=12))
        self.transact(lambda: self.ask(f"CREATE TEMP TABLE {name} (a INT)"))
        self.transact(lambda: (self.ask(f'INSERT INTO "{name}" VALUES (1)'), self.book()))


getattr(Application(), sys.argv[1])(*sys.argv[2:])
