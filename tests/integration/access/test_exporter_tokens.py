"""Reserving and releasing is a permission, and each attempt is in the exporter's log."""

import contextlib
import shutil

import pytest

import wire
from cluster import HOST, OPERATOR, ROOT, VIEWER, Cluster, exporter, free_ports, until
from faultline_cli import faultline
from test_logins import IN_URL, PASSWORD, Volume, run_until_listening, shows_status
from test_web_config import bcrypt

ROUTE = "/api/v1/reservations"
ODD_TOKEN = 'with;="%41+/signs-0123456789'
RESERVE = ("can-i", "stop", "n1", "--reserve=10m", "--holder=o'x", "--wait=50s", "--stable=0s")


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("tokens"))) as cluster:
        cluster.start()
        url = f"--url={cluster.node(1).address}"
        until(
            lambda: "Yes" in faultline("can-i", "stop", "n1", url, code=None),
            180,
            "it is calm",
            every=1,
        )
        yield cluster.nodes


@pytest.fixture
def cleanup():
    with contextlib.ExitStack() as stack:
        yield stack


@pytest.fixture
def tokens(tmp_path):
    (tmp_path / "tokens").write_text(f"viewer {VIEWER}\noperator {OPERATOR}\nadmin {ODD_TOKEN}\n")
    for name, token in (("viewer", VIEWER), ("operator", OPERATOR), ("admin", ODD_TOKEN)):
        (tmp_path / name).write_text(token)
    return f"--web.token-file={tmp_path}/tokens"


def start(cleanup, daemon):
    argv = [*daemon.argv, f"--reservations.dir={daemon.directory}/reservations"]
    run_until_listening(cleanup, "exporter", argv, daemon.log, daemon.port)
    return daemon


def reserve_and_release(daemon, folder, *flags):
    """Each is first tried with chaosd's token and with a viewer's. Returns the log's lines."""
    until(lambda: shows_status(*flags), 30, "reading needs no token")
    for words in (RESERVE, ("release", "n1", "--holder=o'x")):
        said = faultline(*words, *flags, f"--token-file={folder}/operator", code=3)
        assert "a token is needed" in said and "--exporter-token-file" in said
        said = faultline(*words, *flags, code=3, FAULTLINE_EXPORTER_TOKEN_FILE=folder / "viewer")
        assert "the role operator" in said
        faultline(*words, *flags, f"--exporter-token-file={folder}/admin")
    log = daemon.log.read_text()
    assert not any(secret in log for secret in (OPERATOR, VIEWER, "signs-0123", "hunter2"))
    lines = [line for line in log.splitlines() if f" address={HOST} " in f"{line} "]
    for parts in (
        ('msg="reservation refused" nodes=1 ', "status=401"),
        ('msg="release refused" id=r-', "status=403", 'token="viewer of line 1"'),
        ('msg="reserved" id=r-', "nodes=n1 ", "holder=o'x ", 'token="admin of line 3"'),
        ('msg="released" id=r-', "nodes=n1 ", 'token="admin of line 3"'),
    ):
        assert sum(all(part in line for part in parts) for line in lines) == 1, (parts, log)
    return lines


def test_only_an_operator_reserves_until_the_token_is_revoked(cleanup, tmp_path, nodes, tokens):
    daemon = start(cleanup, exporter(tmp_path, nodes, extra=[tokens]))
    reserve_and_release(daemon, tmp_path, f"--exporter={daemon.url}")

    def release(token):
        return wire.call(f"{daemon.url}{ROUTE}/r-1", "DELETE", token=token).status

    assert (release(OPERATOR), release(OPERATOR[:-1])) == (404, 401)
    (tmp_path / "tokens").write_text("")
    until(lambda: release(OPERATOR) == 401, 20, "the last token is revoked")
    assert release(None) == 401


def test_a_rolling_restart_reserves_only_with_an_operators_token(cleanup, tmp_path, nodes, tokens):
    daemon = start(cleanup, exporter(tmp_path, nodes, extra=[tokens]))
    insist = f"--exporter={daemon.url}"
    until(lambda: shows_status(insist), 30, "the cluster is read")

    def restart(node, role, *flags, code):
        words = (node, "--yes", f"--exporter-token-file={tmp_path}/{role}", *flags)
        command = ("--", "false", "{id}")
        return faultline(
            "rolling-restart", *words, *command, code=code, FAULTLINE_EXPORTER=daemon.url
        )

    assert "Running the command" not in restart("n1", "viewer", insist, code=3)
    assert "Running the command" not in restart("n1", "viewer", code=3)
    assert "`faultline release r-" in restart("n1", "operator", insist, code=1)
    said = restart("n2", "operator", "--wait=2s", code=None)
    assert "n1 is reserved" in said and "Running the command" not in said


def test_tokens_work_beside_tls_and_a_login(cleanup, tmp_path, nodes, tokens):
    web = Volume(tmp_path / "web").renew(PASSWORD)
    config = f"--web.config.file={web.folder}/web.yml"
    daemon = start(cleanup, exporter(tmp_path, nodes, extra=[tokens, config]))
    flags = [f"--exporter=https://{IN_URL}@{daemon.address}", *web.tls_flags()]
    assert all("login=alice" in line for line in reserve_and_release(daemon, tmp_path, *flags))


def test_a_token_does_not_replace_the_login(cleanup, tmp_path, nodes, tokens):
    (tmp_path / "web.yml").write_text(f"basic_auth_users:\n  alice: {bcrypt(PASSWORD)}\n")
    config = f"--web.config.file={tmp_path}/web.yml"
    daemon = start(cleanup, exporter(tmp_path, nodes, extra=[tokens, config]))
    assert wire.call(f"{daemon.url}{ROUTE}?nodes=1", "POST", token=OPERATOR).status == 401
    assert 'refused" nodes=1 status=401 reason="basic auth' in daemon.log.read_text()


@pytest.mark.skipif(shutil.which("caddy") is None, reason="needs caddy")
def test_tokens_pass_through_caddy_which_adds_none(cleanup, tmp_path, nodes, tokens):
    daemon = start(cleanup, exporter(tmp_path, nodes, extra=[tokens]))
    [port] = free_ports(1)
    env = {
        "FAULTLINE_SITE_ADDRESS": f"http://:{port}",
        "FAULTLINE_CHAOS_TOKEN": OPERATOR,
        "FAULTLINE_EXPORTER": daemon.address,
        "FAULTLINE_USER": "alice",
        "FAULTLINE_PASSWORD_HASH": bcrypt(PASSWORD),
        "XDG_DATA_HOME": str(tmp_path),
        "XDG_CONFIG_HOME": str(tmp_path),
    }
    argv = ["caddy", "run", "--config", ROOT / "Caddyfile", "--adapter", "caddyfile"]
    run_until_listening(cleanup, "caddy", argv, tmp_path / "caddy.log", port, env)
    lines = reserve_and_release(daemon, tmp_path, f"--exporter=http://{IN_URL}@{HOST}:{port}")
    assert all(f'forwarded_for={HOST} login="not checked: alice"' in line for line in lines)
