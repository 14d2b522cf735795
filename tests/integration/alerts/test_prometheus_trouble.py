"""Drills with a real Prometheus behind a path and a login, which hangs, restarts, reloads its rules,
has another clock, or has thousands of rules."""

import base64
import contextlib
import datetime
import email.utils
import json
import pathlib
import re
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

import cluster
from drills import assert_agrees_with_prometheus, get
from launched import Launched
from local.processes import Process
from watched import Watched

until: Any = cluster.until
free_ports: Any = cluster.free_ports

LOGIN = {"Authorization": "Basic " + base64.b64encode(b"drill:secret").decode()}
WEB_CONFIG = (
    "basic_auth_users: {drill: '$2b$04$ZJqs93wyZyzhyRTBMfLBwe/Oc0YmJ5b2pSSN7nE8WnXWKoUzxBmeK'}"
)
DOWN = {"alert": "Down", "expr": "up == 0", "for": "3s"}
NEVER = {"alert": "Never", "expr": "up == 2", "labels": {"severity": "page"}}
EXPECTED = [
    {"match": {"alertname": "Down"}, "fires_within_s": 200, "resolves_within_s": 200},
    {"match": {"severity": "page"}, "silent": True},
]


class Prometheus:
    """Scrapes the nodes every 5 s, and evaluates its rules every second."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        [self.port] = free_ports(1)
        self.url = f"http://127.0.0.1:{self.port}/prom"
        self.process: Any = None
        (folder / "web.yml").write_text(WEB_CONFIG)

    def configure(self, stand: Any, rules: list[Any], others: list[Any] | None = None) -> None:
        """With `others`, all rules are evaluated every 15 s, as a large Prometheus would."""
        groups = [{"name": "drill", "rules": rules}]
        groups += [{"name": "others", "rules": others}] if others else []
        (self.folder / "rules.yml").write_text(json.dumps({"groups": groups}))
        targets = [node.http_address for node in stand.cluster.nodes]
        job = {
            "job_name": "cockroachdb",
            "metrics_path": "/_status/vars",
            "scrape_interval": "5s",
            "static_configs": [{"targets": targets, "labels": {"cluster": "ours"}}],
        }
        settings = {
            "global": {"evaluation_interval": "15s" if others else "1s", "scrape_interval": "5s"}
        }
        whole = {**settings, "rule_files": ["rules.yml"], "scrape_configs": [job]}
        (self.folder / "prometheus.yml").write_text(json.dumps(whole))

    def start(self) -> None:
        argv = [
            "prometheus",
            f"--config.file={self.folder}/prometheus.yml",
            f"--web.config.file={self.folder}/web.yml",
            f"--storage.tsdb.path={self.folder}/data",
            f"--web.listen-address=127.0.0.1:{self.port}",
            f"--web.external-url={self.url}",
        ]
        log = self.folder / "prometheus.log"
        self.process = Process("prometheus", argv, log)  # type: ignore[no-untyped-call]
        until(self.is_ready, 60, "Prometheus is ready")

    def is_ready(self) -> bool:
        with contextlib.suppress(OSError):
            return bool(get(self.url + "/-/ready", headers=LOGIN).status == 200)
        return False


class Relay(ThreadingHTTPServer):
    """Passes requests on, and counts them. It can move every time in the answers, because a Go
    program cannot be given another clock, and it can answer in pages as Prometheus 3 does."""

    daemon_threads = True

    def __init__(self, prometheus: Prometheus) -> None:
        super().__init__(("127.0.0.1", 0), RelayHandler)
        self.origin = f"http://127.0.0.1:{prometheus.port}"
        self.ahead = datetime.timedelta()
        self.has_pages = False
        self.required: dict[str, str] = {}  # Headers for which it logs in, as a gateway does.
        self.asked_at: list[float] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def moved(self, found: re.Match[str]) -> str:
        return (datetime.datetime.fromisoformat(found[0]) + self.ahead).isoformat()


class RelayHandler(BaseHTTPRequestHandler):
    server: Relay

    def do_GET(self) -> None:
        relay = self.server
        relay.asked_at.append(time.monotonic())
        with contextlib.suppress(OSError):
            login = {"Authorization": self.headers.get("Authorization", "")}
            if relay.required:
                login = LOGIN
                sent = {name: self.headers.get(name) for name in relay.required}
                if sent != relay.required:
                    self.send_response_only(400)
                    self.end_headers()
                    self.wfile.write(
                        json.dumps({"status": "error", "error": f"rejected {sent}"}).encode()
                    )
                    return
            answer = get(relay.origin + self.path.partition("&group_")[0], headers=login)
            text = answer.text
            if relay.ahead:
                text = re.sub(r"2\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d", relay.moved, text)
            if relay.has_pages and "/rules" in self.path:
                whole = json.loads(text)
                first, *rest = whole["data"]["groups"][::-1]
                is_next = "group_next_token=a%2Bb" in self.path
                page = {"groups": rest} if is_next else {"groups": [first], "groupNextToken": "a+b"}
                text = json.dumps({**whole, "data": page})
            self.send_response_only(answer.status)
            now = time.time() + relay.ahead.total_seconds()
            self.send_header("Date", email.utils.formatdate(now, usegmt=True))
            self.end_headers()
            self.wfile.write(text.encode())


class Drill:
    """Three nodes, whose exporter reads a Prometheus through a relay."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.prometheus = Prometheus(folder)
        self.relay = Relay(self.prometheus)
        self.address = f"http://drill:secret@127.0.0.1:{self.relay.server_port}/prom"
        flags = [f"--prometheus.address={self.address}", "--prometheus.match=cluster=ours"]
        self.stand: Any = Watched(folder, exporter_extra=flags)  # type: ignore[no-untyped-call]

    def state(self) -> Any:
        return get(self.stand.exporter.url + "/api/v1/state").json

    def run(self, meanwhile: Callable[[], object] = lambda: None, seconds: int = 20) -> Any:
        """Kills a node, calls `meanwhile` once the alert fires, and returns the report."""
        kill = {"kind": "kill", "target": "crdb-3", "duration_s": seconds}
        order = {"name": "drill", "steps": [{"faults": [kill]}], "expect": {"alerts": EXPECTED}}
        accepted = []

        def is_accepted() -> bool:
            accepted.append(self.stand.api.post("experiments", order))
            return bool(accepted[-1].status == 202)

        until(is_accepted, 180, "chaosd accepts the run", every=1)
        url = f"{self.stand.exporter.url}/api/v1/reports/{accepted[-1].json['id']}.1"
        until(lambda: "Alert Down fires" in get(url).text, 120, "the alert fires")
        meanwhile()
        until(lambda: "closed_at_ms" in get(url).json, 700, "the report is closed", every=1)
        return get(url).json


