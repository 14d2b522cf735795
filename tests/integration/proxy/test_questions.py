"""The proxy's questions about writes do not change a program, and it is not blamed for them."""

import contextlib
import subprocess
import sys
import urllib.parse

import psycopg2
import pytest

from support.postgres import Proxy, running_postgres
from support.proxies import pgbouncer
from test_accounting import sweep
from test_hidden_writes import blind
from test_logins import run
from test_transparency import query, replies

ADD = "INSERT INTO t (a) VALUES (1)"
EMPTY = "--before=psql -c 'DELETE FROM t'"
ONCE = "--check=test $(psql -Atc 'SELECT count(*) FROM t') -le 1"
ANY_TRANSACTION = {"transaction": "00000001-00000001"}
# It opens a transaction only if it seems to be in none, as some migration runners do.
TRANSFER = """
import os, sys, psycopg2
link = psycopg2.connect(os.environ["DATABASE_URL"])
link.autocommit = True
cursor = link.cursor()
cursor.execute(sys.argv[1])
steps = ["UPDATE t SET a = a - 10 WHERE id = 1", "UPDATE t SET a = a + 10 WHERE id = 2"]
for step in ["BEGIN", *steps, "COMMIT"] if cursor.fetchone()[0] else steps:
    cursor.execute(step)
"""
DJANGO = """
import os, django
from django.conf import settings
names = {"NAME": "PGDATABASE", "USER": "PGUSER", "HOST": "PGHOST", "PORT": "PGPORT"}
place = {key: os.environ[name] for key, name in names.items()}
settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", **place}})
django.setup()
from django.db import models
class Row(models.Model):
    a = models.IntegerField()
    class Meta:
        app_label, db_table = "shop", "t"
Row.objects.create(a=Row.objects.count() + 1)
"""


@pytest.fixture(scope="module")
def postgres():
    """A server of its own, because the code of other tests would cause more questions."""
    with running_postgres() as server:
        server.ask("CREATE FUNCTION yes() RETURNS BOOL LANGUAGE SQL AS 'SELECT true'")
        yield server


@pytest.fixture
def fresh(postgres):
    """Makes an empty database with the table t, and returns a function that runs SQL in it."""
    postgres.ask("DROP DATABASE IF EXISTS fresh WITH (FORCE)")
    postgres.ask("CREATE DATABASE fresh")

    def prepare(sql):
        url = postgres.urls["plain"].replace("/postgres?", "/fresh?")
        subprocess.run(["psql", "-qv", "ON_ERROR_STOP=1", url], input=sql, text=True, check=True)
        return url

    prepare("CREATE TABLE t (a INT)")
    return prepare


@contextlib.contextmanager
def asking_session(url):
    """Yields a function that runs a query through a proxy that counts writes."""
    with Proxy(url) as proxy:
        proxy.arm(**ANY_TRANSACTION)
        with contextlib.closing(psycopg2.connect(proxy.url)) as link:
            link.autocommit = True
            cursor = link.cursor()

            def ask(sql):
                cursor.execute(sql)
                return cursor.fetchone()[0] if cursor.description else None

            yield ask


@pytest.mark.parametrize("also", ["", " AND yes()"])
def test_a_statement_still_begins_its_own_transaction(postgres, also):
    before = "--before=psql -c 'DELETE FROM t; INSERT INTO t VALUES (1, 50), (2, 50)'"
    check = "--check=test $(psql -Atc 'SELECT sum(a) FROM t') = 100"
    command = sys.executable, "-c", TRANSFER, f"SELECT now() = statement_timestamp(){also}"
    code, said = sweep(postgres, before, check, "--", *command)
    assert code == 0 and "with 1 commit." in said, said


def test_a_block_for_a_rollback_keeps_the_timestamps_of_a_query(postgres):
    with Proxy(postgres.urls["plain"]) as proxy:
        proxy.arm("client.retry")
        sql = "SELECT now() = statement_timestamp() AND yes()"
        assert subprocess.check_output(["psql", proxy.url, "-Atc", sql]) == b"t\n"


@pytest.mark.parametrize("client", ["psql", "django"])
def test_behind_a_pooler_that_allows_no_block_only_rollbacks_are_untested(
    postgres, tmp_path, client
):
    command = {
        "psql": ["psql", "-v", "ON_ERROR_STOP=1", "-cTABLE t", "-cSELECT yes()", f"-c{ADD}"],
        "django": [sys.executable, "-c", DJANGO],
    }[client]
    with pgbouncer(tmp_path, postgres.port, setting="pool_mode = statement") as address:
        url = f"postgresql://root@{address}/postgres"
        done = run(url, "--each-commit", "--each-try", EMPTY, ONCE, "--", *command)
        single = run(url, "--fault=client.retry", "--", *command)
    assert done.returncode == 3 and done.stdout.count(": passed") == 2, done
    for said in (done.stdout, single.stderr):
        assert "the proxy cannot work here" in said and "statement pooling mode" in said, said
    assert single.returncode == 3, single


