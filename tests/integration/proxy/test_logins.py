"""Ordinary applications fit `faultline proxy`: their roles, their URLs, their TLS, their set-up."""

import contextlib
import os
import pathlib
import shutil
import socket
import struct
import subprocess
import sys
import urllib.parse

import psycopg
import pytest

from support.cluster import BIN, free_ports, until
from support.postgres import PASSWORD, Proxy

WHO = "SELECT current_user"
SECOND = "the password of another role"


def run(url, *words, **variables):
    command = [BIN / "faultline", "proxy", "--url", url, *words]
    how = {"capture_output": True, "text": True, "timeout": 300, "env": os.environ | variables}
    done = subprocess.run(command, check=False, **how)
    assert PASSWORD not in done.stdout + done.stderr
    return done


def ask(url, statement, **more):
    with contextlib.closing(psycopg.connect(url, autocommit=True, **more)) as link:
        return link.execute(statement).fetchone()[0]


@pytest.fixture(scope="module", autouse=True)
def second_role(postgres):
    postgres.ask(f"CREATE USER second PASSWORD '{SECOND}'")


@pytest.mark.parametrize("login", ["plain", "password", "certificate"])
def test_a_second_role_logs_in_as_it_does_without_the_proxy(postgres, login):
    with Proxy(postgres.urls[login]) as proxy:
        assert ask(proxy.url, WHO, user="second", password=SECOND) == "second"
        assert ask(proxy.url, WHO, user="root", password="") == "root"
        with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
            ask(proxy.url, WHO, user="second", password="guessed")


def test_a_role_that_the_server_turns_away_gets_the_servers_reason(postgres):
    with Proxy(f"host={postgres.folder} port={postgres.port} user=root dbname=postgres") as proxy:
        with pytest.raises(psycopg.OperationalError, match="no pg_hba.conf entry"):
            ask(proxy.url, WHO, user="second")


@pytest.mark.parametrize("source", ["variable", "file", "certificate"])
def test_our_credentials_serve_only_those_with_the_proxys_password(
    postgres, source, tmp_path, monkeypatch
):
    url, role = postgres.urls["plain"].replace("disable", "require"), "by_password"
    with monkeypatch.context() as patch:
        if source == "variable":
            patch.setenv("PGPASSWORD", PASSWORD)
        elif source == "file":
            (tmp_path / "pgpass").write_text(f"*:*:*:by_password:{PASSWORD}")
            (tmp_path / "pgpass").chmod(0o600)
            patch.setenv("PGPASSFILE", str(tmp_path / "pgpass"))
        else:
            role = "by_certificate"
            url = postgres.urls["certificate"].replace("//by_certificate", "//root")
        started = Proxy(url)
    with started as proxy:
        assert ask(proxy.url, WHO, user=role) == role
        for password in ("", "guessed"):
            with pytest.raises(psycopg.OperationalError):
                ask(proxy.url, WHO, user=role, password=password)


@pytest.mark.parametrize(
    "query", ["", "sslmode=require", "ssl=require", "schema=a", "options=-c%20lock_timeout%3D7"]
)
@pytest.mark.parametrize("scheme", ["postgres", "postgis", "postgresql+asyncpg"])
def test_the_commands_url_has_the_scheme_and_the_parameters_of_ours(postgres, scheme, query):
    with Proxy(f"{scheme}://root@localhost:{postgres.port}/postgres?{query}".rstrip("?")) as proxy:
        given = urllib.parse.urlsplit(proxy.url)
        assert (given.scheme, given.query) == (scheme, query.replace("require", "disable"))


@pytest.mark.parametrize(
    ("form", "is_encrypted"),
    [
        ("postgresql://root@{}:{}/postgres?TimeZone=Asia/Tokyo&a=%2f&sslmode=disable", False),
        ("jdbc:postgresql://{}:{}/postgres?user=root&ApplicationName=Night+Job&ssl=false", False),
        ("host={} user=root  dbname='postgres' TimeZone=Asia/Tokyo port={} sslmode=require", True),
        ("postgres://root@{}:{}/postgres?sslmode=no-verify", True),
        ("postgres://root@{}:{}/postgres?ssl=no-verify", True),
        ("postgres://root@{}:{}/postgres?sslmode=require&sslaccept=accept_invalid_certs", True),
        ("postgres://root@{}:{}/postgres?ssl=true&sslfactory=a.ssl.NonValidatingFactory", True),
    ],
)
def test_only_the_address_of_the_url_changes(postgres, form, is_encrypted):
    asked = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
    script = f'echo $PGPORT; echo "$DATABASE_URL"; psql -Atc "{asked}"'
    done = run(form.format("localhost", postgres.port), "--", "sh", "-c", script)
    port, url, ssl = done.stdout.splitlines()
    assert (url, ssl == "t") == (form.format("127.0.0.1", port), is_encrypted)


