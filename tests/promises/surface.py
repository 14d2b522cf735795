#!/usr/bin/env -S sh -c 'exec "$(dirname "$0")/../../tools/python" "$0" "$@"'
"""Compares the names that programs can rely on with the list in surface.txt.

--write writes that list again. FAULTLINE_BUILD names the build (build/dev)."""

import argparse
import collections
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator
from typing import Any

import yaml

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(ROOT / "tests/support"))
os.environ.setdefault("FAULTLINE_BUILD", str(ROOT / "build/dev"))

import cluster  # noqa: E402
import wire  # noqa: E402

LIST = HERE / "surface.txt"
# Tests hold these to what the programs write, also where a schema calls a field optional.
WRITTEN = ("snapshot", "impact", "leaseholders", "report", "chaos-fault", "chaos-capabilities")

# Where, and what is there: ("flag faultline-chaosd", "--state-dir").
Item = tuple[str, str]


def each(place: str, names: Iterable[object]) -> Iterator[Item]:
    return ((place, str(name).replace(" ", "_") or '""') for name in names)


def of_help(command: list[str]) -> Iterator[Item]:
    text = subprocess.check_output(
        [cluster.BIN / command[0], *command[1:], "--help"], env={}, text=True, timeout=60
    )
    name = " ".join(command)
    for flags in re.findall(r"^  (-\S+)", text, re.M):
        yield from each(f"flag {name}", re.findall(r"-[\w.-]+", flags))
    yield from each(f"variable {name}", re.findall(r"\b(?:FAULTLINE|COCKROACH)_[A-Z_]+", text))
    yield from each(f"exit-code {name}", re.findall(r"^  (\d+) ", text, re.M))
    for fields in re.findall(r"--output json: \[?\{([^{}]*)\}", text):
        yield from each(f"output {name}", re.findall(r"(?:^|,)\s*([a-z_]+)", fields))
    section = text.partition("\nUsage:")[2].partition("\nOptions:\n")[0]
    if "SUBCOMMAND" not in section.partition("\n")[0]:
        return
    section = section.partition("\nPositionals:")[0] + text.partition("\nSubcommands:\n")[2]
    for below in re.findall(r"^  (\w[\w-]*)", section, re.M):
        yield f"command {name}", below
        yield from of_help([*command, below])


def of_exporter_routes(root: pathlib.Path) -> Iterator[Item]:
    paths = [*root.glob("exporter/http/*pp"), *root.glob("common/api/*.hpp")]
    paths += root.glob("common/cluster/alerts.hpp")
    source = "".join(path.read_text() for path in sorted(paths))
    yield from each("route exporter", ["/", "/metrics", *re.findall(r'Path = "(/[^"]+)"', source)])
    yield from each("parameter exporter", re.findall(r'query\.[\w<>]+\(\s*"([\w\[\]]+)"', source))


def served(items: set[Item]) -> set[Item]:
    """Without the routes that a running exporter does not know."""
    with tempfile.TemporaryDirectory() as folder, socket.socket() as no_node:
        no_node.bind((cluster.HOST, 0))
        [port] = cluster.free_ports(1)
        address = f"{cluster.HOST}:{no_node.getsockname()[1]}"
        flags = [f"--cockroach.sql={address}", f"--cockroach.http={address}"]
        flags += [f"--web.listen-address={cluster.HOST}:{port}", "--web.enable-lifecycle"]
        flags += ["--collector.probe", "--web.enable-counter"]
        exporter = cluster.Daemon(
            "exporter", folder, [cluster.BIN / "faultline-exporter", *flags], port
        )
        try:
            exporter.start(seconds=60)
            unknown = wire.call(exporter.url + "/no/such/page").text
            return {
                (place, name)
                for place, name in items
                if place != "route exporter" or wire.call(exporter.url + name).text != unknown
            }
        finally:
            exporter.kill()


