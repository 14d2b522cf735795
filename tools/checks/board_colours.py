"""Finds the panels of a Grafana board that would show a bad or a missing value as a good one.

The rules follow Grafana's source: `prepareTimelineFields`, `getDisplayProcessor` and
`createNoValuesFieldDisplay`."""

import re
from collections.abc import Iterator
from typing import Any

Json = dict[str, Any]

NEUTRAL = {"gray", "text", "transparent"}
TIMELINES = {"state-timeline", "status-history"}
SINGLE_VALUES = {"stat", "gauge", "bargauge"}


def shown_when_missing(mappings: list[Json]) -> Json:
    """Returns the text and the colour to which `mappings` turn a missing value."""
    for one in mappings:
        if one["type"] == "special" and one["options"]["match"] in ("null", "null+nan"):
            return dict(one["options"]["result"])
    return {}


def overridden(panel: Json, setting: str) -> list[Any]:
    overrides = panel["fieldConfig"].get("overrides", [])
    return [one["value"] for of in overrides for one in of["properties"] if one["id"] == setting]


def timeline_faults(panel: Json) -> Iterator[str]:
    defaults = panel["fieldConfig"]["defaults"]
    for colour in (defaults.get("color", {}), *overridden(panel, "color")):
        if colour.get("mode") != "fixed" or colour.get("fixedColor") not in NEUTRAL:
            yield "needs a fixed, neutral colour, because thresholds replace its value mappings"
    coloured = {
        value
        for one in defaults.get("mappings", [])
        if one["type"] == "value"
        for value, shown in one["options"].items()
        if shown.get("color")
    }
    for target in panel.get("targets", []):
        states = set(re.findall(r"\b(\d+) \* faultline_", target["expr"])) or {"0", "1"}
        for state in sorted(states - coloured):
            yield f"needs a value mapping with a colour for the state {state}"


def single_value_faults(panel: Json) -> Iterator[str]:
    defaults = panel["fieldConfig"]["defaults"]
    if shown_when_missing(defaults.get("mappings", [])).get("color") not in NEUTRAL:
        yield "must map a missing value to a neutral colour, or it gets the lowest threshold's"
    if "thresholds" not in defaults and defaults.get("color", {}).get("mode") != "fixed":
        yield "needs thresholds or a fixed colour, or it is green below 80"
    if not all(target.get("instant") for target in panel.get("targets", [])):
        yield "needs instant queries, or it shows the last value of an exporter that is down"


def colour_faults(panel: Json) -> Iterator[str]:
    """Yields what is wrong with one panel, in words that follow its name."""
    defaults = panel["fieldConfig"]["defaults"]
    if panel["type"] in TIMELINES:
        yield from timeline_faults(panel)
    if panel["type"] in SINGLE_VALUES:
        yield from single_value_faults(panel)
    if panel["type"] == "table" and "noValue" in defaults:
        mappings = (defaults.get("mappings", []), *overridden(panel, "mappings"))
        if not all(shown_when_missing(one).get("text") for one in mappings):
            yield "must map a missing value to a dash, or each empty cell shows its noValue"
    if overridden(panel, "custom.cellOptions") and not {"color", "thresholds"} & set(defaults):
        yield "needs a colour of its own, or a cell without a mapping is green"
    if defaults.get("custom", {}).get("spanNulls") or str(defaults.get("noValue")).isdigit():
        yield "must leave a gap where values are missing"
