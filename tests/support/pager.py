"""A real Prometheus with the shipped rules, set up as docs/PRODUCTION.md says."""

import json
from typing import Any

import yaml

import wire
from cluster import HOST, ROOT, Daemon, free_ports


def prometheus_of(exporter: Any, rules: str = "faultline") -> Any:
    """Returns a Prometheus that scrapes this exporter and its nodes. It is not started yet."""
    manual = (ROOT / "docs/PRODUCTION.md").read_text().replace("exporter:8095", exporter.address)
    jobs = yaml.safe_load(manual.partition("\nscrape_configs:\n")[2].partition("```")[0])
    for job in jobs:
        job.pop("tls_config", None)
    name = f"prometheus-of-{exporter.name}"
    configuration = exporter.directory / f"{name}.yml"
    settings = {
        "global": {"scrape_interval": "5s", "evaluation_interval": "5s"},
        "rule_files": [str(ROOT / f"prometheus/rules/{rules}.rules.yml")],
        "scrape_configs": jobs,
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
