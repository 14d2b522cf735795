"""A URL means to the proxy what it means to psql."""

import contextlib
import os
import select
import shutil
import signal
import socket
import ssl
import subprocess
import threading
import urllib.parse

import pytest

from postgres_container import BINARIES
from support import network
from support.cluster import free_ports, until
from support.postgres import PASSWORD
from test_logins import run

THROUGH = "--", "sh", "-c", 'psql "$DATABASE_URL" -Atc "$0"'


@pytest.mark.parametrize(
    "password",
    [
        "blue\u00a0door",
        "so\u00adft¼",
        "a\u0308",
        "\uff21\uff22",
        "\u00ad",
        "bell\u0007\u00a0",
        "🔑\u00a0",
    ],
)
def test_a_password_is_prepared_as_psql_prepares_it(postgres, password):
    postgres.ask(f"DROP USER IF EXISTS odd; CREATE USER odd PASSWORD '{password}'")
    url = postgres.urls["plain"].replace("root", f"odd:{urllib.parse.quote(password)}")
    subprocess.run(["psql", url, "-c", ""], check=True)
    assert run(url, *THROUGH, "SELECT current_user").stdout == "odd\n"


@contextlib.contextmanager
def second_server(postgres, name, *flags):
    """Runs a standby of `postgres`, and yields its port."""
    [port] = free_ports(1)
    how = {"user": "nobody" if os.geteuid() == 0 else None, "cwd": postgres.folder}
    copy = [f"{BINARIES}/pg_basebackup", "-Uroot", f"-h{postgres.folder}", f"-p{postgres.port}"]
    subprocess.run([*copy, "-RN", "-cfast", f"-D{name}"], check=True, **how)
    command = [f"{BINARIES}/postgres", f"-D{name}", f"-p{port}", f"-k{postgres.folder}"]
    command += ["--max-prepared-transactions=4", *flags]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL, **how) as server:
        try:
            ask = ["psql", f"-h{postgres.folder}", f"-p{port}", "-Uroot", "postgres", "-c", ""]
            until(lambda: subprocess.call(ask) == 0, 120, "the standby has started")
            yield port
        finally:
            server.send_signal(signal.SIGQUIT)


def test_several_hosts_lead_to_the_server_that_psql_chooses(postgres):
    [closed], which = free_ports(1), "SELECT current_setting('port')"
    with second_server(postgres, "standby") as standby:
        for ports in ([closed, standby, postgres.port], [postgres.port, standby], [postgres.port]):
            hosts = ",".join(f"127.0.0.1:{port}" for port in ports)
            for wanted in (
                "any",
                "read-write",
                "read-only",
                "primary",
                "standby",
                "prefer-standby",
            ):
                url = f"postgresql://root@{hosts}/postgres?target_session_attrs={wanted}"
                direct = subprocess.run(
                    ["psql", url, "-Atc", which], capture_output=True, text=True, check=False
                )
                done = run(url, f'--before=psql -Atc "{which}"', *THROUGH, which)
                if direct.returncode == 0:
                    assert (done.returncode, done.stdout) == (0, direct.stdout * 2), done
                else:
                    assert done.returncode == 3 and "target_session_attrs" in done.stderr, done


def test_jdbc_chooses_among_hosts_in_its_own_words(postgres):
    which = "--", "psql", "-Atc", "SELECT current_setting('port')"
    with second_server(postgres, "secondary") as standby:
        primary = postgres.port
        for ports, wanted, expected in (
            ([standby, primary], "any", standby),
            ([standby, primary], "primary", primary),
            ([standby, primary], "master", primary),
            ([standby, primary], "preferPrimary", primary),
            ([standby, primary], "primary&loadBalanceHosts=true", primary),
            ([primary, standby], "secondary", standby),
            ([primary, standby], "preferSlave", standby),
            ([primary], "preferSecondary", primary),
            ([standby], "preferPrimary", standby),
            ([standby], "primary", None),
        ):
            hosts = ",".join(f"127.0.0.1:{port}" for port in ports)
            url = f"jdbc:postgresql://{hosts}/postgres?user=root&targetServerType={wanted}"
            done = run(url, *which)
            if expected:
                assert done.stdout == f"{expected}\n", done
            else:
                assert done.returncode == 3 and "targetServerType=primary" in done.stderr, done


