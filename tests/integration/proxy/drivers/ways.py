"""The ways to write of Python's drivers. test_drivers.py describes the dialogue."""

import asyncio
import contextlib
import io
import os
import sys

import asyncpg
import django
import psycopg
import psycopg2.extras
from django.conf import settings
from django.db import IntegrityError, connection, models, transaction

URL = os.environ["DATABASE_URL"]
ONE, ADD = "INSERT INTO t (a) VALUES (1)", "INSERT INTO t (a) VALUES (%s)"
ROWS = [(1,), (2,)]
# Each is a list of queries, which are sent without a transaction of the driver's own.
SCRIPTS = {
    "two statements": [f"{ONE}; {ONE}; SELECT 1"],
    "a block in one query": [f"BEGIN; {ONE}; COMMIT; SELECT 1"],
    "after a rollback": [f"BEGIN; {ONE}; ROLLBACK; {ONE}"],
    "after writes of nothing": ["DELETE FROM t WHERE false", "BEGIN; END", ONE],
    "chain": ["BEGIN", ONE, "COMMIT AND CHAIN", "COMMIT"],
    "with": [f"WITH x AS ({ONE} RETURNING a) SELECT * FROM x"],
    "merge": ["MERGE INTO t USING (SELECT) s ON false WHEN NOT MATCHED THEN INSERT (a) VALUES (1)"],
    "call": ["CALL book(1)"],
    "a procedure that commits": ["CALL book_now()"],
    "do": [f"DO $$BEGIN {ONE}; END$$"],
    "prepare": [f"PREPARE p AS {ONE}", "EXECUTE p"],
    "three megabytes": [f"{ONE} /* {'x' * 3_000_000} */"],
}


def two_phases(link):
    link.tpc_begin("payment")
    link.cursor().execute(ONE)
    link.tpc_prepare()
    link.tpc_commit()


def dbapi_ways(module, anywhere, in_transaction):
    """Each of `anywhere` gets a cursor, with and without autocommit."""

    def way(write, autocommit):
        with contextlib.closing(module.connect(URL)) as link:
            link.autocommit = autocommit
            write(link.cursor())
            link.commit()

    in_transaction |= anywhere | {"tpc": lambda c: two_phases(c.connection)}
    scripts = {name: lambda c, s=s: [c.execute(one) for one in s] for name, s in SCRIPTS.items()}
    return {
        f"{name}, autocommit={autocommit}": lambda w=write, a=autocommit: way(w, a)
        for autocommit, writes in ((True, anywhere | scripts), (False, in_transaction))
        for name, write in writes.items()
    }


def psycopg2_ways():
    anywhere = {
        "execute": lambda c: c.execute(ADD, ROWS[0]),
        "execute_batch": lambda c: psycopg2.extras.execute_batch(c, ADD, ROWS),
        "execute_values": lambda c: psycopg2.extras.execute_values(
            c, "INSERT INTO t (a) VALUES %s", ROWS
        ),
        "copy_from": lambda c: c.copy_from(io.StringIO("1\n"), "t", columns=["a"]),
        "copy_expert": lambda c: c.copy_expert("COPY t (a) FROM STDIN", io.StringIO("1\n")),
        "function": lambda c: c.callproc("pay", ROWS[0]),
    }
    in_transaction = {
        "executemany": lambda c: c.executemany(ADD, ROWS),
        "lobject": lambda c: c.connection.lobject(mode="w").write("x"),
    }
    return dbapi_ways(psycopg2, anywhere, in_transaction)


