"""Runs the configuration of the manual in Prometheus and Alertmanager, with two clusters.

Production loses a node, a region, quorum and a scrape in turn, and each test checks what the
receivers get. The tests build on each other. Only addresses and times differ from the manual: the
rules wait for seconds instead of minutes, and tests/alerts checks their real times."""

import json
import os
import pathlib
import re
import signal
import subprocess
import threading
import urllib.parse
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest
import yaml

import certs
import wire
from cluster import BIN, HOST, ROOT, Cluster, Daemon, exporter, free_ports, until

PROMETHEUS_3 = ROOT / "build/go/bin/prometheus"
LOCALITIES = [f"region={region},zone={zone}" for region in ("eu", "us", "ap") for zone in "ab"]
# The nodes report the disk of this machine, which may be nearly full.
OF_THIS_MACHINE = "CockroachDisk.+"


def yaml_in(page: str, word: str) -> Any:
    """Returns the first YAML example of a page of the manual that has this word."""
    examples = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs" / page).read_text(), re.S)
    return yaml.safe_load(next(one for one in examples if word in one))


class Receivers(ThreadingHTTPServer):
    """Stands for the pager and the ticket system, and keeps what Alertmanager sends to them."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.last: dict[str, Any] = {}  # The newest notification about each alert.
        self.ever_paged: set[str] = set()
        super().__init__((HOST, *free_ports(1)), Webhook)

    def firing(self, receiver: str) -> dict[str, Any]:
        """Returns the alerts that are open at a receiver, by their summaries."""
        with self.lock:
            return {
                alert["annotations"]["summary"]: alert
                for alert in self.last.values()
                if alert["receiver"] == receiver and alert["status"] == "firing"
            }


class Webhook(BaseHTTPRequestHandler):
    server: Receivers

    def do_POST(self) -> None:
        notification = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with self.server.lock:
            for alert in notification["alerts"]:
                if re.fullmatch(OF_THIS_MACHINE, alert["labels"]["alertname"]):
                    continue
                self.server.last[alert["fingerprint"]] = alert | {"receiver": self.path[1:]}
                if self.path == "/page":
                    self.server.ever_paged.add(alert["labels"]["alertname"])
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        pass


@dataclass
class Site:
    """Production has the two jobs of docs/PRODUCTION.md. Staging is a target of a second exporter."""

    production: Any
    production_exporter: Any
    staging: Any
    staging_exporter: Any


class Monitoring:
    """One Prometheus, with its Alertmanager and receivers."""

    def __init__(self, program: str, folder: pathlib.Path, site: Site) -> None:
        self.site, self.folder, self.receivers = site, folder, Receivers()
        certs.make_authority(folder / "certs")
        ports = free_ports(2)
        self.prometheus, self.alertmanager = (
            Daemon(name, folder, [*argv, f"--web.listen-address={HOST}:{port}"], port)
            for name, argv, port in (
                ("prometheus", self.prometheus_command(program), ports[0]),
                ("alertmanager", self.alertmanager_command(), ports[1]),
            )
        )

    def prometheus_command(self, program: str) -> list[str]:
        rules = ROOT / "prometheus/rules"
        of_nodes = (rules / "cockroachdb.rules.yml").read_text()
        (self.folder / "faultline.rules.yml").write_text((rules / "demo.rules.yml").read_text())
        (self.folder / "cockroachdb.rules.yml").write_text(re.sub(r"(for: \d+)m", r"\1s", of_nodes))
        return [
            program,
            f"--config.file={self.folder}/prometheus.yml",
            f"--storage.tsdb.path={self.folder}/data",
        ]

    def alertmanager_command(self) -> list[str]:
        settings = yaml.safe_load((ROOT / "prometheus/alertmanager.yml").read_text())
        settings["route"] |= {"group_wait": "1s", "group_interval": "1s"}
        for one in settings["receivers"]:
            url = f"http://{HOST}:{self.receivers.server_port}/{one['name']}"
            one["webhook_configs"] = [{"url": url}]
        (self.folder / "alertmanager.yml").write_text(json.dumps(settings))
        return [
            "prometheus-alertmanager",
            f"--config.file={self.folder}/alertmanager.yml",
            f"--storage.path={self.folder}",
            "--cluster.listen-address=",
        ]

    def configure(self, staging_label: str = "staging", unscraped: str = "") -> None:
        """Writes prometheus.yml. The node at the HTTP address `unscraped` cannot be scraped."""
        text = json.dumps(yaml_in("PRODUCTION.md", "scrape_configs"))
        text = text.replace("exporter:8095", self.site.production_exporter.address)
        settings = json.loads(text.replace("alertmanager:9093", self.alertmanager.address))
        [exporter_job] = yaml_in("reference/connections.md", "/sd/targets")
        url = self.site.staging_exporter.url
        exporter_job["http_sd_configs"] = [{"url": f"{url}/sd/targets"}]
        nodes_job = {
            "job_name": "staging",
            "http_sd_configs": [{"url": f"{url}/sd?target=staging"}],
        }
        closed = {"source_labels": ["__address__"], "regex": unscraped, "replacement": f"{HOST}:1"}
        for job in (exporter_job, nodes_job):
            job["relabel_configs"] = [
                {"target_label": "cluster", "replacement": staging_label},
                closed | {"target_label": "__address__"},
            ]
        other_job = {"job_name": "other", "static_configs": [{"targets": [f"{HOST}:1"]}]}
        settings["scrape_configs"] += [exporter_job, nodes_job, other_job]
        settings.setdefault("global", {}).update(scrape_interval="2s", evaluation_interval="1s")
        (self.folder / "prometheus.yml").write_text(json.dumps(settings))
        if self.prometheus.process:
            os.kill(self.prometheus.process.pid, signal.SIGHUP)

    def start(self, cleanup: ExitStack) -> None:
        threading.Thread(target=self.receivers.serve_forever, daemon=True).start()
        cleanup.callback(self.receivers.shutdown)
        self.configure()
        for daemon in (self.alertmanager, self.prometheus):
            cleanup.callback(daemon.kill)
            daemon.start(ready="/-/ready", seconds=60)

    def get(self, path: str, **parameters: str) -> Any:
        answer = wire.call(f"{self.prometheus.url}{path}?{urllib.parse.urlencode(parameters)}")
        assert answer.status == 200, answer
        return answer

    def has(self, query: str) -> bool:
        return bool(self.get("/api/v1/query", query=query).json["data"]["result"])

    def await_open(self, receiver: str, *summaries: str) -> None:
        """Waits until the receiver has exactly these alerts open."""
        seen: list[str] = []

        def matches() -> bool:
            seen[:] = sorted(self.receivers.firing(receiver))
            return seen == sorted(summaries)

        try:
            until(matches, 120, f"{receiver} has {summaries}")
        except AssertionError as late:
            raise AssertionError(f"{self.folder.name}: {receiver} has {seen}") from late


def start_site(folder: pathlib.Path, cleanup: ExitStack) -> Site:
    production = Cluster(folder / "production", nodes=len(LOCALITIES), localities=LOCALITIES)
    staging = Cluster(folder / "staging")
    for cluster in (production, staging):
        cleanup.callback(cluster.close)
        cluster.start()
    targets = folder / "targets.yml"
    addresses = [node.address for node in staging.nodes]
    targets.write_text(json.dumps({"targets": {"staging": {"cockroach.sql": addresses}}}))
    [port] = free_ports(1)
    flags = [f"--web.listen-address={HOST}:{port}", f"--targets.file={targets}"]
    argv = [BIN / "faultline-exporter", *flags]
    of_staging = Daemon("staging-exporter", folder, argv, port, {"XDG_STATE_HOME": str(folder)})
    of_production = exporter(folder, production.nodes)
    for daemon in (of_production, of_staging):
        cleanup.callback(daemon.kill)
        daemon.start()

    def lists(url: str, count: int) -> bool:
        answer = wire.call(url)
        return bool(
            answer.status == 200 and sum(len(one["targets"]) for one in answer.json) == count
        )

    # Prometheus asks for these lists only once a minute.
    until(lambda: lists(f"{of_production.url}/sd", len(LOCALITIES)), 120, "production is listed")
    until(lambda: lists(f"{of_staging.url}/sd?target=staging", 3), 120, "staging is listed")
    return Site(production, of_production, staging, of_staging)


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with ExitStack() as cleanup:
        yield start_site(tmp_path_factory.mktemp("site"), cleanup)


@pytest.fixture(scope="module")
def monitors(site: Site, tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[Monitoring]]:
    """Debian's Prometheus and Prometheus 3 watch the same losses, which saves half of the time."""
    programs = {"debian": "prometheus"}
    if PROMETHEUS_3.exists():
        programs["three"] = str(PROMETHEUS_3)
    made = [Monitoring(one, tmp_path_factory.mktemp(name), site) for name, one in programs.items()]
    with ExitStack() as cleanup:
        for one in made:
            one.start(cleanup)
        yield made