def test_a_setting_of_tls_is_honoured_or_gets_advice(postgres):
    url = postgres.urls["plain"].removesuffix("sslmode=disable")
    as_node = "--", "psql", "sslmode=require", "-c", ""  # psql does not know node-postgres' mode.
    assert run(url, *as_node, PGSSLMODE="no-verify").returncode == 0
    assert "certificate verify failed" in run(url + "sslmode=require&sslaccept=strict").stderr
    assert "write sslmode=require" in run(url + "ssl=true&sslfactory=com.shop.Pinned").stderr
    bound = postgres.urls["password"] + "&channel_binding=require"
    assert run(bound, "--", "sh", "-c", 'psql "$DATABASE_URL" -c ""').returncode == 0
    assert "does not offer it" in run(url + "channel_binding=require").stderr


@pytest.mark.skipif(not shutil.which("pgbouncer"), reason="needs PgBouncer")
@pytest.mark.parametrize("method", ["plain", "md5", "scram-sha-256"])
def test_a_pooler_gets_the_login_that_jdbc_sends(postgres, method):
    [port], folder = free_ports(1), postgres.folder
    (folder / "users").write_text(f'"root" "{PASSWORD}"')
    (folder / "pooler.ini").write_text(
        f"[databases]\n* = host=127.0.0.1 port={postgres.port}\n[pgbouncer]\nunix_socket_dir =\n"
        f"listen_addr = 127.0.0.1\nlisten_port = {port}\nauth_type = {method}\nauth_file = users\n"
    )
    login = b"\0\3\0\0user\0root\0database\0postgres\0DateStyle\0ISO\0TimeZone\0Asia/Tokyo\0\0"
    how = {"cwd": folder, "user": "nobody" if os.geteuid() == 0 else None}
    with subprocess.Popen([shutil.which("pgbouncer"), "-q", "pooler.ini"], **how) as pooler:
        try:
            url = f"postgresql://root:{PASSWORD}@127.0.0.1:{port}/postgres"
            until(lambda: subprocess.call(["psql", url, "-c", ""]) == 0, 60, "it listens")
            with Proxy(url) as proxy:
                at = "127.0.0.1", urllib.parse.urlsplit(proxy.url).port
                with socket.create_connection(at, 60) as link, link.makefile("rb") as replies:
                    link.sendall(struct.pack(">I", len(login) + 4) + login)
                    replies.read(9)
                    answer = PASSWORD.encode() + b"\0"
                    link.sendall(struct.pack(">cI", b"p", len(answer) + 4) + answer)
                    said = b""
                    while not said.endswith(b"Z\0\0\0\5I") and (more := replies.read1()):
                        said += more
        finally:
            pooler.kill()
    assert b"TimeZone\0Asia/Tokyo\0" in said, said


@pytest.mark.parametrize("form", ["postgresql://root@{0}:{1}/postgres", "host={2} port={1}"])
def test_the_url_may_name_a_unix_socket(postgres, form):
    folder = str(postgres.folder)
    url = form.format(urllib.parse.quote(folder, safe=""), postgres.port, folder)
    local = "psql -Atc 'SELECT inet_client_addr() IS NULL'"
    done = run(
        url, "--before", local, "--", "sh", "-c", local, PGUSER="root", PGDATABASE="postgres"
    )
    assert (done.returncode, done.stdout) == (0, "t\nt\n"), done


def test_a_url_without_a_host_means_what_it_means_to_psql(postgres):
    place = {"PGHOST": str(postgres.folder), "PGPORT": str(postgres.port)}
    done = run(
        "postgresql://root@/postgres", "--", "psql", "-Atc", "SELECT inet_client_port()", **place
    )
    assert (done.returncode, done.stdout) == (0, "\n"), done


VERIFYING = """
import asyncio, os, asyncpg, psycopg
url = os.environ["DATABASE_URL"]
for mode in ("require", "verify-ca", "verify-full"):
    with psycopg.connect(url, sslmode=mode) as link:
        print(link.pgconn.ssl_in_use)
async def main():
    link = await asyncpg.connect(url, ssl=True)  # It verifies with the system's CAs.
    try:
        await link.execute("SELECT pg_sleep(600)", timeout=0.2)  # It cancels over TLS.
    except asyncio.TimeoutError:
        print(await link.fetchval("SELECT true"))
asyncio.run(main())
"""