class Schemas:
    """Fields by their path in a document, so that a schema's own names may change."""

    def __init__(self, root: pathlib.Path) -> None:
        self.files = {
            path.name: json.loads(path.read_text()) for path in root.glob("schema/*.json")
        }
        self.files["chaos-api.yaml"] = yaml.safe_load((root / "schema/chaos-api.yaml").read_text())

    def resolve(self, reference: str, file: str) -> tuple[Any, str]:
        other, _, pointer = reference.partition("#")
        file = other.rpartition("/")[2] or file
        found = self.files[file]
        for key in pointer.split("/")[1:]:
            found = found[key]
        return found, file

    def fields(self, schema: Any, file: str, path: str) -> Iterator[Item]:
        if not isinstance(schema, dict):
            return
        if "$ref" in schema:
            yield from self.fields(*self.resolve(schema["$ref"], file), path)
        values = [*schema.get("enum", []), *([schema["const"]] if "const" in schema else [])]
        yield from each(f"value {path}", (value for value in values if isinstance(value, str)))
        yield from each(f"field {path}", schema.get("properties", {}))
        for name, inner in schema.get("properties", {}).items():
            yield from self.fields(inner, file, f"{path}.{name}")
        yield from self.fields(schema.get("items"), file, f"{path}[]")
        yield from self.fields(schema.get("additionalProperties"), file, f"{path}.*")
        for inner in (one for key in ("allOf", "anyOf", "oneOf") for one in schema.get(key, [])):
            yield from self.fields(inner, file, path)
        for content in schema.get("content", {}).values():  # Of a request or a response.
            yield from self.fields(content.get("schema"), file, path)

    def items(self) -> Iterator[Item]:
        api = "chaos-api.yaml"
        for file, schema in self.files.items():
            name = file.partition(".")[0]
            yield from self.fields(schema, file, f"{name} ")
            # What a route of its own answers is not reached from the top.
            text = json.dumps(schema)
            for key, inner in schema.get("$defs", {}).items():
                if f'"#/$defs/{key}"' not in text or inner.get("description", "").startswith(
                    "GET /"
                ):
                    yield from self.fields(inner, file, f"{name} {key}")
        for path, operations in self.files[api]["paths"].items():
            for method in {"get", "post", "put", "patch", "delete"} & operations.keys():
                operation, call = operations[method], f"chaosd {method.upper()} {path}"
                yield f"route chaosd {path}", method.upper()
                for one in [*operations.get("parameters", []), *operation.get("parameters", [])]:
                    parameter = self.resolve(one["$ref"], api)[0] if "$ref" in one else one
                    yield f"parameter {call}", parameter["name"]
                yield from self.fields(operation.get("requestBody"), api, f"{call} request")
                for status, response in operation["responses"].items():
                    place = f"{call} response" if str(status) < "400" else "chaosd problem"
                    yield from self.fields(response, api, place)


def of_document(value: Any, path: str) -> Iterator[Item]:
    if isinstance(value, list):
        for inner in value:
            yield from of_document(inner, f"{path}[]")
    elif isinstance(value, dict):
        for name, inner in value.items():
            if not name.isdigit():
                yield path, name
                yield from of_document(inner, f"{path}.{name}")


def of_metrics(root: pathlib.Path) -> Iterator[Item]:
    """Other tests hold this table and this page to the programs."""
    table = (root / "docs/reference/metrics.md").read_text()
    for metric, kind, labels in re.findall(r"^\| `(\w+)` \| (\w+) \|([^|]*)\|", table, re.M):
        yield from each(f"metric {metric}", ["exists", kind])
        yield from each(f"label {metric}", re.findall(r"`(\w+)`", labels))
    page = (root / "schema/fixtures/metrics.prom").read_text()
    for metric, labels in re.findall(r"^(\w+)\{(.*)\}", page, re.M):
        for label, value in re.findall(r'\b(state|result|operation)="(\w+)"', labels):
            yield f"label-value {metric} {label}", value


def of_rules(root: pathlib.Path) -> Iterator[Item]:
    for path in root.glob("prometheus/rules/*.rules.yml"):
        for group in yaml.safe_load(path.read_text())["groups"]:
            for rule in group["rules"]:
                labels = [f"{name}={value}" for name, value in rule.get("labels", {}).items()]
                name = rule.get("alert") or rule["record"]
                yield from each(f"rule {path.name} {name}", ["exists", *labels])


def of_files(root: pathlib.Path) -> Iterator[Item]:
    yield from Schemas(root).items()
    yield from of_metrics(root)
    yield from of_rules(root)
    yield from of_exporter_routes(root)
    for path in root.glob("schema/fixtures/*.json"):
        if path.stem in WRITTEN:
            yield from of_document(json.loads(path.read_text()), f"written {path.stem} ")
    yield from each("make", re.findall(r"^([a-z][\w-]*):", (root / "Makefile").read_text(), re.M))
    yield from each("scenario", (path.name for path in root.glob("scenarios/*.yaml")))
    for name in ("Caddyfile", "compose/docker-compose.yml"):
        variables = re.findall(r"(?:\$\{|\{\$)([A-Z]\w+)", (root / name).read_text())
        yield from each(f"variable {name}", variables)
    for path in root.glob("packaging/helm/values.yaml"):
        yield from of_document(yaml.safe_load(path.read_text()), "helm ")


def of_programs() -> set[Item]:
    items = served(set(of_files(ROOT)))
    for program in ("faultline", "faultline-exporter", "faultline-chaosd"):
        items.update(of_help([program]))
    return {(place.strip(), name) for place, name in items}


def read_list(text: str) -> set[Item]:
    lines = (line.rpartition(": ") for line in text.splitlines() if not line.startswith("#"))
    return {(place, name) for place, _, names in lines for name in names.split()}


def to_lines(items: set[Item]) -> str:
    names = collections.defaultdict(list)
    for place, name in sorted(items):
        names[place].append(name)
    return "".join(f"{place}: {' '.join(found)}\n" for place, found in names.items())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--write", action="store_true")
    write = parser.parse_args().write
    present, listed = of_programs(), read_list(LIST.read_text())
    if gone := listed - present:
        print(f"This is gone, and needs its upgrade step in the changelog:\n{to_lines(gone)}")
    if new := present - listed:
        print(f"This is new:\n{to_lines(new)}")
    if write:
        LIST.write_text(to_lines(present))
    elif gone or new:
        print(f"To accept it: FAULTLINE_BUILD={cluster.BUILD} tests/promises/surface.py --write")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
