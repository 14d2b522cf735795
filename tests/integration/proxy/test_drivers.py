"""Every way to write of real drivers is one commit to the proxy, on a real PostgreSQL server.

A program in drivers/ prints the names of its ways, separated by semicolons. For each name that it
reads, it connects, writes in that way, and prints "ok" or the error."""

import itertools
import os
import pathlib
import shutil
import subprocess
import sys

import pytest

from support.cluster import BIN
from support.postgres import Proxy

HERE = pathlib.Path(__file__).parent / "drivers"
GO_MODULES = ["jackc/pgx/v5@v5.14.1", "lib/pq@v1.12.3", "cockroachdb/cockroach-go/v2/crdb@v2.4.3"]
NODE_MODULES = ["pg@8.23.1", "pg-cursor@2.22.1", "pg-copy-streams@7.0.0"]
CONTENT = "SELECT a FROM t UNION ALL SELECT 0 FROM pg_largeobject_metadata ORDER BY 1"
AT_FIRST = [7]
# A write inside a function is chosen by its text.
MATCHES = {"function": "pay(", "LargeObjects": "lo_create"}


@pytest.fixture(scope="module")
def go_ways(tmp_path_factory):
    folder = tmp_path_factory.mktemp("go")
    shutil.copy(HERE / "ways.go", folder)
    modules = [f"github.com/{one}" for one in GO_MODULES]
    for words in (["mod", "init", "ways"], ["get", *modules], ["build"]):
        subprocess.run(["go", *words], cwd=folder, check=True)
    return folder / "ways"


@pytest.fixture(
    scope="module",
    params=["psycopg2", "psycopg", "asyncpg", "django"]
    + [pytest.param(name, marks=pytest.mark.soak) for name in ("pgx", "pq", "node", "jdbc")],
)
def driver(request, tmp_path_factory):
    if request.param in ("pgx", "pq"):
        return [request.getfixturevalue("go_ways"), request.param]
    if request.param == "jdbc":
        return ["java", "-cp", "/usr/share/java/postgresql.jar", HERE / "Ways.java"]
    if request.param == "node":
        folder = tmp_path_factory.mktemp("node")
        subprocess.run(["npm", "install", f"--prefix={folder}", *NODE_MODULES], check=True)
        return ["env", f"NODE_PATH={folder}/node_modules", "node", HERE / "ways.mjs"]
    return [sys.executable, HERE / "ways.py", request.param]


def write(postgres, client, way):
    """Returns what the client says, and what the database then holds."""
    for name in postgres.ask("SELECT gid FROM pg_prepared_xacts"):
        postgres.ask(f"ROLLBACK PREPARED '{name}'")
    postgres.ask("DELETE FROM t; INSERT INTO t VALUES (0, 7)")
    postgres.ask("SELECT lo_unlink(oid) FROM pg_largeobject_metadata")
    print(way, file=client.stdin, flush=True)
    said = client.stdout.readline().strip()
    assert said, f"the client ended at: {way}"
    return said, postgres.ask(CONTENT)


@pytest.mark.parametrize("login", ["plain", "password"])
def test_each_way_is_hit_once_and_the_rows_agree(postgres, driver, login):
    with Proxy(("jdbc:" if driver[0] == "java" else "") + postgres.urls[login]) as proxy:
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        variables = {**os.environ, "DATABASE_URL": proxy.url}
        with subprocess.Popen(["timeout", "900", *driver], env=variables, **pipes) as client:
            for way in client.stdout.readline().strip().split(";"):
                match = MATCHES.get(way.replace(",", " ").split()[0])
                proxy.arm(skip=1, match=match)
                said, written = write(postgres, client, way)
                assert (said, proxy.disarm()["commits"]) == ("ok", 0) and written != AT_FIRST, way
                for committed, reply in itertools.product((True, False), ("close", "error")):
                    proxy.arm(committed=committed, reply=reply, match=match)
                    said, rows = write(postgres, client, way)
                    case = way, committed, reply, said
                    assert proxy.disarm()["commits"] == 1, case
                    assert rows == (written if committed else AT_FIRST), case
                    assert said != "ok", case
                    # psycopg stumbles over any error at a pipeline's Sync, also a server's own.
                    if "empty deque" not in said and "exit pipeline mode" not in said:
                        assert ("ambiguous" in said) == (reply == "error"), case
                for place in ("commit", "statement"):
                    proxy.arm("client.retry", at=place, match=match)
                    said, rows = write(postgres, client, way)
                    case = way, place, said
                    assert proxy.disarm()["commits"] == 1, case
                    assert rows == AT_FIRST and said != "ok", case


@pytest.mark.soak
@pytest.mark.parametrize("reply", ["close", "error"])
@pytest.mark.parametrize("committed", [True, False])
def test_the_retry_helper_of_cockroachdb_gets_its_ambiguous_error(
    simulated, go_ways, committed, reply
):
    with Proxy(simulated) as proxy:
        proxy.arm(committed=committed, reply=reply)
        said = subprocess.check_output([go_ways, "ExecuteTx"], env={"DATABASE_URL": proxy.url})
        assert said == b"*crdb.AmbiguousCommitError\n" and proxy.disarm()["commits"] == 1
    assert (
        int(subprocess.check_output(["psql", simulated, "-Atc", "SELECT count(*) FROM t"]))
        == committed
    )


@pytest.mark.soak
def test_the_sweep_finds_the_write_that_lib_pq_repeats(postgres, go_ways):
    command = [BIN / "faultline", "proxy", "--url", postgres.urls["plain"], "--each-commit"]
    command += ["--before", "psql -c 'DELETE FROM t'"]
    command += [
        "--check",
        "test $(psql -Atc 'SELECT count(*) FROM t') -le 1",
        "--",
        go_ways,
        "pool",
    ]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 1, done
    assert "(INSERT t) takes effect, and the connection closes: FAILED" in done.stdout
