"""Small applications for the sweep, and their check: `seats.py NAME`.

Each books seats in the table t, and notes in the file $BOOKED what it has reported as booked."""

import collections
import os
import random
import sys
import threading
import time

import psycopg
from psycopg import errors

BOOK = "INSERT INTO t (a) VALUES (%s)"
BOOK_ONCE = (
    "INSERT INTO t (a) SELECT %(a)s::int WHERE NOT EXISTS (SELECT FROM t WHERE a = %(a)s::int)"
)


def connect(**more):
    return psycopg.connect(os.environ["DATABASE_URL"], **more)


def report(seat):
    with open(os.environ["BOOKED"], "a") as file:
        print(seat, file=file)


def repeat(statement, values, after=psycopg.Error, autocommit=True):
    while True:
        try:
            with connect(autocommit=autocommit) as link:
                link.execute(statement, values)
            return
        except after:
            continue


def guarded(seat=1):
    repeat(BOOK_ONCE, {"a": seat})
    report(seat)


def blind(seat=1):
    repeat(BOOK, [seat])
    report(seat)


def class_40():
    """Repeats after any error of class 40, as Slonik does."""
    class_40_errors = errors.SerializationFailure, errors.StatementCompletionUnknown
    repeat(BOOK, [1], class_40_errors, autocommit=False)
    report(1)


def function():
    """Writes in a function, as procrastinate's `defer` does."""
    guarded()
    repeat("SELECT pay(%s::int)", [2])


def no_retry_at_commit():
    """Misses error 40001 at COMMIT, as a retry on Prisma's P2034 does."""
    while True:
        link = connect()
        try:
            link.execute(BOOK_ONCE, {"a": 1})
        except errors.SerializationFailure:
            link.close()
            continue
        link.commit()
        return report(1)


def hopeful():
    """Takes a closed connection for a success."""
    try:
        repeat(
            BOOK_ONCE, {"a": 1}, (errors.SerializationFailure, errors.StatementCompletionUnknown)
        )
    except psycopg.OperationalError:
        pass
    report(1)


def in_threads(*works):
    def late(work, seat):
        time.sleep(random.random() / 50)
        work(seat)

    threads = [threading.Thread(target=late, args=[one, n + 1]) for n, one in enumerate(works)]
    for one in threads:
        one.start()
    for one in threads:
        one.join()


def threads():
    in_threads(guarded, guarded, guarded, guarded)


def flawed_threads():
    in_threads(guarded, guarded, blind, guarded)


def next_seat(reads_again):
    """Books the seat after the last one, in a transaction with CockroachDB's retry savepoint."""
    with connect(autocommit=True) as link:
        link.execute("BEGIN ISOLATION LEVEL SERIALIZABLE")
        link.execute("SAVEPOINT cockroach_restart")
        seat = None
        while True:
            try:
                if reads_again or seat is None:
                    [seat] = link.execute("SELECT count(*) + 1 FROM t").fetchone()
                link.execute(BOOK, [seat])
                link.execute("RELEASE SAVEPOINT cockroach_restart")
                link.execute("COMMIT")
                return report(seat)
            except errors.SerializationFailure:
                link.execute("ROLLBACK TO SAVEPOINT cockroach_restart")


def stale():
    next_seat(reads_again=False)


def fresh():
    next_seat(reads_again=True)


def check():
    with connect() as link, open(os.environ["BOOKED"]) as file:
        seats = collections.Counter(seat for (seat,) in link.execute("SELECT a FROM t"))
        if missing := {int(line) for line in file} - set(seats):
            sys.exit(f"seats {missing} are missing")
    if max(seats.values(), default=0) > 1:
        sys.exit("a seat is booked twice")


globals()[sys.argv[1]]()