@pytest.fixture
def drill(tmp_path: pathlib.Path) -> Iterator[Drill]:
    made = Drill(tmp_path)
    made.prometheus.configure(made.stand, [DOWN, NEVER])
    try:
        made.prometheus.start()
        with made.stand:
            yield made
    finally:
        made.prometheus.process.signal(signal.SIGCONT)
        made.prometheus.process.stop()
        made.relay.shutdown()


def states(report: Any) -> list[str]:
    return [one["state"] for one in report["expectations"]]


@pytest.mark.parametrize("hours", [-1, 1])
def test_another_clock_changes_no_time(drill: Drill, hours: int) -> None:
    drill.relay.ahead = datetime.timedelta(hours=hours)
    report = drill.run()
    assert states(report) == ["met"] * 3, report["expectations"]
    assert_agrees_with_prometheus(report, drill.prometheus.url, 1, headers=LOGIN)


def test_thousands_of_rules_and_alerts_in_pages(drill: Drill) -> None:
    others = [
        {"alert": f"Other{i}", "expr": f"vector({i}) < 1000", "labels": {"cluster": "ours"}}
        for i in range(5000)
    ]
    drill.prometheus.configure(drill.stand, [DOWN, NEVER], others)
    drill.prometheus.process.signal(signal.SIGHUP)
    drill.relay.has_pages = True

    def has_all() -> bool:
        rules = get(drill.prometheus.url + "/api/v1/alerts", headers=LOGIN).json["data"]["alerts"]
        return len(rules) >= 1000 and drill.state()["alerts"]["all"]["rules"] == 5002

    until(has_all, 120, "all rules are read", every=1)
    report = drill.run(seconds=50)
    # On a starved machine, a read of so many rules can fail at its deadline.
    others_are = {"met", "cannot_tell"} if report["alerts"]["unseen"] else {"met"}
    assert states(report)[0] == "met" and set(states(report)) <= others_are, report["expectations"]
    assert [one["name"] for one in report["alerts"]["alerts"]] == ["Down"]


def test_a_hang_delays_nothing_else_and_proves_no_silence(drill: Drill) -> None:
    def hang() -> None:
        drill.prometheus.process.signal(signal.SIGSTOP)
        until(lambda: "does not respond" in drill.state()["alerts"]["error"], 60, "a read fails")
        until(lambda: drill.state()["cluster"]["nodes_up"] == 3, 120, "the node is seen to be back")
        drill.prometheus.process.signal(signal.SIGCONT)

    report = drill.run(hang)
    assert states(report)[::2] == ["met", "cannot_tell"], report["expectations"]
    assert "Prometheus does not respond" in report["expectations"][2]["sentence"]
    assert report["alerts"]["unseen"] and not report["unseen"]


