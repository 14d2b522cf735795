"""Connection URLs, certificates as Kubernetes mounts them, and what wins where settings differ."""

import contextlib
import os
import pathlib
import shutil
import ssl
import subprocess
import urllib.parse

import pytest

import picture
import wire
from cluster import BIN, HOST, Daemon, free_ports, until
from launched import Launched
from pipes import pipe_with
from secure_cluster import SecureCluster

PASSWORD = "planted/p@ss,wo:rd%"
ESCAPED = urllib.parse.quote(PASSWORD, safe=",:")


@pytest.fixture(scope="module")
def secure(tmp_path_factory):
    cluster = SecureCluster(tmp_path_factory.mktemp("connecting"), nodes=1)
    try:
        cluster.start()
        for user in ("mon", "renewed"):
            assert cluster.as_root(f"CREATE USER {user} WITH PASSWORD '{PASSWORD}'")
            assert cluster.as_root(f"GRANT admin TO {user}")
        cluster.certificates.client("mon")
        yield cluster
    finally:
        cluster.close()


def url_of(secure, login=f"mon:{ESCAPED}", query=None):
    query = query or f"sslmode=verify-full&sslrootcert={secure.certs}/ca.crt"
    return f"postgresql://{login}@{secure.sql[0]}/defaultdb?{query}"


def run(program, *words, **variables):
    done = subprocess.run(
        [BIN / program, *words],
        capture_output=True,
        text=True,
        timeout=90,
        env={**os.environ, **variables},
    )
    assert "planted" not in done.stdout + done.stderr, done
    return done


def doctor(*words, **variables):
    return run("faultline", "doctor", "--timeout=30s", *words, **variables)


def source(state, name):
    return next(each for each in state["sources"] if each["name"] == name)


def gets_in(done):
    return "source gossip is read" in done.stdout


@contextlib.contextmanager
def exporter(directory, *flags):
    [port] = free_ports(1)
    argv = [str(BIN / "faultline-exporter"), f"--web.listen-address={HOST}:{port}", *flags]
    daemon = Daemon("exporter", directory, [*argv, "--log.level=debug"], port).start()
    try:
        yield daemon
    finally:
        daemon.stop()
    assert "planted" not in daemon.log.read_text()


def kubernetes_secret(secure, folder, names=("ca.crt", "tls.crt", "tls.key")):
    """Symbolic links to files that everybody may read."""
    (folder / "..data").mkdir(parents=True)
    for name in names:
        shutil.copy(secure.certs / name.replace("tls", "client.mon"), folder / "..data" / name)
        (folder / "..data" / name).chmod(0o644)
        (folder / name).symlink_to(f"..data/{name}")
    return f"--cockroach.certs-dir={folder}"


def test_a_url_is_taken_wherever_an_address_is(secure):
    url = url_of(secure)
    by_certificate = url_of(
        secure,
        "mon",
        f"sslrootcert={secure.certs}/ca.crt&sslcert={secure.certs}/client.mon.crt"
        f"&sslkey={secure.certs}/client.mon.key&options=-c%20timezone%3DUTC",
    )
    for done in (
        doctor("--url", url),
        doctor(f"--cockroach.sql={url}"),
        doctor(COCKROACH_URL=url),
        doctor(FAULTLINE_COCKROACH_SQL=url),
        doctor("--url", by_certificate),
        doctor("--url", url_of(secure, query="sslmode=require")),
    ):
        assert gets_in(done), done


def test_the_key_of_a_url_may_be_a_pipe_also_for_the_exporter_of_up(secure, tmp_path):
    def url_with_pipe(name):
        key = pipe_with(tmp_path / name, (secure.certs / "client.mon.key").read_text())
        files = f"sslrootcert={secure.certs}/ca.crt&sslcert={secure.certs}/client.mon.crt"
        return url_of(secure, "mon", f"{files}&sslkey={key}")

    assert gets_in(doctor("--url", url_with_pipe("for-doctor")))
    for name, flags, variables in [
        ("flag", [f"--url={url_with_pipe('for-flag')}"], {}),
        ("variable", [], {"COCKROACH_URL": url_with_pipe("for-variable")}),
    ]:
        up = Launched(tmp_path / name, "up", *flags, HOME=tmp_path, **variables)
        try:
            up.start().await_line("It sees 1 node")
        finally:
            up.close()


def test_the_key_of_the_gate_may_be_a_pipe(secure, tmp_path):
    [port] = free_ports(1)
    (tmp_path / "token").write_text("t" * 32)
    (tmp_path / "kubeconfig").write_text(
        "{current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}],"
        f" clusters: [{{name: c, cluster: {{server: 'http://{HOST}:1'}}}}],"
        " users: [{name: u, user: {}}]}"
    )
    key = pipe_with(tmp_path / "key", (secure.certs / "node.key").read_text())
    with exporter(
        tmp_path,
        f"--url={url_of(secure)}",
        f"--kubernetes.config={tmp_path}/kubeconfig",
        "--gate.mode=warn",
        f"--gate.listen-address={HOST}:{port}",
        f"--gate.token-file={tmp_path}/token",
        f"--gate.cert-file={secure.certs}/node.crt",
        f"--gate.key-file={key}",
    ):
        for _ in range(2):
            shown = ssl.get_server_certificate((HOST, port), timeout=30)
            assert shown.strip() in (secure.certs / "node.crt").read_text()