@pytest.mark.parametrize(
    ("parameters", "named"),
    [
        ("targetServerType=preferSyncSecondary", "targetServerType"),
        ("target_server_type=nearest", "targetServerType"),
        ("targetServerType=primary&target_session_attrs=standby", "targetServerType"),
        ("loadBalanceHosts=sometimes", "loadbalancehosts"),
        ("load-balance=only-rr", "load-balance"),
        ("topology_keys=a.b.c", "topology_keys"),
        ("host=127.0.0.1:1&host=127.0.0.1:2", "host"),
    ],
)
def test_another_choice_among_hosts_is_refused_by_name(postgres, parameters, named):
    done = run(f"{postgres.urls['plain']}&{parameters}", "--", "true")
    assert done.returncode == 2 and f"cannot honour this {named};" in done.stderr, done


@pytest.mark.parametrize(
    ("login", "wanted", "is_allowed"),
    [
        ("password", "scram-sha-256", True),
        ("password", "!md5,!password", True),
        ("password", "md5,none", False),
        ("password", "!scram-sha-256", False),
        ("plain", "none", True),
        ("plain", "scram-sha-256", False),
        ("plain", "!none", False),
    ],
)
def test_require_auth_holds_in_the_url_and_in_its_variable(postgres, login, wanted, is_allowed):
    url = postgres.urls[login]
    for done in (
        run(f"{url}&require_auth={wanted}", *THROUGH, ""),
        run(url, *THROUGH, "", PGREQUIREAUTH=wanted),
    ):
        assert done.returncode == (0 if is_allowed else 3), done
        assert is_allowed or "require_auth forbids" in done.stderr, done


@contextlib.contextmanager
def serving(serve, host="127.0.0.1"):
    """Gives each connection to `serve` on a thread, and yields the port."""

    def one(link):
        with link, contextlib.suppress(OSError):
            serve(link)

    def accept():
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=one, args=[listener.accept()[0]], daemon=True).start()

    with socket.create_server((host, 0)) as listener:
        threading.Thread(target=accept, daemon=True).start()
        yield listener.getsockname()[1]
        listener.shutdown(socket.SHUT_RDWR)


