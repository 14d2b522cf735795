"""The CLI and chaosd log in, directly and through proxies, and every program follows its renewed
certificates, tokens and passwords. No cluster is needed."""

import contextlib
import pathlib
import re
import shutil
import ssl
import subprocess
import urllib.error
import urllib.parse
import urllib.request

import pytest

import wire
from certs import make_all
from cluster import BIN, HOST, OPERATOR, VIEWER, Sleeper, chaosd, exporter, free_ports, until
from faultline_cli import faultline
from json_server import JsonServer
from local.processes import Process, port_is_free
from test_web_config import bcrypt, login

ROOT = pathlib.Path(__file__).resolve().parents[3]
PASSWORD = "hunter2 @/:%,"
IN_URL = "alice:" + urllib.parse.quote(PASSWORD, safe="")
NEW_TOKEN = "a-new-token-0123456789"


class Volume:
    """A folder whose files are replaced together, as Kubernetes replaces those of a secret."""

    def __init__(self, folder):
        self.folder, self.versions = folder, 0
        folder.mkdir()

    def renew(self, password):
        """A new CA, new certificates, and a new password."""
        self.versions += 1
        new = make_all(self.folder / f"..{self.versions}", ["alice"])
        (new / "password").write_text(password + "\n")
        (new / "web.yml").write_text(
            "tls_server_config: {cert_file: node.crt, key_file: node.key, client_ca_file: ca.crt,\n"
            "  client_auth_type: RequireAndVerifyClientCert}\n"
            f"basic_auth_users:\n  alice: {bcrypt(password)}\n"
        )
        (self.folder / "..next").symlink_to(new.name)
        (self.folder / "..next").replace(self.folder / "..data")
        for file in new.iterdir():
            with contextlib.suppress(FileExistsError):
                (self.folder / file.name).symlink_to(f"..data/{file.name}")
        return self

    def tls_flags(self, prefix="--"):
        files = {"ca": "ca.crt", "cert": "client.alice.crt", "key": "client.alice.key"}
        return [f"{prefix}{kind}-file={self.folder / name}" for kind, name in files.items()]


@pytest.fixture
def cleanup():
    with contextlib.ExitStack() as stack:
        yield stack


def run_until_listening(cleanup, name, argv, log, port, env=None):
    process = Process(name, argv, log, env)
    cleanup.callback(process.stop)
    until(lambda: process.must_run() or not port_is_free(port), 30, f"{name} listens")
    return process


def start_exporter(cleanup, folder, web_config=None):
    flags = [f"--cockroach.sql={HOST}:{free_ports(1)[0]}"]
    daemon = exporter(
        folder, [], extra=flags + ([f"--web.config.file={web_config}"] if web_config else [])
    )
    daemon.process = run_until_listening(cleanup, "exporter", daemon.argv, daemon.log, daemon.port)
    return daemon


def start_chaosd(cleanup, folder, *flags):
    sleeper = Sleeper(folder, 1)
    sleeper.start()
    cleanup.callback(sleeper.close)
    daemon = chaosd(folder, [sleeper], extra=flags)
    cleanup.callback(daemon.kill)
    return daemon.start(ready="/-/ready")


def shows_status(*flags, **variables):
    """Whether `faultline status` gets the exporter's state."""
    return faultline("status", "--output=json", *flags, code=None, **variables).startswith("{")


def guard_says(daemon):
    """Why chaosd does not know node 1; it names the exporter's trouble, if there is any."""
    order = {"kind": "pause", "node_id": 1, "duration_s": 5}
    return wire.Chaos(daemon.url, OPERATOR).post("plans", order).json["detail"]


READS_THE_EXPORTER = "no target has an address that a node advertises"


