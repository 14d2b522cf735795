"""Drivers that send parameters work on a simulated node, directly and through the proxy."""

import asyncio
import contextlib
import datetime
import decimal

import asyncpg
import psycopg
import pytest

from support.postgres import Proxy

KINDS = """CREATE TABLE kinds (id INT8 PRIMARY KEY, word STRING, flag BOOL, real FLOAT8,
    amount DECIMAL, moment TIMESTAMPTZ, raw BYTES)"""
MOMENT = datetime.datetime.fromisoformat("1999-02-03T04:05:06.789+02:00")
ROWS = [
    (-1, "it's ü", True, 1.5, decimal.Decimal("-12345.678900"), MOMENT, b"\0\xff"),
    (300, "", False, -1e-9, decimal.Decimal("0.00001"), None, b""),
    (2**40, None, None, None, decimal.Decimal(100000000), None, None),
]


@pytest.fixture(params=["directly", "through the proxy"])
def url(request, simulated):
    if request.param == "directly":
        yield simulated
        return
    with Proxy(simulated) as proxy:
        proxy.arm(committed=False, percent=0)
        yield proxy.url


@pytest.mark.parametrize("mark", ["%t", "%b"])
def test_psycopg_gets_back_what_it_has_written(url, mark):
    with contextlib.closing(psycopg.connect(url, prepare_threshold=0)) as link:
        cursor = link.cursor(binary=mark == "%b")
        cursor.execute(KINDS)
        cursor.executemany(f"INSERT INTO kinds VALUES ({', '.join([mark] * 7)})", ROWS)
        link.commit()
        cursor.execute(f"DELETE FROM kinds WHERE id = {mark} RETURNING *", [300])
        assert cursor.fetchall() == ROWS[1:2]
        link.rollback()
        cursor.execute(f"SELECT * FROM kinds WHERE {mark} < id ORDER BY id LIMIT {mark}", [-5, 9])
        assert cursor.fetchall() == ROWS


def test_asyncpg_gets_back_what_it_has_written(url):
    async def use():
        async with asyncpg.create_pool(url, min_size=1, max_size=1) as pool:
            await pool.execute(KINDS)
            insert = "INSERT INTO kinds VALUES ($1, $2, $3, $4, $5, $6, $7)"
            with pytest.raises(asyncpg.UniqueViolationError):
                await pool.executemany(insert, ROWS * 2)
            assert await pool.fetchval("SELECT count(*) FROM kinds") == 0
            await pool.executemany(insert, ROWS)
            assert [
                tuple(row) for row in await pool.fetch("SELECT * FROM kinds ORDER BY id")
            ] == ROWS
            assert await pool.fetchval("UPSERT INTO t VALUES ($1, $2) RETURNING a", 1, 7) == 7
            assert await pool.fetchval("SELECT a + $1 FROM t", 1) == 8

    asyncio.run(use())


def test_a_suspended_portal_allows_only_more_rows_or_a_commit(url):
    async def use():
        link = await asyncpg.connect(url)
        await link.execute("INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)")
        async with link.transaction():
            assert [row[0] async for row in link.cursor("SELECT a FROM t", prefetch=2)] == [1, 2, 3]
            assert await link.fetchval("SELECT a FROM t") == 1
        with pytest.raises(asyncpg.FeatureNotSupportedError, match="multiple active portals"):
            async with link.transaction():
                await link.fetchval("SELECT a FROM t")
                await link.fetchval("SELECT id FROM t")
        with pytest.raises(asyncpg.FeatureNotSupportedError, match="use PostgreSQL"):
            await link.fetch("SELECT 1 UNION SELECT $1", 2)
        await link.close()

    asyncio.run(use())


def test_the_statements_about_isolation_are_taken(simulated: str) -> None:
    with psycopg.connect(simulated) as link:
        link.isolation_level = psycopg.IsolationLevel.SERIALIZABLE
        link.execute("SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ COMMITTED")
        link.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ WRITE")
        assert link.execute("SHOW TRANSACTION ISOLATION LEVEL").fetchone() == ("serializable",)
        link.execute("INSERT INTO t VALUES (1, 1)")
        link.commit()
        link.read_only = True
        with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
            link.execute("DELETE FROM t")
