#!/usr/bin/env python3
"""Checks that dashboards, rules and docs only use metrics that exist, and that dashboards follow our rules."""

import itertools
import json
import pathlib
import re
import sys

from board_colours import colour_faults

ROOT = pathlib.Path(__file__).resolve().parents[2]
CATALOGUE = ROOT / "common/metrics/catalogue.hpp"
BOARDS = ROOT / "grafana/dashboards"
NAME = re.compile(r"\bfaultline_[a-z_]+")

# Units that a panel may use, by Grafana's ids.
UNITS = {"none", "short", "s", "ms", "bytes", "percentunit", "cps", "ops", "Bps", "dateTimeAsIso"}


def catalogue():
    if not CATALOGUE.is_file():
        sys.exit(f"check_metrics: {CATALOGUE.relative_to(ROOT)} is missing")
    return set(NAME.findall(CATALOGUE.read_text()))


def not_metrics():
    """CMake functions, a cookie and the probe's database, which have the same prefix."""
    return set(re.findall(r"faultline_[a-z_]+", (ROOT / "cmake/targets.cmake").read_text())) | {"faultline_token", "faultline_probe"}


def texts():
    for pattern in ("prometheus/**/*.yml", "grafana/**/*.json", "docs/**/*.md", "*.md", "*/README.md", "tests/alerts/*.test.yml"):
        yield from sorted(ROOT.glob(pattern))


def unknown_names(known):
    harmless = not_metrics()
    for path in texts():
        if "node_modules" in path.parts or path.name == "CHANGELOG.md":  # It names what was removed.
            continue
        for number, line in enumerate(path.read_text().splitlines(), 1):
            for name in NAME.findall(line):
                # `faultline_stream_…` in prose means a group.
                in_group = name.endswith("_") and any(one.startswith(name) for one in known)
                if name not in known and name not in harmless and not in_group:
                    yield f"{path.relative_to(ROOT)}:{number}: {name} is not in the catalogue"


def queries(board):
    """(where, expression, data source) of every query of a dashboard."""
    for panel in board["panels"]:
        for target in panel.get("targets", []):
            yield f"panel {panel['title']!r}", target["expr"], target["datasource"]
    for annotation in board["annotations"]["list"]:
        yield f"annotation {annotation['name']!r}", annotation["expr"], annotation["datasource"]


def board_faults(path):
    board = json.loads(path.read_text())
    if board.get("id") is not None or not board.get("uid") or "__inputs" in board:
        yield "id must be null, uid must be set, and __inputs must be absent: it is provisioned"
    if board.get("editable") is not False:
        yield "editable must be false: change this file instead"
    variables = {one["name"]: one for one in board["templating"]["list"]}
    if list(variables)[:1] != ["datasource"] or variables["datasource"]["type"] != "datasource":
        yield "the first variable must be the data source, named datasource"
    for name, everything in (("cluster", ".*"), ("job", ".+"), ("instance", ".+")):
        one = variables.get(name)
        if not one or not one["multi"] or one["allValue"] != everything or one["datasource"]["uid"] != "${datasource}" or one["refresh"] != 2:
            yield f"variable {name}: a multi query variable, allValue {everything}, refreshed with the time range, on ${{datasource}}"
    for where, expr, source in queries(board):
        if source.get("uid") != "${datasource}":
            yield f"{where}: the data source must be ${{datasource}}"
        for selector in re.findall(r"\b(?:faultline|process)_[a-z_]+(\{[^}]*\})?", expr):
            if 'job=~"$job"' not in selector or 'instance=~"$instance"' not in selector:
                yield f"{where}: each metric needs job=~\"$job\" and instance=~\"$instance\""
        if not all('cluster=~"$cluster"' in labels for labels in re.findall(r"\w\{([^}]*)\}", expr)):
            yield f"{where}: each metric needs cluster=~\"$cluster\""
        if re.search(r"\b(sum|min|max|avg|count|group)\b(?! by \(cluster\b)", expr):
            yield f"{where}: must not merge clusters: aggregate by (cluster, …)"
        if re.search(r"\b(rate|increase|irate)\(", expr) and "[$__rate_interval]" not in expr:
            yield f"{where}: rates must use [$__rate_interval]"
        if re.search(r"_total\{", expr) and not re.search(r"\b(rate|increase|irate)\(", expr):
            yield f"{where}: show a counter as a rate"
    yield from panel_faults(board["panels"])


def panel_faults(panels):
    ids = [panel["id"] for panel in panels]
    if len(ids) != len(set(ids)):
        yield "two panels have the same id"
    taken = {}
    for panel in panels:
        title, grid = panel["title"], panel["gridPos"]
        if grid["x"] + grid["w"] > 24:
            yield f"panel {title!r} is wider than the board"
        cells = itertools.product(range(grid["x"], grid["x"] + grid["w"]), range(grid["y"], grid["y"] + grid["h"]))
        for other in sorted({taken.setdefault(cell, title) for cell in cells} - {title}):
            yield f"panels {title!r} and {other!r} overlap"
        if panel["type"] == "row":
            continue
        if not panel.get("description") or not panel.get("targets"):
            yield f"panel {title!r} needs a description and a query"
        yield from (f"panel {title!r} {fault}" for fault in colour_faults(panel))
        unit = panel["fieldConfig"]["defaults"].get("unit")
        if unit not in UNITS:
            yield f"panel {title!r}: unit {unit!r} is not one of {sorted(UNITS)}"
        if panel["datasource"].get("uid") != "${datasource}":
            yield f"panel {title!r}: the data source must be ${{datasource}}"


def main():
    found = list(unknown_names(catalogue()))
    for path in sorted(BOARDS.glob("*.json")):
        found += [f"{path.relative_to(ROOT)}: {fault}" for fault in board_faults(path)]
    for line in found:
        print(f"check_metrics: {line}", file=sys.stderr)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
