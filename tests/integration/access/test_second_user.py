"""What another user of the machine can do to the bare daemons, to `up` and to the demo."""

import contextlib
import re
import socket

import pytest

import stranger
import wire
from cluster import BIN, HOST, ROOT, Cluster, Sleeper, chaosd, exporter, free_ports, until
from launched import Launched, still_running
from stranger import RELEASE, STOP
from test_logins import run_until_listening
from test_web_config import certificate

pytestmark = stranger.needs_root

CHANGES = (
    ("POST", "/api/v1/reservations?nodes=1"),
    ("POST", RELEASE),
    ("DELETE", RELEASE),
    ("POST", "/api/v1/counter"),
    ("POST", "/-/reload"),
    ("PUT", "/-/reload"),
)


@pytest.fixture
def cleanup():
    with contextlib.ExitStack() as stack:
        yield stack


def start(cleanup, daemon):
    run_until_listening(cleanup, "daemon", daemon.argv, daemon.log, daemon.port)
    return daemon


def lone_exporter(folder, *flags):
    own = [f"--cockroach.sql={HOST}:1", f"--reservations.dir={folder}/reservations"]
    return exporter(folder, [], extra=[*own, *flags])


def has_ipv6():
    with contextlib.suppress(OSError), socket.create_server(("::1", 0), family=socket.AF_INET6):
        return True
    return False


def test_without_tokens_only_the_owner_changes_the_exporter(cleanup, tmp_path):
    daemon = lone_exporter(tmp_path, "--web.enable-lifecycle")
    daemon.argv[1] = f"--web.listen-address=:{daemon.port}"
    start(cleanup, daemon)
    for host in (HOST, "[::1]") if has_ipv6() else (HOST,):
        url = f"http://{host}:{daemon.port}"
        assert stranger.status("GET", url + "/metrics") == 200
        assert {stranger.status(method, url + path) for method, path in CHANGES} == {403}
        assert wire.call(url + "/-/reload", "POST").status == 200
        assert wire.call(url + RELEASE, "DELETE").status == 404


def test_the_owner_is_known_behind_tls(cleanup, tmp_path):
    certificate(tmp_path, "own")
    (tmp_path / "web.yml").write_text("tls_server_config: {cert_file: own.crt, key_file: own.key}")
    daemon = start(cleanup, lone_exporter(tmp_path, f"--web.config.file={tmp_path}/web.yml"))
    url = f"https://{daemon.address}{RELEASE}"
    assert stranger.status("DELETE", url) == 403
    assert stranger.status("DELETE", url, user=0) == 404


def test_on_loopback_no_route_answers_a_foreign_host(cleanup, tmp_path):
    daemon = start(cleanup, lone_exporter(tmp_path))
    for path in ("/", "/metrics", "/sd", "/sd/targets", "/probe", "/-/healthy", "/api/v1/state"):
        assert wire.call(daemon.url + path, headers={"Host": "rebound.example"}).status == 403


def test_without_tokens_only_the_owner_breaks_a_node_and_no_proxy_does(cleanup, tmp_path):
    node = Sleeper(tmp_path, 1)
    node.start()
    cleanup.callback(node.close)
    daemon = start(cleanup, chaosd(tmp_path, [node], tokens=False, extra=["--guard=off"]))
    watcher = start(cleanup, lone_exporter(tmp_path))
    [port] = free_ports(1)
    env = {"FAULTLINE_SITE_ADDRESS": f"http://:{port}", "FAULTLINE_CHAOSD": daemon.address}
    env |= {"FAULTLINE_EXPORTER": watcher.address}
    env |= dict.fromkeys(("XDG_DATA_HOME", "XDG_CONFIG_HOME"), str(tmp_path))
    argv = ["caddy", "run", "--config", ROOT / "Caddyfile", "--adapter", "caddyfile"]
    run_until_listening(cleanup, "caddy", argv, tmp_path / "caddy.log", port, env)
    for url in (daemon.url, f"http://{HOST}:{port}"):
        assert stranger.status("GET", url + "/api/chaos/v1/faults") == 200
        assert stranger.status("POST", url + STOP + node.name) == 403
        for route in ("POST faults", "POST heal", "POST experiments", "PUT lever", "PUT lesson"):
            method, path = route.split()
            assert stranger.status(method, f"{url}/api/chaos/v1/{path}") == 403, route
    assert stranger.status("DELETE", f"http://{HOST}:{port}{RELEASE}") == 403
    until(lambda: wire.call(daemon.url + STOP + node.name, "POST").status == 202, 30, "it stops")


def test_up_needs_its_link_and_keeps_it_secret(cleanup, tmp_path):
    cluster = cleanup.enter_context(contextlib.closing(Cluster(tmp_path)))
    cluster.start()
    up = Launched(tmp_path, "up", f"--cockroach.sql={cluster.node(1).address}", HOME=tmp_path)
    cleanup.callback(up.close)
    [token] = re.findall(re.escape(up.url) + r"/#token=(\w+)", up.start().said())
    direct = f"http://{HOST}:{up.ports['exporter-port']}"
    for url in (up.url, direct):
        assert stranger.status("GET", url + "/api/v1/timeline") == 200
        assert stranger.status("DELETE", url + RELEASE) == 401
        assert stranger.status("DELETE", url + RELEASE, "--oauth2-bearer", token) == 404
    assert wire.call(direct + RELEASE, "DELETE").status == 404
    reserve = (BIN / "faultline", "can-i", "stop", "n1", "--reserve=10m", "--wait=60s")
    assert "Yes" in up.run(*reserve).stdout
    release = (
        BIN / "faultline",
        "release",
        "n1",
        f"--exporter=http://localhost:{up.ports['port']}",
    )
    assert up.run(*release).returncode == 0
    folder = up.state_folder()
    assert folder.stat().st_mode & 0o077 == 0
    files = [*folder.rglob("*.log"), *folder.rglob("*.json"), *up.temporary.glob("*.json")]
    for text in (*still_running(up.family()), *(file.read_text() for file in files)):
        assert token not in text


def test_the_demo_is_open_only_through_its_web_ui(cleanup, tmp_path):
    demo = Launched(tmp_path, "demo", nodes=3)
    cleanup.callback(demo.close)
    demo.start()
    heal = "/api/chaos/v1/heal"
    assert stranger.status("POST", f"http://{HOST}:{demo.ports['chaosd-port']}{heal}") == 401
    assert stranger.status("DELETE", f"http://{HOST}:{demo.ports['exporter-port']}{RELEASE}") == 401
    assert wire.call(f"http://{HOST}:{demo.ports['chaosd-port']}{heal}", "POST").status == 202
    assert stranger.status("DELETE", demo.url + RELEASE) == 404
    until(lambda: stranger.status("POST", demo.url + STOP + "crdb-3") == 202, 90, "it stops", 1)
    assert stranger.status("POST", demo.url + "/api/chaos/node/start?name=crdb-3") == 202
