"""Reads the alerts of a report, and compares them with Prometheus' own series ALERTS."""

import textwrap
from typing import Any
from urllib.parse import urlencode

import wire


def get(url: str, **options: Any) -> Any:
    return wire.call(url, **options)  # type: ignore[no-untyped-call]


def as_manifests(rules: str) -> str:
    """Returns a rule file as a PrometheusRule between two other documents, four lines further down."""
    spec = textwrap.indent(rules, "  ")
    return f"kind: Service\n---\nkind: PrometheusRule\nspec:\n{spec}\n---\nkind: ServiceMonitor\n"


def assert_agrees_with_prometheus(
    report: Any, url: str, evaluation_s: float, **options: Any
) -> None:
    """Checks that each state of each alert begins and ends within one evaluation and 2 s of its
    samples, and that the report lacks no alert that began in it."""
    query = urlencode({"query": "ALERTS[30m]"})
    samples: dict[tuple[str, str], list[float]] = {}
    for series in get(f"{url}/api/v1/query?{query}", **options).json["data"]["result"]:
        key = series["metric"]["alertname"], series["metric"]["alertstate"]
        samples.setdefault(key, []).extend(at for at, _ in series["values"])
    found = report["alerts"]
    start, end = report["started_at_ms"] / 1000, found["read_until_ms"] / 1000
    margin = evaluation_s + 2
    told = set()
    for alert in found["alerts"]:
        for span in alert["spans"]:
            key = alert["name"], span["state"]
            told.add(key)
            first, last = span["from_ms"] / 1000, (span["to_ms"] or end * 1000) / 1000
            for edge in (first, last):
                assert min(abs(at - edge) for at in samples[key]) <= margin, (alert, samples[key])
    for key, times in samples.items():
        if start < min(times) < end - margin and max(times) - min(times) > 5:
            assert key in told, (key, times)
