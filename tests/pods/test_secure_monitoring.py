"""The manual's installation beside a secure cluster, from `helm install` to `helm uninstall`.
The tests run in order, and each adds values to the release."""

import secrets

import pytest
import yaml

import wire
from cluster import until
from gate import token
from namespace import PODS, api
from tls_peer import Certificates

RESERVE = ["can-i", "stop", "n1", "--reserve=1h"]
ROUTE = "/api/v1/reservations"


@pytest.fixture(scope="module", autouse=True)
def installed(space):
    space.start_database(secure=True)
    password = secrets.token_hex(8)
    space.sql(
        "CREATE USER IF NOT EXISTS faultline",
        "GRANT SYSTEM VIEWCLUSTERMETADATA, VIEWACTIVITYREDACTED, VIEWCLUSTERSETTING TO faultline",
        f"ALTER USER faultline WITH PASSWORD '{password}'",
    )
    space.create_secret("faultline-sql", {"password": password})
    space.install(
        "cockroachdb.user=faultline,cockroachdb.passwordSecret=faultline-sql",
        "cockroachdb.caSecret=cockroachdb-client-secret",
    )


def login(space):
    file = space.secret_file("faultline-login", "password")
    return ["--exporter-user=faultline", f"--exporter-password-file={file}"]


def assert_strangers_change_nothing(space, url):
    held = space.reservation_ids()
    assert wire.call(f"{url}{ROUTE}?nodes=1", "POST").status == 401
    assert wire.call(f"{url}{ROUTE}/{min(held)}", "DELETE").status == 401
    assert space.reservation_ids() == held


def test_the_page_and_the_metrics_show_the_cluster(space):
    with space.port_forward("faultline-page", 8088) as page:
        assert "<title>Faultline" in wire.call(page).text
        space.until_it_passes("can-i", "stop", f"pod/{PODS[1]}", f"--exporter={page}")
        space.until_it_passes("doctor", f"--exporter={page}", f"--chaosd={page}")

    def all_are_scraped():
        metrics = wire.Metrics(wire.call(f"{space.exporter}/metrics").text)
        return list(metrics.series("faultline_node_metrics_valid").values()) == [1, 1, 1]

    until(all_are_scraped, 120, "the exporter reads each node's metrics over TLS", every=1)


def test_a_published_page_needs_a_login_without_chaosd(space):
    space.install("--reuse-values", "page.service.type=NodePort")
    [port] = api("GET", f"{space.path}/services/faultline-page")[1]["spec"]["ports"]
    [pod] = space.pods("faultline-page").values()
    page = f"http://{pod['status']['hostIP']}:{port['nodePort']}"
    space.until_it_passes(*RESERVE, f"--exporter={page}", *login(space), token(space))
    assert wire.call(page).status == wire.call(f"{page}/api/v1/state").status == 401
    assert_strangers_change_nothing(space, page)
    space.until_released(f"--exporter={page}", *login(space), token(space))


def test_with_tokens_everybody_reads_but_only_an_operator_reserves(space):
    space.until_it_passes(*RESERVE, token(space))
    assert_strangers_change_nothing(space, space.exporter)
    space.until_released(token(space))


def test_an_exporter_with_tls_and_a_login_passes_its_probes(space, tmp_path):
    host = f"faultline-exporter.{space.name}.svc"
    folder = Certificates(tmp_path / "certs", host).directory
    files = {"ca.crt": "ca.crt", "tls.crt": "node.crt", "tls.key": "node.key"}
    space.create_secret("tls", {key: (folder / name).read_text() for key, name in files.items()})
    mounted = "/run/exporter/tls/tls"
    config = {
        "basic_auth_users": {"faultline": space.secret_file("faultline-login", "hash").read_text()},
        "tls_server_config": {"cert_file": f"{mounted}.crt", "key_file": f"{mounted}.key"},
    }
    space.create_secret("web", {"web.yml": yaml.safe_dump(config)})
    space.install("--reuse-values", "exporter.webConfigSecret=web,exporter.tlsSecret=tls")

    direct = [f"--exporter=https://{host}:8095", f"--ca-file={folder}/ca.crt"]
    space.until_it_passes("status", *direct, *login(space))
    refused = space.faultline("status", *direct, code=None)
    assert refused.returncode != 0 and "--exporter-user" in refused.stderr, refused
    with space.port_forward("faultline-page", 8088) as page:
        space.until_it_passes(*RESERVE, f"--exporter={page}", *login(space), token(space))

    [pod] = space.pods("faultline-exporter").values()

    def passed_liveness_probes():
        path = f"/api/v1/nodes/{pod['spec']['nodeName']}/proxy/metrics/probes"
        series = wire.Metrics(space.kubectl("get", "--raw", path).stdout).series
        passed = {
            "pod_uid": pod["metadata"]["uid"],
            "probe_type": "Liveness",
            "result": "successful",
        }
        return [key for key in series("prober_probe_total") if passed.items() <= set(key)]

    until(passed_liveness_probes, 120, "the kubelet finds it alive", every=3)


def test_uninstalling_leaves_only_the_database(space):
    space.helm("uninstall", "faultline", "--wait")
    kinds = "all,configmaps,secrets,serviceaccounts,roles,rolebindings,persistentvolumeclaims"

    def left():
        names = space.kubectl("get", kinds, "--output=name").stdout.split()
        return [name for name in names if "faultline" in name]

    until(lambda: sorted(space.pods()) == PODS, 120, "its pods are gone", every=1)
    assert left() == ["secret/faultline-sql"]
