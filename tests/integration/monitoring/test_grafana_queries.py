"""Runs all queries of the dashboard and the rules on a Prometheus that scrapes the exporter and the nodes."""

import json
import re
import shutil
import subprocess
import time
import urllib.parse

import pytest
import yaml

import picture
import truth
import wire
from cluster import HOST, OPERATOR, ROOT, Daemon, Stand, free_ports, until

BOARD = json.loads((ROOT / "grafana/dashboards/faultline.json").read_text())
RULES = [ROOT / "prometheus/rules/demo.rules.yml", ROOT / "prometheus/rules/cockroachdb.rules.yml"]
# Empty while nothing of the kind is wrong; each of their selectors has been seen with another value.
MAY_BE_EMPTY = {"annotation Availability lost"}
# Series that exist only while there is something to say, and those of nodes with certificates or of newer releases.
MAY_BE_ABSENT = {"faultline_fault_overdue", 'faultline_up{cluster=""}', "jobs_changefeed_currently_paused",
                 "security_certificate_expiration_ui", "security_certificate_expiration", "faultline_node_reserved",
                 '{__name__=~"security_certificate_expiration_.+",__name__!="security_certificate_expiration_client"}',
                 "faultline_certificate_expiry_timestamp_seconds", "faultline_certificate_lifetime_seconds",
                 "faultline_web_certificate_expiry_timestamp_seconds", "faultline_web_certificate_lifetime_seconds",
                 'ALERTS{alertname="FaultlineRedundancyLost",alertstate="firing"}',
                 'ALERTS{alertname=~"FaultlineRedundancyLost|FaultlineLocalityDown",alertstate="firing"}'}
# These exist only in Kubernetes, where tests/pods checks their names and labels.
OF_THE_GATE = re.compile(r"faultline_gate_|apiserver_admission_")
NOT_METRICS = {"and", "or", "unless", "bool", "time", "offset"}


def board_queries():
    for panel in BOARD["panels"]:
        for target in panel.get("targets", []):
            yield f"panel {panel['title']} {target['refId']}", target["expr"]
    for annotation in BOARD["annotations"]["list"]:
        yield f"annotation {annotation['name']}", annotation["expr"]


def alert_queries():
    for path in RULES:
        for group in yaml.safe_load(path.read_text())["groups"]:
            for rule in group["rules"]:
                yield rule.get("alert") or rule["record"], rule["expr"]


def selectors(expr):
    """The metrics of an expression with their labels, without what rules have recorded."""
    without_labels = re.sub(r" (by|without|on|ignoring|group_left) \([^)]*\)", "", expr)
    # A text, a window, a number or a call is matched only to skip it.
    for name, labels in re.findall(r'"[^"]*"|\[[^]]*\]|\d\w*|\w+ ?\(|([a-zA-Z][\w:]*|(?=\{))(\{[^}]*\})?', without_labels):
        if name + labels and ":" not in name and name not in NOT_METRICS and not OF_THE_GATE.match(name):
            yield name + labels


def as_grafana_sends_it(expr):
    return expr.replace("$__rate_interval", "15s").replace("$cluster", ".*").replace("$job", ".+").replace("$instance", ".+")


class Prometheus:
    def __init__(self, directory, exporter, nodes):
        [port] = free_ports(1)
        for path in RULES:
            shutil.copy(path, directory)
        config = directory / "prometheus.yml"
        config.write_text(yaml.safe_dump({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [path.name for path in RULES],
            "scrape_configs": [
                {"job_name": "any", "static_configs": [{"targets": [exporter], "labels": {"cluster": "test"}}]},
                {"job_name": "nodes", "metrics_path": "/_status/vars", "static_configs": [{"targets": nodes, "labels": {"cluster": "test"}}]}]}))
        self.daemon = Daemon("prometheus", directory, [
            "prometheus", f"--config.file={config}", f"--storage.tsdb.path={directory / 'data'}",
            f"--web.listen-address={HOST}:{port}", "--log.level=warn"], port)

    def ask(self, path, **parameters):
        answer = wire.call(f"{self.daemon.url}/api/v1/{path}?{urllib.parse.urlencode(parameters)}")
        assert answer.status == 200, (parameters, answer)
        assert answer.json["status"] == "success" and not answer.json.get("warnings"), answer.json
        return answer.json["data"]

    def query(self, expr):
        return self.ask("query", query=expr)["result"]

    def range(self, expr):
        now = time.time()
        return self.ask("query_range", query=expr, start=now - 60, end=now, step=5)["result"]