def nodes_in(site: Site, region: str) -> list[tuple[int, str]]:
    """Returns the number and the name in alerts of each node. Ids depend on the order of joining."""
    state = wire.call(f"{site.production_exporter.url}/api/v1/state").json
    ids = {node["address"]: node["node_id"] for node in state["nodes"]}
    return [
        (node.number, f"n{ids[node.address]} ({node.address})")
        for node, locality in zip(site.production.nodes, LOCALITIES, strict=True)
        if locality.startswith(f"region={region},")
    ]


def test_one_of_the_two_is_prometheus_3() -> None:
    if not PROMETHEUS_3.exists():
        pytest.skip("Prometheus 3 is missing; run tests/integration/monitoring/build_prometheus")
    shown = subprocess.run([PROMETHEUS_3, "--help"], capture_output=True, text=True, check=True)
    # This flag replaced the feature flag for the agent mode in 3.0.
    assert "--[no-]agent" in shown.stdout + shown.stderr


def test_healthy_clusters_are_silent(monitors: list[Monitoring]) -> None:
    ready = (
        'count(liveness_livenodes) == 9 and count(faultline_verdict{state="available"} == 1) == 2'
        ' and on () faultline_survives{cluster="prod",level="region"} == 1'
        f' unless on () ALERTS{{alertname!~"{OF_THIS_MACHINE}"}}'
    )
    for one in monitors:
        until(lambda one=one: one.has(ready), 300, "all is scraped, replicated and without alerts")
        one.await_open("ticket")
        assert one.receivers.ever_paged == set()