def test_direct_tls_reaches_a_server_that_takes_nothing_else(postgres):
    """PostgreSQL takes direct TLS from version 17 on, so a front ends it for the older one."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(postgres.folder / "node.crt", postgres.folder / "node.key")
    context.set_alpn_protocols(["postgresql"])

    def front(link):
        server = socket.create_connection(("127.0.0.1", postgres.port))
        with server, context.wrap_socket(link, server_side=True) as client:
            other = {client: server, server: client}
            while client.selected_alpn_protocol() == "postgresql":
                ready = select.select(other, [], [])[0][0]
                if not (data := ready.recv(65536)):
                    break
                other[ready].sendall(data)

    with serving(front) as port:
        url = f"postgresql://root@localhost:{port}/postgres?sslnegotiation=direct&sslmode="
        verified = f"{url}verify-full&sslrootcert={postgres.folder}/"
        for good in (url + "require", verified + "ca.crt"):
            assert run(good, *THROUGH, "SELECT 1").stdout == "1\n"
        assert "verify failed" in run(verified + "client.by_certificate.crt").stderr
        assert "needs sslmode=require" in run(url + "prefer").stderr


def test_hostaddr_is_dialled_and_the_certificate_is_checked_against_the_name(postgres):
    rest = f"port={postgres.port} user=root dbname=postgres sslmode=verify-full"
    rest += f" sslrootcert={postgres.folder}/ca.crt"
    where = "SELECT inet_server_addr()"
    # Only the second name is in the certificate, and the server does not listen on 127.0.0.2.
    good = f"host=other.invalid,localhost hostaddr=127.0.0.2,127.0.0.1 {rest}"
    done = run(good, f"--before=psql -Atc '{where}'", *THROUGH, where)
    assert done.stdout == "127.0.0.1\n" * 2, done
    assert "refused" in run(f"host=localhost hostaddr=127.0.0.2 {rest}", "--", "true").stderr
    wrong_name = run(f"host=other.invalid hostaddr=127.0.0.1 {rest}", "--", "true")
    assert "does not match host name" in wrong_name.stderr, wrong_name


def test_a_url_takes_what_it_lacks_from_the_service_in_our_variables(postgres, tmp_path):
    (tmp_path / "services").write_text(f"[shop]\nhost=localhost\nport={postgres.port}\nuser=root\n")
    service = {"PGSERVICE": "shop", "PGSERVICEFILE": str(tmp_path / "services")}
    done = run("postgresql:///postgres", *THROUGH, "SELECT current_setting('port')", **service)
    assert done.stdout == f"{postgres.port}\n", done


def test_sslcertmode_decides_about_the_clients_certificate(postgres):
    with_one, without = (
        postgres.urls[name] + "&sslcertmode=" for name in ("certificate", "password")
    )
    assert run(with_one + "require", *THROUGH, "").returncode == 0
    assert "requires a valid client certificate" in run(with_one + "disable").stderr
    assert "no client certificate" in run(without + "require").stderr


@pytest.mark.parametrize(
    "option",
    [
        "gssencmode=require",
        "requirepeer=postgres",
        "require_auth=!md5,none",
        "target_session_attrs=x",
    ],
)
def test_what_cannot_be_honoured_is_refused_by_name(postgres, option):
    done = run(f"{postgres.urls['plain']}&{option}", "--", "true")
    assert done.returncode == 2 and f"this {option.partition('=')[0]};" in done.stderr, done


def test_channel_binding_takes_the_hash_of_an_rsa_pss_signature(postgres):
    files = [postgres.folder / f"pss.{kind}" for kind in ("key", "crt")]
    make = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost"]
    make += ["-sha384", "-sigopt", "rsa_padding_mode:pss", "-keyout", files[0], "-out", files[1]]
    subprocess.run(make, check=True, capture_output=True)
    shutil.chown(files[0], postgres.folder.owner())
    flags = "-l", f"--ssl-key-file={files[0]}", f"--ssl-cert-file={files[1]}"
    with second_server(postgres, "pss", *flags) as port:
        url = (
            f"postgresql://by_password:{PASSWORD}@localhost:{port}/postgres?channel_binding=require"
        )
        assert run(url, *THROUGH, "SELECT 1").stdout == "1\n"


@pytest.mark.skipif(bool(network.why_not()), reason=str(network.why_not()))
def test_beyond_loopback_a_password_goes_without_tls_only_if_sslmode_says_so():
    heard = []

    def decline_tls(link):
        while link.recv(1000)[4:6] != b"\0\3":
            link.sendall(b"N")
        link.sendall(b"R\0\0\0\x08\0\0\0\3")
        heard.append(PASSWORD.encode() in link.recv(1000))

    with contextlib.closing(network.Network(0)):
        for host, query, variables, is_sent in (
            ("10.77.0.254", "", {}, False),
            ("10.77.0.254", "?sslmode=prefer&require_auth=scram-sha-256", {}, False),
            ("10.77.0.254", "?sslmode=prefer", {}, True),
            ("10.77.0.254", "", {"PGSSLMODE": "disable"}, True),
            ("127.0.0.1", "", {}, True),
        ):
            with serving(decline_tls, host) as port:
                done = run(f"postgresql://app:{PASSWORD}@{host}:{port}/shop{query}", **variables)
                until(lambda: heard, 60, "the login has ended")
            assert heard.pop() == is_sent, done