def test_a_run_that_fails_only_with_questions_names_the_proxy(postgres):
    postgres.ask(
        "CREATE OR REPLACE FUNCTION own_text() RETURNS TEXT LANGUAGE SQL"
        " AS 'SELECT pg_stat_get_activity.query FROM pg_stat_get_activity(pg_backend_pid())'"
    )
    script = f"test \"$(psql -Atc 'SELECT own_text()')\" = 'SELECT own_text()' && psql -c '{ADD}'"
    code, said = sweep(postgres, EMPTY, ONCE, "--", "sh", "-c", script)
    assert code == 3 and "the proxy's questions about writes may have caused this" in said, said
    code, said = sweep(postgres, EMPTY, ONCE, "--", "sh", "-c", f"{script} && false")
    assert code == 3 and "proxy's questions" not in said, said


def test_a_test_case_that_fails_for_a_block_alone_names_the_proxy(postgres):
    """The first UPDATE changes no row, unless it is in a block that began before it."""
    update = "UPDATE t SET a = -1 WHERE now() <> statement_timestamp() AND a = {}"
    fill = "--before=psql -c 'DELETE FROM t; INSERT INTO t VALUES (1, 1)'"
    script = f"psql -c '{update.format(1)}'"
    code, said = sweep(postgres, fill, "--check=true", "--each-try", "--", "sh", "-c", script)
    assert code == 3 and "The proxy had put single statements into transaction blocks" in said, said


def test_a_role_that_may_not_be_asked_names_the_proxy(postgres, fresh):
    postgres.ask("DROP ROLE IF EXISTS limited; CREATE ROLE limited")
    url = fresh(
        "REVOKE EXECUTE ON FUNCTION pg_lock_status FROM PUBLIC;"
        "CREATE FUNCTION yes() RETURNS BOOL LANGUAGE SQL AS 'SELECT true'"
    )
    done = run(url, "--each-commit", "--", "psql", "-cSET ROLE limited", "-cSELECT yes()")
    assert done.returncode == 3 and "a statement that the proxy had added" in done.stdout, done


def test_errors_and_notices_are_those_of_the_clients_own_text(postgres):
    postgres.ask(
        "CREATE TABLE late (a INT);"
        "CREATE FUNCTION warn() RETURNS TRIGGER LANGUAGE plpgsql"
        " AS $$BEGIN RAISE NOTICE 'late'; RETURN NULL; END$$;"
        "CREATE CONSTRAINT TRIGGER warn AFTER INSERT ON late INITIALLY DEFERRED"
        " FOR EACH ROW EXECUTE FUNCTION warn()"
    )
    turns = [
        [query(sql)]
        for sql in (
            "SELECT yes() AND",
            "SELECT yes(), 'never closed",
            "SELECT yes() /* never closed",
            "SELECT 'é', yes(), missing",
            "SELECT yes() -- a comment",
            "SELECT yes(), current_query()",
            "INSERT INTO late SELECT 1 WHERE yes()",
        )
    ]
    for fault in (ANY_TRANSACTION, {"kind": "client.retry", "outcome": 1}):
        with Proxy(postgres.urls["plain"]) as proxy:
            proxy.arm(**fault)
            relayed = replies(postgres, urllib.parse.urlsplit(proxy.url).port, turns)
        assert relayed == replies(postgres, postgres.port, turns)


def test_an_audit_trigger_records_the_clients_own_text(fresh):
    url = fresh(
        "CREATE TABLE audit (sql TEXT);"
        "CREATE FUNCTION note() RETURNS TRIGGER LANGUAGE plpgsql"
        " AS 'BEGIN INSERT INTO audit VALUES (current_query()); RETURN NEW; END';"
        "CREATE TRIGGER note BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION note()"
    )
    with asking_session(url) as ask:
        ask(ADD)
        assert ask("SELECT sql FROM audit") == ADD


def test_plain_statements_get_no_question(fresh):
    """Each question reads pg_foreign_table, and the server counts that within a transaction."""
    scans = "SELECT pg_stat_get_xact_numscans('pg_foreign_table'::regclass)"
    url = fresh("CREATE FUNCTION yes() RETURNS BOOL LANGUAGE SQL AS 'SELECT true'")
    with asking_session(url) as ask:
        ask("BEGIN")
        before = ask(scans)
        for sql in (ADD, "SELECT count(*), now() FROM t", "UPDATE t SET a = 2", "DELETE FROM t"):
            ask(sql)
        assert ask(scans) == before
        ask("SELECT yes()")
        assert ask(scans) > before


def test_a_question_does_not_read_the_list_of_tables(fresh):
    tables = 2000
    rows = (
        "SELECT pg_stat_get_xact_tuples_returned(1259) + pg_stat_get_xact_tuples_fetched(1259)"
        " WHERE yes()"
    )
    url = fresh(
        "CREATE FUNCTION yes() RETURNS BOOL LANGUAGE SQL AS 'SELECT true';"
        + "".join(f"CREATE TABLE t{number} ();" for number in range(tables))
    )
    with asking_session(url) as ask:
        ask("BEGIN")
        before = ask(rows)
        assert ask(rows) - before < tables / 10