def test_a_restart_proves_no_silence(drill: Drill) -> None:
    def restart() -> None:
        drill.prometheus.process.stop()
        until(lambda: drill.state()["alerts"]["error"], 60, "a read fails")
        drill.prometheus.start()

    assert states(drill.run(restart))[::2] == ["met", "cannot_tell"]


def test_a_rule_that_is_removed_has_not_resolved(drill: Drill) -> None:
    def reload() -> None:
        drill.prometheus.configure(drill.stand, [{**NEVER, "expr": "up == 3"}])
        drill.prometheus.process.signal(signal.SIGHUP)

    assert states(drill.run(reload)) == ["met", "cannot_tell", "cannot_tell"]


def test_at_rest_prometheus_gets_one_request_in_ten_seconds_at_most(drill: Drill) -> None:
    def is_at_rest() -> bool:
        times = drill.relay.asked_at[-3:]
        return len(times) == 3 and min(times[1] - times[0], times[2] - times[1]) >= 10

    until(is_at_rest, 180, "three requests are 10 s apart", every=1)


def test_a_wrong_address_login_or_matcher_gets_one_sentence(drill: Drill) -> None:
    exporter, right = drill.stand.exporter, list(drill.stand.exporter.argv)
    for old, new, words in [
        ("/prom", "/graph", "404 without its rules; check --prometheus.address"),
        (":secret", ":wrong", "401; check --prometheus.user"),
        ("=ours", "=theirs", 'target of Prometheus has cluster="theirs"'),
    ]:
        exporter.stop()
        exporter.argv = [
            str(one).replace(old, new) if str(one).startswith("--prometheus.") else one
            for one in right
        ]
        exporter.start(ready="/-/ready", seconds=30)
        until(lambda words=words: words in drill.state()["alerts"]["error"], 60, words)
        assert "secret" not in json.dumps(drill.state())
    argv = [right[0], f"--prometheus.address={drill.address}", "--prometheus.match=ours"]
    done = subprocess.run(argv, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 2 and "use label matchers as in PromQL" in done.stderr


def test_a_token_and_headers_follow_their_files_and_stay_secret(
    drill: Drill, tmp_path: pathlib.Path
) -> None:
    token, headers = tmp_path / "bearer", tmp_path / "headers"
    token.write_text("old-secret\n")
    headers.write_text("# Mimir\r\nX-Scope-OrgID: secret-tenant \r\n", encoding="utf-8-sig")
    drill.relay.required = {"Authorization": "Bearer new-secret", "X-Scope-OrgID": "secret-tenant"}
    exporter = drill.stand.exporter
    exporter.stop()
    exporter.argv = [str(one).replace("drill:secret@", "") for one in exporter.argv]
    exporter.argv += [
        f"--prometheus.token-file={token}",
        f"--prometheus.headers-file={headers}",
        "--prometheus.evaluation-delay=1m",
    ]
    exporter.start(ready="/-/ready", seconds=30)
    until(lambda: "rejected" in drill.state()["alerts"]["error"], 60, "the old token is rejected")
    assert "secret" not in json.dumps(drill.state())
    token.write_text("new-secret\n")
    until(lambda: drill.state()["alerts"]["all"]["rules"] == 2, 120, "the new token is sent")
    assert drill.state()["alerts"]["evaluation_delay_ms"] == 60_000
    for text in ["secret", "A: secret\na: secret", "Authorization: secret", "A: sec\0ret"]:
        headers.write_text(text)
        done = subprocess.run(
            exporter.argv, capture_output=True, text=True, timeout=60, check=False
        )
        assert done.returncode == 2 and "in line" in done.stderr and "secret" not in done.stderr


def test_up_passes_the_flags_on_and_hides_the_password(
    drill: Drill, tmp_path: pathlib.Path
) -> None:
    url = f"--url=postgresql://root@{drill.stand.cluster.node(1).address}?sslmode=disable"
    flags = [url, f"--dir={tmp_path}/state", f"--prometheus.address={drill.address}"]
    up: Any = Launched(tmp_path / "up", "up", *flags)  # type: ignore[no-untyped-call]
    try:
        up.start().await_line("and 2 alerting rules.")
        assert "secret" not in pathlib.Path(f"/proc/{up.pids()['exporter']}/cmdline").read_text()
    finally:
        up.close()


def test_an_optional_prometheus_counts_only_once_it_has_answered(drill: Drill) -> None:
    exporter = drill.stand.exporter
    exporter.stop()
    drill.prometheus.process.stop()
    exporter.argv.append("--prometheus.optional")
    exporter.start(ready="/-/ready", seconds=30)
    assert drill.state()["alerts"] is None
    assert "alerts" not in [source["name"] for source in drill.state()["sources"]]
    drill.prometheus.start()
    until(lambda: drill.state()["alerts"], 120, "alerts are read")