def test_the_cli_logs_in_with_a_password_from_a_url_a_file_or_a_variable(cleanup, tmp_path):
    (tmp_path / "web.yml").write_text(f"basic_auth_users:\n  alice: {bcrypt(PASSWORD)}\n")
    (tmp_path / "right").write_text(PASSWORD + "\n")
    (tmp_path / "wrong").write_text("wrong\n")
    daemon = start_exporter(cleanup, tmp_path, tmp_path / "web.yml")
    plain, whole = f"--exporter={daemon.url}", f"--exporter=http://{IN_URL}@{daemon.address}"
    until(lambda: shows_status(whole), 20, "the login of the URL is taken")
    assert shows_status(
        plain, "--exporter-user=alice", f"--exporter-password-file={tmp_path}/right"
    )
    assert shows_status(
        plain, FAULTLINE_EXPORTER_USER="alice", FAULTLINE_EXPORTER_PASSWORD=PASSWORD
    )

    assert wire.call(daemon.url + "/api/v1/reservations?nodes=1", "POST").status == 401
    assert wire.call(daemon.url + "/api/v1/reservations/r-1", "DELETE").status == 401
    assert "asks for a login; give --exporter-user" in faultline("status", plain, code=3)
    said = faultline("status", f"--exporter=http://alice:hunter2@{daemon.address}", code=3)
    assert "rejects the login of alice" in said and "hunter2" not in said

    # A flag wins over a variable, and a variable over the settings file.
    (tmp_path / "faultline.yaml").write_text(f"exporter-password-file: {tmp_path}/wrong\n")
    weaker = {"XDG_CONFIG_HOME": tmp_path, "FAULTLINE_EXPORTER_USER": "alice"}
    assert shows_status(plain, **weaker, FAULTLINE_EXPORTER_PASSWORD=PASSWORD)
    weaker |= {
        "FAULTLINE_EXPORTER_PASSWORD": "wrong",
        "FAULTLINE_EXPORTER": "http://bob:wrong@localhost:1",
    }
    assert shows_status(plain, f"--exporter-password-file={tmp_path}/right", **weaker)
    assert shows_status(whole, **weaker, FAULTLINE_EXPORTER_PASSWORD_FILE=tmp_path / "wrong")


def test_renewed_certificates_and_passwords_need_no_signal_and_no_restart(cleanup, tmp_path):
    server, client = Volume(tmp_path / "server").renew("one"), tmp_path / "client"
    daemon = start_exporter(cleanup, tmp_path, server.folder / "web.yml")
    url = f"https://{daemon.address}"
    password = server.folder / "password"
    flags = [
        f"--exporter={url}",
        "--exporter-user=alice",
        f"--exporter-password-file={password}",
        *server.tls_flags(),
    ]
    until(lambda: shows_status(*flags), 20, "the CLI comes in with certificate and password")
    assert "requires a client certificate" in faultline("status", *flags[:4], code=3)

    # The clients have a copy, so that they are renewed later than the server.
    shutil.copytree(server.folder / "..data", client)
    flags = [flag.replace(str(server.folder), str(client)) for flag in flags]
    watch = Process(
        "watch",
        [BIN / "faultline", "status", "--watch", "--output=json", *flags],
        tmp_path / "watch.log",
    )
    cleanup.callback(watch.stop)
    guard = start_chaosd(
        cleanup,
        tmp_path,
        f"--exporter.address={url}",
        "--exporter.user=alice",
        f"--exporter.password-file={client}/password",
        *(
            flag.replace(str(server.folder), str(client))
            for flag in server.tls_flags("--exporter.")
        ),
    )

    def both_say(cli, of_guard):
        last = (tmp_path / "watch.log").read_text().splitlines()[-1:]
        return last and cli in last[0] and of_guard in guard_says(guard)

    until(lambda: both_say('"verdict"', READS_THE_EXPORTER), 30, "both read the exporter")
    server.renew("two")
    until(
        lambda: both_say("certificate problem", "certificate problem"),
        30,
        "the exporter has another CA",
    )
    shutil.copytree(server.folder / "..data", client, dirs_exist_ok=True)
    until(lambda: both_say('"verdict"', READS_THE_EXPORTER), 30, "both have the new files")


def test_the_exporter_keeps_its_protection_while_its_files_are_not_whole(cleanup, tmp_path):
    old, new = (Volume(tmp_path / name).renew("one").folder / "..data" for name in ("old", "new"))
    live = shutil.copytree(old, tmp_path / "live")
    daemon = start_exporter(cleanup, tmp_path, live / "web.yml")

    def status(authority, headers):
        context = ssl.create_default_context(cafile=authority / "ca.crt")
        context.load_cert_chain(old / "client.alice.crt", old / "client.alice.key")
        request = urllib.request.Request(f"https://{daemon.address}/-/healthy", headers=headers)
        try:
            return urllib.request.urlopen(request, context=context, timeout=30).status
        except urllib.error.HTTPError as error:
            return error.code
        except urllib.error.URLError:
            return None

    def is_kept_with(complaint):
        assert (status(old, login("alice", "one")), status(old, {})) == (200, 401)
        return complaint in daemon.log.read_text()

    whole = (live / "web.yml").read_text()
    (live / "web.yml").write_text(whole[: whole.index("basic_auth_users")])
    until(lambda: is_kept_with("basic_auth_users was removed"), 20, "half a config is noticed")
    shutil.copy(new / "node.crt", live)
    (live / "web.yml").write_text(whole)
    until(lambda: is_kept_with("key_file"), 20, "a certificate without its key is noticed")
    shutil.copy(new / "node.key", live)
    until(lambda: status(new, login("alice", "one")) == 200, 20, "the new certificate is served")


