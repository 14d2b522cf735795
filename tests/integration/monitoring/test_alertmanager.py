"""prometheus/alertmanager.yml on a real Alertmanager: who gets what, and what mutes what."""

import datetime
import json
import urllib.request

import pytest
import yaml

from cluster import HOST, ROOT, Daemon, free_ports, until

RULES = {rule["alert"]: rule for name in ("faultline", "cockroachdb")
         for group in yaml.safe_load((ROOT / f"prometheus/rules/{name}.rules.yml").read_text())["groups"]
         for rule in group["rules"] if "alert" in rule}

# "k8s/s" is the cluster with the id s under the label k8s.
SOURCES = [("FaultlineFaultActive", "staging", 2), ("FaultlineFaultActive", "lab", 2), ("FaultlineClusterUnavailable", "down", None), ("FaultlineNodeFlapping", "prod", 5),
           ("FaultlineExporterDown", "prod", None), ("FaultlineClusterNotMonitored", "dark", None),
           ("FaultlineClusterUnavailable", "k8s/s", None), ("FaultlineNodeFlapping", "k8s/q", 4)]
MUTED = [("FaultlineNodeDown", "staging", 2), ("FaultlineNodeFlapping", "staging", 2), ("FaultlineNodesPartitioned", "staging", None),
         ("CockroachStatementsSlow", "staging", None), ("FaultlineNodeDown", "down", 1), ("CockroachRequestsStuck", "down", None),
         ("FaultlineNodeDown", "prod", 5), ("FaultlineLocalityDown", "k8s/s", None), ("CockroachRequestsStuck", "k8s", None)]
# Another node, another cluster, or nothing that a fault or an outage explains.
HEARD = [("FaultlineNodeDown", "staging", 3), ("FaultlineNodeDown", "prod", 2), ("FaultlineNodesPartitioned", "prod", None),
         ("FaultlineClusterUnavailable", "lab", None), ("FaultlineWritesLost", "staging", None), ("CockroachDiskFull", "down", None),
         ("FaultlineNodeDown", "dark", 1), ("FaultlineRedundancyLost", "k8s/p", None), ("FaultlineNodeDown", "k8s/p", 4)]


def labels(alert):
    """As Prometheus would send them: with the labels of the rule."""
    name, cluster, node = alert
    cluster, _, cluster_id = cluster.partition("/")
    optional = {"node_id": str(node or ""), "cluster_id": cluster_id}
    return {"alertname": name, "cluster": cluster, **RULES[name]["labels"], **{key: value for key, value in optional.items() if value}}


@pytest.fixture(scope="module")
def alerts(tmp_path_factory):
    """What Alertmanager says about each alert when all are firing."""
    directory = tmp_path_factory.mktemp("alertmanager")
    [port] = free_ports(1)
    alertmanager = Daemon("alertmanager", directory, [
        "prometheus-alertmanager", f"--config.file={ROOT / 'prometheus/alertmanager.yml'}", f"--storage.path={directory}",
        f"--web.listen-address={HOST}:{port}", "--cluster.listen-address="], port)
    alertmanager.start(seconds=30)
    try:
        now = datetime.datetime.now(datetime.timezone.utc).isoformat()
        everything = [labels(alert) for alert in SOURCES + MUTED + HEARD]
        body = json.dumps([{"labels": one, "startsAt": now} for one in everything]).encode()
        url = f"{alertmanager.url}/api/v2/alerts"
        urllib.request.urlopen(urllib.request.Request(url, body, {"Content-Type": "application/json"}), timeout=10).close()

        def all_judged():
            with urllib.request.urlopen(url, timeout=10) as answer:
                found = {frozenset(one["labels"].items()): one for one in json.load(answer)}
            muted = [one for one in found.values() if one["status"]["inhibitedBy"]]
            return found if len(found) == len(everything) and len(muted) >= len(MUTED) else None

        yield until(all_judged, 20, f"{len(MUTED)} alerts are muted")
    finally:
        alertmanager.kill()


def found(alerts, alert):
    return alerts[frozenset(labels(alert).items())]


@pytest.mark.parametrize("alert", MUTED, ids=str)
def test_an_alert_that_another_one_explains_is_muted(alerts, alert):
    assert found(alerts, alert)["status"]["inhibitedBy"]


@pytest.mark.parametrize("alert", SOURCES + HEARD, ids=str)
def test_everything_else_is_heard(alerts, alert):
    assert not found(alerts, alert)["status"]["inhibitedBy"]


def test_pages_and_tickets_go_to_different_receivers(alerts):
    receivers = {"critical": "page", "warning": "ticket", "info": "none"}
    for alert in alerts.values():
        assert [one["name"] for one in alert["receivers"]] == [receivers[alert["labels"]["severity"]]], alert