def psycopg_ways():
    def copy(cursor):
        with cursor.copy("COPY t (a) FROM STDIN") as rows:
            rows.write_row(ROWS[0])

    def within(cursor, *blocks):
        with contextlib.ExitStack() as stack:
            for block in blocks:
                stack.enter_context(getattr(cursor.connection, block)())
            cursor.execute(ADD, ROWS[0])
            cursor.connection.execute(f"{ADD} RETURNING a", ROWS[1]).fetchone()

    anywhere = {
        "execute": lambda c: c.execute(ADD, ROWS[0]),
        "prepared": lambda c: c.execute(ADD, ROWS[0], prepare=True, binary=True),
        "executemany": lambda c: c.executemany(ADD, ROWS),
        "returning": lambda c: c.executemany(f"{ADD} RETURNING a", ROWS, returning=True),
        "stream": lambda c: list(c.stream(f"{ONE} RETURNING a")),
        "client cursor": lambda c: psycopg.ClientCursor(c.connection).execute(ADD, ROWS[0]),
        "copy": copy,
        "nested blocks": lambda c: within(c, "transaction", "transaction"),
        "pipeline": lambda c: within(c, "pipeline"),
        "block in a pipeline": lambda c: within(c, "pipeline", "transaction"),
    }
    return dbapi_ways(psycopg, anywhere, {})


def asyncpg_ways():
    add = "INSERT INTO t (a) VALUES ($1), (3) RETURNING a"

    async def prepared(link):
        await (await link.prepare(add)).fetchval(1)

    async def cursor(link):
        async with link.transaction():
            await (await link.cursor(add, 1)).fetchrow()

    async def way(write, in_block):
        link = await asyncpg.connect(URL)
        try:
            async with link.transaction() if in_block else contextlib.nullcontext():
                await write(link)
        finally:
            link.terminate()

    writes = {
        name: lambda c, n=name: getattr(c, n)(add, 1)
        for name in ("execute", "fetch", "fetchrow", "fetchval")
    }
    writes |= {
        "simple": lambda c: c.execute(ONE),
        "executemany": lambda c: c.executemany(add, ROWS * 500),
        "records": lambda c: c.copy_records_to_table("t", records=ROWS, columns=["a"]),
        "copy": lambda c: c.copy_to_table("t", source=io.BytesIO(b"1\n"), columns=["a"]),
        "function": lambda c: c.fetchval("SELECT pay($1)", 1),
        "prepared": prepared,
        "cursor": cursor,
    }
    return {
        f"{name}, block={block}": lambda w=write, b=block: asyncio.run(way(w, b))
        for name, write in writes.items()
        for block in (False, True)
    }


def django_ways():
    login = psycopg2.extensions.parse_dsn(URL)
    database = {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": login.pop("dbname"),
        "OPTIONS": login,
    }
    settings.configure(DATABASES={"default": database})
    django.setup()

    class Row(models.Model):
        a = models.IntegerField()

        class Meta:
            app_label, db_table = "shop", "t"

    @transaction.atomic
    def failed_inner_block():
        Row.objects.create(a=1)
        with contextlib.suppress(IntegrityError), transaction.atomic():
            Row.objects.create(a=-1)

    rows = Row.objects
    writes = {
        "create": lambda: rows.create(a=1),
        "save with a new key": lambda: Row(id=-1, a=1).save(),
        "save": lambda: Row(id=0, a=1).save(),
        "bulk_create": lambda: rows.bulk_create([Row(a=1), Row(a=2)], batch_size=1),
        "bulk_update": lambda: rows.bulk_update([Row(id=0, a=1)], ["a"]),
        "get_or_create": lambda: rows.get_or_create(a=1),
        "update_or_create": lambda: rows.update_or_create(id=0, defaults={"a": 1}),
        "update": lambda: rows.update(a=models.F("a") + 1),
        "delete": lambda: rows.all().delete(),
        "raw": lambda: list(rows.raw(f"{ONE} RETURNING id")),
        "failed inner block": failed_inner_block,
    }
    return {name: lambda w=write: (connection.close(), w()) for name, write in writes.items()}


ways = globals()[f"{sys.argv[1]}_ways"]()
print(*ways, sep=";", flush=True)
for line in sys.stdin:
    try:
        ways[line.strip()]()
        print("ok", flush=True)
    except Exception as error:  # noqa: BLE001
        print(repr(error), repr(error.__context__), flush=True)