def test_a_revoked_token_stops_working_and_a_new_one_works(cleanup, tmp_path):
    daemon = start_chaosd(cleanup, tmp_path)
    tokens = tmp_path / "chaosd.tokens"

    def statuses():
        return [
            wire.Chaos(daemon.url, one).get("targets").status
            for one in (OPERATOR, VIEWER, NEW_TOKEN)
        ]

    tokens.write_text(f"viewer {VIEWER}\noperator {NEW_TOKEN}\n")
    until(lambda: statuses() == [401, 200, 200], 20, "the file is read again")
    tokens.write_text(f"viewer too-short\nviewer {VIEWER}\n")
    until(
        lambda: statuses() == [401, 200, 401] and "line 1" in daemon.log.read_text(),
        20,
        "a mistake is logged, and keeps no removed token in use",
    )
    for text in (f"# viewer {VIEWER}\n", "", "\xff\0", None):
        tokens.write_text(f"viewer {VIEWER}\n")
        until(lambda: statuses() == [401, 200, 401], 20, "the token is back")
        if text is None:
            tokens.unlink()
        else:
            tokens.write_text(text)
        until(lambda: statuses() == [401, 401, 401], 20, f"the last token is revoked by {text!r}")
    assert NEW_TOKEN not in daemon.log.read_text()


def test_a_command_that_waits_follows_its_renewed_token(cleanup, tmp_path):
    daemon = start_chaosd(cleanup, tmp_path)
    token = tmp_path / "token"
    token.write_text(OPERATOR)
    argv = [BIN / "faultline", "fault", "pause", "sleeper-1", "--for=5m", "--wait", "--yes"]
    waiting = Process(
        "fault", [*argv, f"--chaosd={daemon.url}", f"--token-file={token}"], tmp_path / "fault.log"
    )
    cleanup.callback(waiting.kill)
    until(lambda: "is active" in (tmp_path / "fault.log").read_text(), 30, "the fault is in effect")
    (tmp_path / "chaosd.tokens").write_text(f"operator {NEW_TOKEN}\n")
    token.write_text(NEW_TOKEN)
    until(
        lambda: wire.Chaos(daemon.url, NEW_TOKEN).post("heal").status == 202,
        20,
        "the new token heals",
    )
    until(lambda: not waiting.running(), 30, "the command sees the end of the fault")
    assert "reverted" in (tmp_path / "fault.log").read_text()


class Prometheus(JsonServer):
    def answer(self, path, _query):
        empty = {"status": "success", "data": {"resultType": "vector", "result": []}}
        return (200, empty) if path == "/api/v1/query" else (404, {})


