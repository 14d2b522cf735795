"""A real Prometheus with the shipped rules, set up as docs/PRODUCTION.md says."""

import json
from typing import Any

import wire
from cluster import HOST, ROOT, Daemon, free_ports


def prometheus_of(exporter: Any, nodes: list[Any]) -> Any:
    """Returns a Prometheus that scrapes this exporter and the nodes. It is not started yet."""

    def job(name: str, path: str, targets: list[str]) -> dict[str, Any]:
        found = [{"targets": targets, "labels": {"cluster": "prod"}}]
        return {"job_name": name, "metrics_path": path, "static_configs": found}

    name = f"prometheus-of-{exporter.name}"
    configuration = exporter.directory / f"{name}.yml"
    settings = {
        "global": {"scrape_interval": "5s", "evaluation_interval": "5s"},
        "rule_files": [str(ROOT / "prometheus/rules/faultline.rules.yml")],
        "scrape_configs": [
            job("faultline", "/metrics", [exporter.address]),
            job("cockroachdb", "/_status/vars", [node.http_address for node in nodes]),
        ],
    }
    configuration.write_text(json.dumps(settings))
    [port] = free_ports(1)  # type: ignore[no-untyped-call]
    argv = [
        "prometheus",
        f"--config.file={configuration}",
        f"--storage.tsdb.path={exporter.directory / name}",
        f"--web.listen-address={HOST}:{port}",
    ]
    return Daemon(name, exporter.directory, argv, port)  # type: ignore[no-untyped-call]


def fires(prometheus: Any, alert: str) -> bool:
    answer = wire.call(f"{prometheus.url}/api/v1/alerts")  # type: ignore[no-untyped-call]
    return any(
        one["labels"]["alertname"] == alert and one["state"] == "firing"
        for one in answer.json["data"]["alerts"]
    )
