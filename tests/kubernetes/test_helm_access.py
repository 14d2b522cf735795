"""Who can inject faults: the real Caddy, chaosd and exporter, with what the chart renders.

Only ports, folders and the addresses of other programs are replaced. A port-forward arrives at
127.0.0.1. Other pods and the kubelet arrive at the pod's address, for which 127.0.0.2 stands."""

import base64
import contextlib
import http.client
import json
import shutil
import subprocess

import pytest

from chart import HELM, helm, rendered
from cluster import BIN, HOST, Daemon, free_ports, until
from local.processes import Process, port_is_free
from scene import TARGET
from server import ROOT

pytestmark = pytest.mark.skipif(
    not HELM.exists() or not shutil.which("caddy"),
    reason="Helm or Caddy is missing; run tools/testing/conda_tools and tools/install_deps test",
)

FORWARDED, POD = "127.0.0.1", "127.0.0.2"
CHAOSD = "chaosd.enabled=true"
FAULTS = "/api/chaos/v1/faults"
KILL = json.dumps({"kind": "kill", "target": TARGET, "duration_s": 60})


def pod_of(chart, part):
    kind = "StatefulSet" if part == "chaosd" else "Deployment"
    return chart[kind, f"faultline-{part}"]["spec"]["template"]["spec"]


def container_of(chart, part):
    [container] = pod_of(chart, part)["containers"]
    return container


def flags_of(chart, part, prefix):
    flags = container_of(chart, part)["args"]
    return [flag.replace("$(POD_IP)", POD) for flag in flags if flag.startswith(prefix)]


def secret(chart, name, key):
    found = chart["Secret", name]
    return found.get("stringData", {}).get(key) or base64.b64decode(found["data"][key]).decode()


def page_environment(chart):
    return {
        one["name"]: one.get("value") or secret(chart, **one["valueFrom"]["secretKeyRef"])
        for one in container_of(chart, "page")["env"]
    }


def login(password):
    return "Basic " + base64.b64encode(f"faultline:{password}".encode()).decode()


def status(address, port, path, body=None, **headers):
    headers = {"Host": "localhost:8088", "Content-Type": "application/json", **headers}
    with contextlib.closing(http.client.HTTPConnection(address, port, timeout=60)) as connection:
        connection.request("GET" if body is None else "POST", path, body, headers)
        return connection.getresponse().status


def passes(probe, in_the_pod, here, environment=None):
    command = [word.replace(in_the_pod, here) for word in probe["exec"]["command"]]
    return subprocess.run(command, env=environment, timeout=60, check=False).returncode == 0


@pytest.fixture
def install(scene, tmp_path):
    """Starts chaosd and the page of a rendered chart, and returns the page's port."""

    def start(chart):
        (tmp_path / "tokens").write_text(secret(chart, "faultline-tokens", "tokens"))
        flags = flags_of(chart, "chaosd", ("--web.allow", "--web.token-file"))
        scene.start(None, None, *[flag.replace("/run/faultline", str(tmp_path)) for flag in flags])
        [port] = free_ports(1)
        environment = {
            name: value.replace(":8088", f":{port}")
            for name, value in page_environment(chart).items()
        }
        environment["FAULTLINE_CHAOSD"] = scene.daemon.address
        environment["XDG_DATA_HOME"] = environment["XDG_CONFIG_HOME"] = str(tmp_path)
        argv = ["caddy", "run", "--config", ROOT / "Caddyfile", "--adapter", "caddyfile"]
        caddy = Process("caddy", argv, tmp_path / "caddy.log", environment)
        running.callback(caddy.stop)
        until(lambda: not port_is_free(port), 60, "Caddy listens")
        return port

    with contextlib.ExitStack() as running:
        yield start


def test_by_default_only_a_port_forward_with_the_token_can_inject_a_fault(install, scene):
    chart = rendered(CHAOSD)
    port = install(chart)
    with pytest.raises(ConnectionRefusedError):
        status(POD, port, FAULTS, KILL)
    probe = container_of(chart, "page")["readinessProbe"]
    assert passes(probe, ":1F98", f":{port:04X}")
    assert not passes(probe, ":1F98", f":{free_ports(1)[0]:04X}")

    exporters = "Bearer " + secret(chart, "faultline-tokens", "viewer")
    for path, body in ((FAULTS, KILL), (f"/api/chaos/node/stop?name={TARGET}", "")):
        assert status(HOST, scene.daemon.port, path, body) == 401
        assert status(HOST, scene.daemon.port, path, body, Authorization=exporters) == 403
    assert scene.left() == {}

    assert ("Service", "faultline-page") in chart, "the port-forward names it"
    assert status(FORWARDED, port, FAULTS) == 200
    assert status(FORWARDED, port, FAULTS, KILL) == 403
    operators = "Bearer " + secret(chart, "faultline-tokens", "operator")
    assert status(FORWARDED, port, FAULTS, KILL, Authorization=operators) == 202
    until(scene.left, 60, "the fault is injected")