PAY = (
    "CREATE FUNCTION pay() RETURNS BOOL LANGUAGE SQL AS 'INSERT INTO t VALUES (1) RETURNING true';"
)
ONE = "CREATE TABLE one AS SELECT 1 AS a;"
DIVERT = (
    "CREATE FUNCTION divert() RETURNS TRIGGER LANGUAGE plpgsql"
    " AS 'BEGIN PERFORM pay(); RETURN NULL; END';"
)
MOOD = "CREATE TYPE mood AS ENUM ('glad'); CREATE TABLE moods AS SELECT 'glad'::mood AS m;"
# The schema after PAY, and statements of which the last pays.
UNNAMED = {
    "a policy": (
        f"{ONE} ALTER TABLE one ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON one USING (pay());"
        "GRANT ALL ON one, t TO pg_monitor",
        "SET ROLE pg_monitor; SELECT a FROM one",
    ),
    "a domain": ("CREATE DOMAIN paid AS INT CHECK (pay())", "SELECT 1::paid"),
    "a cast": (
        f"{MOOD} CREATE FUNCTION f(mood) RETURNS BOOL LANGUAGE SQL AS 'SELECT pay()';"
        "CREATE CAST (mood AS BOOL) WITH FUNCTION f AS IMPLICIT",
        "SELECT 1 FROM moods WHERE m",
    ),
    "an operator behind a keyword": (
        f"{MOOD} CREATE FUNCTION f(mood, INT) RETURNS BOOL LANGUAGE SQL AS 'SELECT pay()';"
        "CREATE OPERATOR = (LEFTARG = mood, RIGHTARG = INT, FUNCTION = f)",
        "SELECT m IN (1) FROM moods",
    ),
    "a built-in function that runs SQL": (
        "CREATE VIEW v AS SELECT pay()",
        "SELECT query_to_xml('TABLE ' || chr(118), true, true, '')",
    ),
    "a name with escapes": ("", r'SELECT U&"\0070\0061y"()'),
    "a name that is not ASCII": ("ALTER FUNCTION pay RENAME TO 払", "SELECT 払()"),
    "a trigger of a partition": (
        f"{DIVERT} CREATE TABLE whole (a INT) PARTITION BY LIST (a);"
        "CREATE TABLE part PARTITION OF whole DEFAULT;"
        "CREATE TRIGGER d BEFORE INSERT ON part FOR EACH ROW EXECUTE FUNCTION divert()",
        "INSERT INTO whole VALUES (1)",
    ),
    "a trigger of a statement": (
        f"{DIVERT} {ONE} CREATE TRIGGER d AFTER DELETE ON one EXECUTE FUNCTION divert()",
        "DELETE FROM one WHERE false",
    ),
    "a view that the command makes": ("", "CREATE TEMP VIEW v AS SELECT pay(); COMMIT; TABLE v"),
    "a view that a function makes": (
        "CREATE FUNCTION make() RETURNS VOID LANGUAGE plpgsql"
        " AS 'BEGIN CREATE TEMP VIEW v AS SELECT pay(); END'",
        "SELECT make(); COMMIT; TABLE v",
    ),
}


@pytest.mark.parametrize("name", UNNAMED)
def test_code_that_a_statement_does_not_name_is_found(fresh, tmp_path, name):
    schema, sql = UNNAMED[name]
    flags = "--each-commit", EMPTY, ONCE, "--set=reply=close"
    done = run(fresh(PAY + schema), *flags, *blind(tmp_path, sql))
    assert done.returncode == 1 and "FAILED 1 of 2" in done.stdout, done


def test_code_that_each_run_gets_from_before_is_found(fresh, tmp_path):
    """The view has another name in each run, but the same shape, because of the many digits."""
    name = f"v$(cat {tmp_path}/time)"
    before = f"date +%s%N >{tmp_path}/time; psql -c 'DELETE FROM t' -c \"CREATE VIEW {name} AS SELECT pay()\""
    script = f'psql -c "TABLE {name}" || psql -c "TABLE {name}"'
    flags = "--each-commit", f"--before={before}", ONCE, "--set=reply=close"
    done = run(fresh(PAY), *flags, "--", "sh", "-c", script)
    assert done.returncode == 1 and "FAILED 1 of 2" in done.stdout, done


def test_code_that_was_made_before_a_fault_is_found_in_an_open_session(fresh):
    with Proxy(fresh("")) as proxy, contextlib.closing(psycopg2.connect(proxy.url)) as link:
        link.autocommit = True
        fresh(PAY)
        proxy.arm("client.retry")
        with pytest.raises(psycopg2.errors.SerializationFailure):
            link.cursor().execute("SELECT pay()")


def test_a_function_that_only_changes_the_catalog_writes(fresh):
    url = fresh("CREATE FUNCTION f() RETURNS VOID LANGUAGE SQL AS 'GRANT ALL ON t TO PUBLIC'")
    done = run(url, "--fault=client.retry", "--", "psql", "-c", "SELECT f()")
    assert "injected by Faultline" in done.stderr, done