def test_the_series_of_other_jobs_leave_prometheus_unchanged(monitors: list[Monitoring]) -> None:
    for one in monitors:
        page = one.get("/federate", **{"match[]": 'up{job="other"}'}).text
        [family] = wire.text_string_to_metric_families(page)
        assert [sample.labels for sample in family.samples] == [
            {"job": "other", "instance": f"{HOST}:1"}
        ]


def test_a_node_is_a_ticket(site: Site, monitors: list[Monitoring]) -> None:
    number, name = nodes_in(site, "ap")[0]
    site.production.kill(number)
    for one in monitors:
        one.await_open("ticket", f"prod: {name} is down.")
        [ticket] = one.receivers.firing("ticket").values()
        link = "http://localhost:8088/runbooks/FaultlineNodeDown.md"
        assert ticket["annotations"]["runbook_url"] == link
        assert one.receivers.ever_paged == set()


def test_its_region_is_one_page(site: Site, monitors: list[Monitoring]) -> None:
    nodes = nodes_in(site, "ap")
    site.production.kill(nodes[1][0])
    for one in monitors:
        one.await_open("page", "prod: region ap is down, and no redundancy is left.")
        one.await_open("ticket")
        [page] = one.receivers.firing("page").values()
        assert all(name in page["annotations"]["description"] for _, name in nodes)
        assert one.receivers.ever_paged == {"FaultlineRedundancyLost"}


def test_a_shared_label_is_a_ticket(monitors: list[Monitoring]) -> None:
    for one in monitors:
        one.configure(staging_label="prod")
    for one in monitors:
        one.await_open("ticket", "prod: 2 clusters have this value of the label cluster.")
        assert one.receivers.ever_paged == {"FaultlineRedundancyLost"}


def test_quorum_is_a_page_although_staging_works(site: Site, monitors: list[Monitoring]) -> None:
    cluster_id = wire.call(f"{site.production_exporter.url}/api/v1/state").json["cluster"][
        "cluster_id"
    ]
    for number, _ in nodes_in(site, "us"):
        site.production.kill(number)
    summary = "prod: some or all data is unavailable."
    for one in monitors:
        page = until(lambda one=one: one.receivers.firing("page").get(summary), 120, "it pages")
        assert page["labels"]["cluster_id"] == cluster_id
        assert one.has(
            'faultline_verdict{instance="staging",cluster="prod",state="available"} == 1'
        )


def test_a_lost_scrape_of_a_node_is_a_ticket(site: Site, monitors: list[Monitoring]) -> None:
    node = site.staging.node(3)
    for one in monitors:
        one.configure(staging_label="prod", unscraped=node.http_address)

    def unscraped(one: Monitoring) -> list[str]:
        tickets = one.receivers.firing("ticket").values()
        named = [each["labels"] for each in tickets if "address" in each["labels"]]
        return [each["address"] for each in named if each["alertname"] == "CockroachNodeNotScraped"]

    for one in monitors:
        until(lambda one=one: unscraped(one) == [node.address], 120, "a ticket names the node")


def test_a_lost_scrape_of_the_exporter_is_a_page(site: Site, monitors: list[Monitoring]) -> None:
    site.production_exporter.kill()
    summary = "prod: no faultline-exporter can be scraped for this cluster."
    for one in monitors:
        until(lambda one=one: summary in one.receivers.firing("page"), 120, "it pages")
        assert one.receivers.ever_paged == {
            "FaultlineRedundancyLost",
            "FaultlineClusterUnavailable",
            "FaultlineClusterNotMonitored",
        }


def test_no_rule_has_failed(monitors: list[Monitoring]) -> None:
    for one in monitors:
        page = one.get("/metrics").text
        failures = re.findall(r"^prometheus_rule_evaluation_failures_total\S* (\S+)$", page, re.M)
        assert failures and set(failures) == {"0"}
        assert "Expanding alert template failed" not in one.prometheus.log.read_text()