@pytest.mark.parametrize(
    "value", ["page.login=true", "page.service.type=NodePort", "page.host=faultline.example"]
)
def test_a_page_that_other_pods_reach_asks_for_the_password(install, value):
    chart = rendered(CHAOSD, value)
    port = install(chart)
    assert container_of(chart, "page")["readinessProbe"] == {"tcpSocket": {"port": "http"}}
    assert status(POD, port, FAULTS, KILL) == 401
    assert status(POD, port, FAULTS, KILL, Authorization=login("wrong")) == 401
    right = login(secret(chart, "faultline-login", "password"))
    assert status(FORWARDED, port, FAULTS, Authorization=right) == 200
    service = "faultline-page.tools.svc:8088"
    assert status(POD, port, FAULTS, KILL, Authorization=right, Host=service) == 202


def test_a_login_of_ones_own_stays_and_an_empty_user_is_none():
    user = [CHAOSD, "page.extraEnv[0].name=FAULTLINE_USER"]
    chart = rendered(*user, "page.extraEnv[0].value=alice", "page.host=faultline.example")
    assert page_environment(chart)["FAULTLINE_BIND"] == "0.0.0.0"
    assert ("Secret", "faultline-login") not in chart
    closed = {"name": "FAULTLINE_BIND", "value": FORWARDED}
    assert closed in container_of(rendered(*user), "page")["env"]
    done = helm("template", "faultline", values=[*user, "page.login=true"])
    assert done.returncode != 0 and "would turn the login off" in done.stderr


def test_without_chaosd_the_page_is_open_and_has_no_token():
    environment = page_environment(rendered())
    assert environment["FAULTLINE_BIND"] == "0.0.0.0"
    assert not {"FAULTLINE_CHAOS_TOKEN", "FAULTLINE_USER"} & set(environment)


@pytest.mark.parametrize("value", ["page.service.type=NodePort", "page.host=faultline.example"])
def test_without_chaosd_a_published_page_has_a_login_unless_it_is_declined(value):
    assert page_environment(rendered(value))["FAULTLINE_USER"] == "faultline"
    declined = rendered(value, "page.extraEnv[0].name=FAULTLINE_USER")
    assert ("Secret", "faultline-login") not in declined


@pytest.mark.parametrize("changed", ["hash", "operator"])
def test_the_page_is_restarted_when_a_secret_changes(tmp_path, changed):
    chart = rendered(CHAOSD, "page.login=true")
    [volume] = [one["projected"] for one in pod_of(chart, "page")["volumes"] if "projected" in one]
    for source in volume["sources"]:
        [item] = source["secret"]["items"]
        (tmp_path / item["path"]).write_text(secret(chart, source["secret"]["name"], item["key"]))
    probe = container_of(chart, "page")["livenessProbe"]
    assert passes(probe, "/run/faultline-page", str(tmp_path), page_environment(chart))
    (tmp_path / changed).write_text("renewed")
    assert not passes(probe, "/run/faultline-page", str(tmp_path), page_environment(chart))


def test_the_exporter_answers_other_namespaces_and_passes_on_no_fault(tmp_path):
    port, no_node = free_ports(2)
    flags = [f"--web.listen-address={HOST}:{port}", f"--cockroach.sql={HOST}:{no_node}"]
    chart = rendered(CHAOSD)
    (tmp_path / "tokens").write_text(secret(chart, "faultline-exporter-tokens", "tokens"))
    for flag in flags_of(chart, "exporter", ("--web.allow", "--web.token-file")):
        flags.append(flag.replace("/run/exporter/tokens", str(tmp_path)))
    exporter = Daemon("exporter", tmp_path, [BIN / "faultline-exporter", *flags], port)
    try:
        exporter.start(seconds=60)
        for domain in ("", ".tools", ".tools.svc", ".tools.svc.cluster.local"):
            host = f"faultline-exporter{domain}:8095"
            assert status(HOST, port, "/api/v1/timeline", Host=host) == 200
        assert status(HOST, port, "/api/v1/timeline", Host="other.tools.svc") == 403
        assert status(HOST, port, FAULTS, "") in (404, 405)
        assert status(HOST, port, "/api/v1/reservations?nodes=1", "") == 401
    finally:
        exporter.stop()


def recorder_volume(chart):
    [flag] = flags_of(chart, "exporter", "--recorder.dir=")
    mounts = container_of(chart, "exporter")["volumeMounts"]
    [name] = [one["name"] for one in mounts if one["mountPath"] == flag.partition("=")[2]]
    return next(one for one in pod_of(chart, "exporter")["volumes"] if one["name"] == name)


def test_reports_outlive_the_exporters_pod():
    chart = rendered(CHAOSD, "chaosd.storageClassName=fast")
    claim = recorder_volume(chart)["persistentVolumeClaim"]["claimName"]
    assert chart["PersistentVolumeClaim", claim]["spec"]["storageClassName"] == "fast"
    assert "emptyDir" in recorder_volume(rendered(CHAOSD, "exporter.storage="))


def test_a_recorder_folder_of_ones_own_stays():
    chart = rendered(CHAOSD, "exporter.args={--recorder.dir=/mine}")
    assert flags_of(chart, "exporter", "--recorder.dir") == ["--recorder.dir=/mine"]
    assert ("PersistentVolumeClaim", "faultline-exporter") not in chart
