"""The command's other connections stay as they are without the proxy."""

import os
import shutil
import socket
import ssl
import subprocess
import urllib.parse

import pytest

from support import certs
from support.postgres import PASSWORD, Proxy
from test_logins import run

DESCRIBE = (
    "SELECT ssl, current_user, current_database(), current_setting('lock_timeout'),"
    " current_setting('port') FROM pg_stat_ssl WHERE pid = pg_backend_pid()"
)
OTHER = "by_password@localhost:{port}/template1"


@pytest.mark.parametrize(
    ("other", "variables"),
    [
        (
            OTHER,
            {
                "PGPASSWORD": PASSWORD,
                "PGSSLMODE": "verify-full",
                "PGSSLROOTCERT": "{folder}/ca.crt",
            },
        ),
        (OTHER, {"PGPASSWORD": PASSWORD, "PGCHANNELBINDING": "require"}),
        (OTHER + "?sslmode=require", {"PGPASSFILE": "{home}/passwords"}),
        (OTHER + "?sslmode=verify-ca", {"PGPASSWORD": PASSWORD, "HOME": "{home}"}),
        (
            "by_certificate@localhost:{port}/template1",
            {"PGSSLCERT": "{client}.crt", "PGSSLKEY": "{client}.key"},
        ),
        ("localhost", {"PGPORT": "{port}", "PGUSER": "root", "PGDATABASE": "template1"}),
        ("/template1", {"PGPORT": "{port}", "PGUSER": "root", "PGHOST": "{folder}"}),
        ("root@/template1?host={folder}", {"PGPORT": "{port}"}),
        ("?service=queue", {"PGSERVICEFILE": "{home}/services"}),
        ("localhost/template1", {"PGSERVICE": "strict", "PGSERVICEFILE": "{home}/services"}),
        ("root@queue.invalid:{port}/template1", {"PGHOSTADDR": "127.0.0.1"}),
        ("host=localhost dbname=template1", {"PGPORT": "{port}", "PGUSER": "root"}),
    ],
)
def test_another_database_is_reached_as_without_the_proxy(postgres, tmp_path, other, variables):
    (tmp_path / "passwords").write_text(f"*:*:template1:by_password:{PASSWORD}")
    (tmp_path / "passwords").chmod(0o600)
    (tmp_path / "services").write_text(
        f"[queue]\nhost=localhost\nport={postgres.port}\nuser=root\ndbname=template1\n"
        f"[strict]\nport={postgres.port}\nuser=by_password\npassword={PASSWORD}\n"
        f"sslmode=verify-full\nsslrootcert={postgres.folder}/ca.crt\n"
    )
    (tmp_path / ".postgresql").mkdir()
    shutil.copy(postgres.folder / "ca.crt", tmp_path / ".postgresql/root.crt")
    client = postgres.folder / "client.by_certificate"
    parts = {"port": postgres.port, "folder": postgres.folder, "home": tmp_path, "client": client}
    variables = variables | {"QUEUE_URL": other if " " in other else f"postgresql://{other}"}
    variables = {name: value.format(**parts) for name, value in variables.items()}
    script = f'psql "$QUEUE_URL" -Atc "{DESCRIBE}"'
    expected = subprocess.check_output(["sh", "-c", script], env=os.environ | variables, text=True)
    postgres.ask("DROP USER IF EXISTS shop; CREATE USER shop PASSWORD 'of-the-shop'")
    url = f"postgresql://shop:of-the-shop@localhost:{postgres.port}/postgres?options=-c%20lock_timeout%3D7"
    own = "-Atc \"SELECT current_user, current_setting('lock_timeout')\""
    script += f' && psql {own} && psql "$DATABASE_URL" {own}'
    done = run(url, "--", "sh", "-c", script, **variables)
    assert done.stdout == expected + "shop|7ms\n" * 2, done


def test_a_url_that_only_follows_the_variables_leads_to_the_proxy(postgres):
    command = "--", "sh", "-c", 'psql "$SAME" -c "INSERT INTO t (a) VALUES (1)"'
    done = run(
        postgres.urls["plain"], "--fault=client.retry", *command, SAME="postgresql:///postgres"
    )
    assert "injected by Faultline" in done.stderr, done