def test_through_a_proxy_with_a_login_and_a_sub_path(cleanup, tmp_path):
    outer, inner = free_ports(2)
    site = f"http://{IN_URL}@{HOST}:{outer}"
    prometheus = Prometheus()
    cleanup.callback(prometheus.server.shutdown)
    daemon = start_exporter(cleanup, tmp_path)
    guard = start_chaosd(
        cleanup, tmp_path, f"--exporter.address={site}/lab/", f"--prometheus.address={site}/prom"
    )
    (tmp_path / "Caddyfile").write_text(
        f"{{\n admin off\n}}\nhttp://:{outer} {{\n bind {HOST}\n"
        f" handle_path /lab/* {{\n  reverse_proxy {HOST}:{inner}\n }}\n"
        f" handle_path /exporter/* {{\n  reverse_proxy {daemon.address}\n }}\n"
        f" handle_path /prom/* {{\n  basicauth {{\n   alice {bcrypt(PASSWORD)}\n  }}\n"
        f"  reverse_proxy {prometheus.address}\n }}\n}}\n"
    )
    env = {
        "FAULTLINE_SITE_ADDRESS": f"http://:{inner}",
        "FAULTLINE_CHAOS_TOKEN": OPERATOR,
        "FAULTLINE_EXPORTER": daemon.address,
        "FAULTLINE_CHAOSD": guard.address,
        "FAULTLINE_USER": "alice",
        "FAULTLINE_PASSWORD_HASH": bcrypt(PASSWORD),
        "XDG_DATA_HOME": str(tmp_path),
        "XDG_CONFIG_HOME": str(tmp_path),
    }
    for port, folder in ((outer, tmp_path), (inner, ROOT)):
        argv = ["caddy", "run", "--config", folder / "Caddyfile", "--adapter", "caddyfile"]
        run_until_listening(cleanup, "caddy", argv, tmp_path / f"caddy-{port}.log", port, env)

    (tmp_path / "token").write_text(OPERATOR)
    flags = [f"--exporter={site}/lab", f"--chaosd=http://{HOST}:{outer}/lab/"]
    until(lambda: shows_status(*flags), 20, "the CLI reads the exporter")
    assert "No fault is active" in faultline("heal", *flags)
    assert "No fault is active" in faultline("heal", *flags, f"--token-file={tmp_path}/token")
    elsewhere = faultline("heal", flags[0], f"--chaosd=http://{HOST}:{inner}", code=3)
    assert "asks for a login; give --chaosd-user" in elsewhere
    until(lambda: READS_THE_EXPORTER in guard_says(guard), 30, "chaosd reads the exporter")

    def refusal_of_an_experiment():
        faults = [{"kind": "pause", "target": "sleeper-1", "duration_s": 5}]
        order = {"name": "t", "steps": [{"faults": faults}], "abort": [{"promql": "up == 0"}]}
        return wire.Chaos(guard.url, OPERATOR).post("experiments", order).json

    assert refusal_of_an_experiment().get("code") == "plan_not_accepted", (
        "the query has been answered"
    )

    page = f"http://{HOST}:{outer}/exporter/"
    links = re.findall(r'href="([^"]+)"', wire.call(page).text)
    assert len(links) > 5 and all(
        urllib.parse.urljoin(page, link).startswith(page) for link in links
    )
    assert "faultline_" in wire.call(urllib.parse.urljoin(page, links[0])).text

    watch = Process(
        "watch", [BIN / "faultline", "status", "--watch", *flags], tmp_path / "watch.log"
    )
    cleanup.callback(watch.stop)
    until(lambda: (tmp_path / "watch.log").read_text(), 20, "it watches")
    for process in (watch, guard.process):
        title = pathlib.Path(f"/proc/{process.pid}/cmdline").read_text()
        assert f"{HOST}:{outer}/lab" in title and "hunter2" not in title
    assert "hunter2" not in guard.log.read_text()


@pytest.mark.parametrize(
    "arguments",
    [
        ["faultline", "status", "http://u:hunter2@localhost:1"],
        ["faultline", "http://u:hunter2@localhost:1"],
        ["faultline", "status", "--exproter=http://u:hunter2@localhost:1"],
        ["faultline", "status", "--exporter-password=hunter2"],
        ["faultline", "status", "--exporter=u:hunter2@localhost:1"],
        ["faultline", "status", "--chaosd=http://u:hunter2/x@localhost:1"],
        ["faultline", "status", "--output=postgresql://localhost:1/db?password=hunter2"],
        ["faultline", "report", "http://u:hunter2@localhost:1"],
        ["faultline-chaosd", "--prometheus.address=ftp://u:hunter2@localhost:1"],
        ["faultline-chaosd", "--exporter.address=http://u:hunter2/x@localhost:1"],
        ["faultline-chaosd", "--exporter.address=u:hunter2@localhost:1"],
        ["faultline-chaosd", "--docker.host=ssh://u:hunter2@localhost:1"],
    ],
)
def test_no_complaint_repeats_a_password(arguments, tmp_path):
    nowhere = {
        "FAULTLINE_EXPORTER": f"http://{HOST}:1",
        "FAULTLINE_DOCKER_HOST": f"unix://{tmp_path}/none",
    }
    done = subprocess.run(
        [BIN / arguments[0], *arguments[1:]],
        env=nowhere,
        cwd=tmp_path,
        capture_output=True,
        text=True,
        timeout=30,
        check=False,
    )
    assert done.returncode == 2 and "hunter2" not in done.stdout + done.stderr, done


def test_help_shows_no_password_of_a_variable_or_of_the_settings(tmp_path):
    (tmp_path / "faultline.yaml").write_text("chaosd: http://u:hunter2@localhost:1\n")
    variables = {
        "FAULTLINE_EXPORTER": "http://u:hunter2@localhost:1",
        "FAULTLINE_EXPORTER_PASSWORD": "hunter2",
    }
    assert "hunter2" not in faultline("--help", XDG_CONFIG_HOME=tmp_path, **variables)