@pytest.fixture(scope="module")
def watched(tmp_path_factory):
    """Three nodes, one of them paused by chaosd, seen by Prometheus before and after."""
    directory = tmp_path_factory.mktemp("grafana")
    with Stand(directory, exporter_extra=["--collector.probe", "--collector.tables"]) as stand:
        truth.ask(stand.cluster.node(1), "CREATE TABLE defaultdb.orders (id INT8 PRIMARY KEY)", 60)
        prometheus = Prometheus(directory, stand.exporter.address, [node.http_address for node in stand.cluster.nodes])
        prometheus.daemon.start(seconds=30)
        try:
            picture.await_settled(stand)
            until(lambda: prometheus.query('faultline_verdict{state="available"} == 1'), 20, "Prometheus has seen it available")
            until(lambda: prometheus.query("faultline_table_silence_seconds"), 90, "and a measured table")
            api = wire.Chaos(stand.chaosd.url, OPERATOR)
            api.inject("pause", "crdb-3", 300)
            until(lambda: prometheus.query("faultline_fault_active == 1"), 20, "and with a fault")
            # By then there are enough scrapes for a rate, too.
            until(lambda: prometheus.query('ALERTS{alertname="FaultlineNodeDown",alertstate="firing"}'), 60, "and a ticket for its node")
            yield prometheus
            api.post("heal")
        finally:
            prometheus.daemon.kill()


@pytest.mark.parametrize("where, expr", list(board_queries()), ids=lambda v: v if " " in v and "{" not in v else None)
def test_a_query_of_the_board_runs_and_finds_something(watched, where, expr):
    found = watched.range(as_grafana_sends_it(expr))
    assert found or where in MAY_BE_EMPTY or OF_THE_GATE.search(expr), expr
    for selector in selectors(as_grafana_sends_it(expr)):
        assert watched.query(f"last_over_time({selector}[5m])"), f"{selector} has no series"


@pytest.mark.parametrize("alert, expr", list(alert_queries()), ids=lambda v: v if " " not in v else None)
def test_a_query_of_an_alert_runs_on_series_that_exist(watched, alert, expr):
    watched.query(expr)
    for selector in selectors(expr):
        if not {selector, selector.split("{")[0]} & MAY_BE_ABSENT:
            assert watched.query(f"last_over_time({selector}[5m])"), f"{selector} has no series"


@pytest.mark.parametrize("variable", [v for v in BOARD["templating"]["list"] if v["type"] == "query"], ids=lambda v: v["name"])
def test_a_variable_of_the_board_has_values(watched, variable):
    selector, label = re.fullmatch(r"label_values\((.+), (\w+)\)", variable["query"]["query"]).groups()
    series = watched.ask("series", **{"match[]": as_grafana_sends_it(selector)})
    assert {one[label] for one in series}


def test_the_rules_load_and_the_paused_node_fires_what_it_should(watched):
    def firing():
        alerts = {(one["labels"]["alertname"], one["labels"].get("node_id")) for one in watched.ask("alerts")["alerts"] if one["state"] == "firing"}
        names = {name for name, _ in alerts}
        return alerts if {"FaultlineFaultActive", "FaultlineNodeDown"} <= names else None

    alerts = until(firing, 60, "the alerts of a paused node fire")
    assert not {name for name, _ in alerts} & {"FaultlineClusterUnavailable", "FaultlineNodesPartitioned", "FaultlineClusterNotMonitored"}
    nodes = {node for _, node in alerts if node}
    assert len(nodes) == 1, f"one node, under one id, so that the fault can mute the others: {alerts}"
    for group in watched.ask("rules")["groups"]:
        for rule in group["rules"]:
            assert rule["health"] == "ok", rule


def test_prometheus_has_taken_every_sample_of_a_scrape(watched):
    dropped = wire.call(watched.daemon.url + "/metrics").text
    for name in ("prometheus_target_scrapes_sample_duplicate_timestamp_total", "prometheus_target_scrapes_sample_out_of_order_total"):
        assert re.search(rf"^{name} 0$", dropped, re.M), name


def test_promtool_accepts_the_configuration_of_compose():
    done = subprocess.run(["promtool", "check", "config", ROOT / "prometheus/prometheus.yml"], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