@pytest.mark.parametrize("login", ["plain", "password"])
def test_a_client_may_insist_on_tls_and_verify_it(postgres, login):
    # Without the proxy too, libpq verifies only if the URL or this variable names a CA.
    roots = {"PGSSLROOTCERT": f"{postgres.folder}/ca.crt"} if login == "plain" else {}
    done = run(postgres.urls[login], "--", sys.executable, "-c", VERIFYING, **roots)
    assert (done.returncode, done.stdout) == (0, "True\n" * 4), done


def test_large_values_faults_and_a_client_that_leaves_pass_the_clients_tls(postgres):
    with Proxy(postgres.urls["password"]) as proxy:
        with contextlib.closing(psycopg.connect(proxy.url, sslmode="require")) as link:
            large = os.urandom(20_000_000)
            assert link.execute("SELECT %b", [large], binary=True).fetchone() == (large,)
            proxy.arm(reply="error", count=1)
            link.execute("INSERT INTO t (a) VALUES (1)")
            with pytest.raises(psycopg.errors.StatementCompletionUnknown):
                link.commit()
        flood = "COPY (SELECT generate_series(1, 1000000000000)) TO STDOUT"
        command = ["psql", proxy.url.replace("disable", "require"), "-c", flood]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as reader:
            reader.stdout.read(1_000_000)
            reader.kill()
        copying = "SELECT 1 FROM pg_stat_activity WHERE query LIKE 'COPY%'"
        until(lambda: not postgres.ask(copying), 60, "its session has ended")
        assert ask(proxy.url, "SELECT 1") == 1


def test_before_may_create_the_database_and_the_role(postgres):
    url = f"postgresql://newcomer:{PASSWORD}@localhost:{postgres.port}/fresh"
    before = (
        "psql -qU root postgres -c 'DROP DATABASE IF EXISTS fresh' -c 'DROP USER IF EXISTS newcomer'"
        " -c \"CREATE USER newcomer PASSWORD '$PGPASSWORD'\" -c 'CREATE DATABASE fresh OWNER newcomer'"
        " && psql -qc 'CREATE TABLE seats (n INT PRIMARY KEY)'"
    )
    command = "--check=true", "--", "psql", "-c", "INSERT INTO seats VALUES (1)"
    done = run(url, "--before=true", *command)
    assert done.returncode == 3 and "cannot log in at" in done.stdout + done.stderr, done
    done = run(url, "--each-commit", "--before", before, *command)
    assert done.returncode == 0, done


def test_before_keeps_the_password_file_for_another_role(postgres, tmp_path):
    file = tmp_path / "pgpass"
    file.write_text(f"*:*:*:by_password:{PASSWORD}\n*:*:*:second:{SECOND}\n")
    file.chmod(0o600)
    url = postgres.urls["password"].replace(f":{PASSWORD}", "") + f"&passfile={file}"
    done = run(url, "--before", f"psql -U second -Atc '{WHO}'", "--", "psql", "-Atc", WHO)
    assert (done.returncode, done.stdout) == (0, "second\nby_password\n"), done


def test_a_service_in_our_variables_does_not_lead_before_to_another_database(postgres, tmp_path):
    (tmp_path / "services").write_text("[other]\ndbname=template1\n")
    service = {"PGSERVICE": "other", "PGSERVICEFILE": str(tmp_path / "services")}
    before = "--before=psql -Atc 'SELECT current_database()'"
    assert run(postgres.urls["plain"], before, "--", "true", **service).stdout == "postgres\n"


def test_no_password_shows_in_the_output_of_a_sweep(postgres):
    url = postgres.urls["password"] + "&sslpassword=of%2fthe%20key"
    before = 'echo "$DATABASE_URL" | tr "=:" "  "; echo "$PGPASSWORD" of/the key; false'
    done = run(url, "--each-commit", "--before", before, "--", "true")
    assert done.stdout.count("[secret]") == 4 and "key" not in done.stdout, done


def test_no_password_shows_in_the_list_of_processes(postgres):
    keywords = f"host=localhost port={postgres.port} user=by_password dbname=postgres password="
    for url in (postgres.urls["password"], keywords + PASSWORD):
        with Proxy(url) as proxy:
            title = pathlib.Path(f"/proc/{proxy.process.pid}/cmdline").read_text()
            assert "by_password" in title and PASSWORD not in title + proxy.url


def test_a_setting_with_a_plus_sign_reaches_both_kinds_of_server(postgres, simulated):
    for url in (postgres.urls["plain"], simulated):
        done = run(url, "--", "psql", "-Atc", "SHOW timezone", PGTZ="Etc/GMT+5")
        assert done.stdout == "Etc/GMT+5\n", done