def test_keywords_are_taken_wherever_a_url_is(secure, tmp_path):
    host, port = secure.sql[0].split(":")
    text = f"host={host} port={port} user=mon password = '{PASSWORD}' sslmode=require"
    for done in (
        doctor("--url", text),
        doctor("--cockroach.sql", text),
        doctor(COCKROACH_URL=text),
    ):
        assert gets_in(done), done
    assert doctor("--cockroach.http", text).returncode == 2
    targets = tmp_path / "targets.yaml"
    targets.write_text(f"targets:\n  a:\n    url: {text}\n")
    with exporter(tmp_path, "--url", text, f"--targets.file={targets}") as daemon:
        pages = (daemon.url + "/metrics", daemon.url + "/probe?target=a")
        read = 'faultline_scrape_collector_success{collector="gossip"} 1'
        until(lambda: all(read in wire.call(page).text for page in pages), 60, "both are read")
        assert "planted" not in pathlib.Path(f"/proc/{daemon.process.pid}/cmdline").read_text()


def test_the_exporter_and_its_targets_take_a_url_and_show_its_password_nowhere(secure, tmp_path):
    shutil.copy(secure.certs / "ca.crt", tmp_path / "beside.crt")
    targets = tmp_path / "targets.yaml"
    targets.write_text(
        f"targets:\n  a:\n    url: {url_of(secure, query='sslrootcert=beside.crt')}\n"
    )
    with exporter(tmp_path, f"--url={url_of(secure)}", f"--targets.file={targets}") as daemon:
        picture.state_when(
            daemon,
            lambda s: source(s, "gossip")["ok"] and source(s, "metrics")["ok"],
            60,
            "SQL and HTTPS are read",
        )
        until(
            lambda: (
                'faultline_scrape_collector_success{collector="gossip"} 1'
                in wire.call(daemon.url + "/probe?target=a").text
            ),
            60,
            "the target is read",
        )
        for path in ("/", "/metrics", "/sd", "/api/v1/state", "/api/v1/timeline"):
            assert "planted" not in wire.call(daemon.url + path).text, path


@pytest.mark.parametrize(
    ("login", "query", "says"),
    [
        ("mon:planted-wrong", None, "login refused"),
        (f"mon:{PASSWORD}", None, "%2F"),
        ("mon:planted", "sslrootcert=/no/such/ca.crt", "/no/such/ca.crt"),
        ("mon:planted", "sslmode=disable", "sslmode=verify-full"),
        ("mon:planted", "sslmdoe=require", "sslmdoe"),
        ("mon", None, "neither a password nor a client certificate"),
    ],
)
def test_a_url_that_does_not_work_gets_its_cause(secure, login, query, says):
    done = run("faultline", "can-i", "stop", "n1", "--url", url_of(secure, login, query))
    assert done.returncode in (2, 3) and says in done.stderr, done
    assert len([line for line in done.stderr.splitlines() if "] Waiting for " not in line]) == 1


@pytest.mark.parametrize("program", ["faultline-exporter", "faultline-chaosd"])
@pytest.mark.parametrize("flag", ["", "--ulr=", "--web.listen-address=", "--log.level="])
def test_a_url_in_the_wrong_place_keeps_its_password(program, flag):
    assert run(program, f"{flag}postgresql://mon:planted,planted@n1:26257/db").returncode == 2


def test_a_secret_of_kubernetes_is_a_certs_directory_and_names_the_user(secure, tmp_path):
    certs = kubernetes_secret(secure, tmp_path)
    assert gets_in(done := doctor(f"--cockroach.sql={secure.sql[0]}", certs)), done


@pytest.mark.parametrize("missing", ["ca.crt", "tls.crt", "tls.key"])
def test_a_missing_file_is_named(secure, tmp_path, missing):
    certs = kubernetes_secret(secure, tmp_path, {"ca.crt", "tls.crt", "tls.key"} - {missing})
    done = doctor(f"--cockroach.sql={secure.sql[0]}", certs)
    said = done.stdout + done.stderr
    assert done.returncode != 0 and missing in said and "CREATE USER" not in said, done


def test_a_renewed_password_is_picked_up(secure, tmp_path):
    (password := tmp_path / "password").write_text("planted-old\n")
    flags = (f"--url={url_of(secure, 'renewed')}", f"--cockroach.password-file={password}")
    with exporter(tmp_path, *flags) as daemon:
        picture.state_when(
            daemon,
            lambda s: any("login refused" in each["error"] for each in s["sources"]),
            60,
            "the old password is refused",
        )
        password.write_text(PASSWORD + "\n")
        picture.state_when(daemon, lambda s: source(s, "gossip")["ok"], 60, "the new one works")


def test_a_flag_wins_over_a_variable(secure):
    url, [closed] = url_of(secure), free_ports(1)
    nowhere = f"{HOST}:{closed}"
    for variable in ("FAULTLINE_COCKROACH_SQL", "COCKROACH_URL"):
        done = doctor(f"--exporter=http://{nowhere}", **{variable: url})
        assert not gets_in(done) and nowhere in done.stdout, done
    done = doctor(f"--cockroach.sql={nowhere}", COCKROACH_URL=url)
    assert not gets_in(done) and nowhere in done.stdout, done
    done = doctor("--url", url, FAULTLINE_COCKROACH_SQL=nowhere, FAULTLINE_COCKROACH_USER="other")
    assert gets_in(done), done