@pytest.mark.parametrize(
    "same",
    [
        "postgresql://root@localhost:{port}/postgres?sslmode=disable",
        "postgres://root@127.0.0.1:{port}/postgres",
        "postgresql://root@/postgres?host={folder}&port={port}",
        "host=localhost port={port} user=root dbname=postgres",
        "host=other.invalid hostaddr=127.0.0.1 port={port} user=root dbname=postgres",
        "postgresql://root@127.0.0.1:1,127.0.0.1:{port}/postgres",
        "postgresql://by_password:{password}@localhost:{port}/postgres"
        "?sslmode=verify-full&sslrootcert={folder}/ca.crt",
        "host=localhost port={port} user=by_password password={password} dbname=postgres",
        "postgresql+psycopg://root@localhost:{port}/postgres",
        "jdbc:postgresql://localhost:{port}/postgres?user=root",
    ],
)
def test_each_url_of_the_same_database_leads_to_the_proxy(postgres, same):
    url = same.format(port=postgres.port, folder=postgres.folder, password=PASSWORD)
    for_psql = "$(echo \"$PAYMENTS\" | sed 's/^jdbc://; s/+psycopg//')"
    command = "--", "sh", "-c", f'psql "{for_psql}" -c "INSERT INTO t (a) VALUES (1)"'
    done = run(postgres.urls["plain"], "--fault=client.retry", *command, PAYMENTS=url)
    assert "injected by Faultline" in done.stderr, done


@pytest.mark.parametrize(("database", "is_ours"), [("postgres", True), ("template1", False)])
def test_a_host_and_a_port_of_the_same_database_lead_to_the_proxy(postgres, database, is_ours):
    variables = {"DB_HOST": "localhost", "DB_PORT": str(postgres.port), "DB_NAME": database}
    script = "psql -h $DB_HOST -p $DB_PORT $DB_NAME -c '' && test $DB_PORT = $PGPORT && echo ours"
    done = run(postgres.urls["plain"], "--", "sh", "-c", script, **variables)
    assert (done.stdout, done.stderr) == ("ours\n" if is_ours else "", ""), done


def test_the_settings_of_other_programs_stay(postgres):
    ours = {"PGHOST": "localhost", "PGPORT": str(postgres.port), "PGDATABASE": "postgres"}
    others = {"CACHE": "host=localhost", "QUEUE": f"amqp://localhost:{postgres.port}/postgres"}
    done = run(postgres.urls["plain"], "--", "printenv", *others, **ours, **others)
    assert done.stdout.split() == list(others.values()), done


def test_a_rule_that_refuses_another_database_still_does(postgres):
    other = f"postgresql://root@localhost:{postgres.port}/template1"
    rules = {
        "PGSSLMODE": "verify-full",
        "PGSSLROOTCERT": f"{postgres.folder}/client.by_certificate.crt",
    }
    done = run(postgres.urls["password"], "--", "psql", other, "-c", "", **rules)
    assert "certificate verify failed" in done.stderr, done


def test_a_client_with_a_revocation_list_verifies_the_proxy_and_other_servers(postgres, tmp_path):
    (tmp_path / "index").touch()
    (tmp_path / "ca.conf").write_text("[ca]\ndefault_ca = own\n[own]\ndatabase = index\n")
    other = certs.make_authority(tmp_path / "other")
    sign = ["openssl", "ca", "-config", "ca.conf", "-md", "sha256", "-gencrl", "-crldays", "1"]
    sign += ["-cert", other / "ca.crt", "-keyfile", other / "ca.key", "-out", "list"]
    subprocess.run(sign, cwd=tmp_path, check=True, capture_output=True)
    rules = {"PGSSLROOTCERT": f"{postgres.folder}/ca.crt", "PGSSLCRL": f"{tmp_path}/list"}
    script = "for port in $PGPORT $0; do psql sslmode=verify-full -p$port -Atc 'SELECT 1'; done"
    done = run(postgres.urls["plain"], "--", "sh", "-c", script, str(postgres.port), **rules)
    # The list says nothing about the server's own CA, so the direct connection is still refused.
    assert done.stdout == "1\n" and "certificate verify failed" in done.stderr, done


def test_scram_lets_in_only_a_password_that_the_proxy_knows(postgres):
    command = "--", "sh", "-c", "PGPASSWORD=guessed psql -c ''"
    done = run(postgres.urls["password"], *command, PGCHANNELBINDING="require")
    assert "wrong password" in done.stderr, done


def test_a_client_may_begin_with_the_handshake_of_tls(postgres):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    context.set_alpn_protocols(["postgresql"])
    with Proxy(postgres.urls["plain"]) as proxy:
        at = "127.0.0.1", urllib.parse.urlsplit(proxy.url).port
        with context.wrap_socket(socket.create_connection(at, 60)) as link:
            link.sendall(b"\0\0\0\x25\0\3\0\0user\0root\0database\0postgres\0\0")
            assert (link.selected_alpn_protocol(), link.recv(1)) == ("postgresql", b"R")
