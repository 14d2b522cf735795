#!/usr/bin/env python3
"""Checks which folder may include which, and which folders may include a third-party library.

To allow a new dependency, change the tables below and add a decision note to
docs/development/decisions/."""

import pathlib
import re
import sys

ROOT = pathlib.Path(__file__).resolve().parent.parent

# folder -> the folders directly below it. It may include their headers, and all that they may include.
# The longest matching folder applies, and a folder stands for everything in it.
MAY_INCLUDE = {
    "common/base": [],
    "common/cluster": ["common/base"],
    "common/input": ["common/base"],
    "common/poll": ["common/base"],
    "common/pgwire": ["common/cluster", "common/net"],
    "common/wire": ["common/cluster"],
    "common/metrics": ["common/cluster"],
    "common/net": ["common/input"],
    "common/api": ["common/wire"],
    "common/config": ["common/net"],
    "common/kubernetes": ["common/net", "common/poll", "common/wire"],
    "common/recording": ["common/input", "common/wire"],
    "common/report": ["common/recording"],
    "common/client": ["common/api", "common/config", "common/report"],
    "judge": ["common/report"],
    "exporter/sql": ["common"],
    "exporter/sources": ["exporter/sql"],
    "exporter/probe": ["exporter/sources"],
    "exporter/tables": ["exporter/sources"],
    "exporter/observe/readings": ["exporter/probe", "exporter/tables"],
    "exporter/observe/facts": ["exporter/observe/readings"],
    "exporter/observe/nodes": ["exporter/observe/facts"],
    "exporter/observe/quorum": ["exporter/observe/nodes"],
    "exporter/observe/evidence": ["exporter/observe/quorum"],
    "exporter/observe/verdict": ["exporter/observe/evidence"],
    "exporter/observe/basis": ["exporter/observe/verdict"],
    "exporter/observe/healing": ["exporter/observe/basis"],
    "exporter/observe/events": ["exporter/observe/healing"],
    "exporter/observe/problems": ["exporter/observe/events"],
    "exporter/observe": ["exporter/observe/problems"],
    "exporter/safety": ["exporter/observe", "judge"],
    "exporter/reservations": ["exporter/safety"],
    "exporter/questions": ["exporter/reservations"],
    "exporter/metrics": ["exporter/safety"],
    "exporter/recorder": ["common", "judge"],
    "exporter/reports": ["exporter/recorder"],
    "exporter/websocket": ["exporter/questions", "exporter/recorder"],
    "exporter/http": ["exporter/websocket", "exporter/reports"],
    "exporter/admission": ["exporter/http", "exporter/metrics"],
    "exporter/config": ["exporter/admission"],
    "exporter": ["common", "judge"],
    "chaosd/runtime": ["common"],
    "chaosd/store": ["common"],
    "chaosd/docker": ["chaosd/faults"],
    "chaosd/process": ["chaosd/faults"],
    "chaosd/kubernetes": ["chaosd/faults"],
    "chaosd/systemd": ["chaosd/faults"],
    "chaosd/nethold": ["chaosd/runtime"],
    "chaosd/faults": ["chaosd/runtime"],
    "chaosd/targets": ["chaosd/faults", "chaosd/store"],
    "chaosd/planning": ["chaosd/targets"],
    "chaosd/lifecycle": ["chaosd/planning"],
    "chaosd/experiments": ["chaosd/lifecycle"],
    "chaosd/metrics": ["chaosd/experiments"],
    "chaosd/http": ["chaosd/metrics"],
    "chaosd": ["common"],
    "simulator/sql": ["common/base"],
    "simulator/cluster": ["common/base"],
    "simulator/client": ["common/base"],
    "simulator/pgwire": ["simulator/sql", "common/pgwire"],
    "simulator/tables": ["simulator/sql", "simulator/cluster"],
    "simulator/http": ["simulator/cluster", "common/net"],
    "simulator/host": ["simulator/cluster", "common/pgwire"],
    "simulator/fleet": ["simulator/tables", "simulator/http"],
    "simulator": ["common"],
    "cli/view": ["common"],
    "cli/client": ["cli/view", "exporter"],
    "cli/containers": ["cli", "chaosd/docker", "chaosd/store"],
    "cli/machines": ["cli", "chaosd/systemd"],
    "cli": ["exporter"],
    "bench": ["tests"],
    "tests": ["cli", "chaosd", "simulator"],
}
TOPS = sorted({folder.split("/")[0] for folder in MAY_INCLUDE})

# third-party header prefix -> folders (or files) that may include it.
FENCES = {
    "pqxx/": ["exporter/sql", "tests"],
    "stringprep.h": ["cli/proxy/authentication"],
    "libpq-fe.h": ["exporter/sql", "cli/proxy/upstream", "tests"],
    "pistache/": ["chaosd/http", "chaosd/main.cpp"],
    "prometheus/": ["common/metrics", "tests"],
    "boost/beast": ["common/net/server_request.cpp", "common/net/server_stream", "common/net/websocket.cpp", "chaosd/http/request_reader"],
    "boost/asio": ["common/net/http_server", "common/net/server_", "cli/proxy/control", "exporter/admission/gate_server.cpp", "chaosd/http/request_reader", "common/pgwire/relay", "chaosd/nethold/sockets", "chaosd/process/simulator_holds", "exporter/http", "exporter/websocket/hub", "simulator", "bench", "tests"],
    "nlohmann/": ["common/wire", "common/kubernetes", "exporter/admission", "exporter/reservations", "common/api/codec", "common/client", "judge/recorded", "common/recording", "common/report", "chaosd/http", "chaosd/docker", "chaosd/kubernetes", "chaosd/kubernetes/chaos_mesh", "chaosd/process/simulator_holds", "chaosd/lifecycle/journal", "simulator", "bench", "tests", "exporter/http", "exporter/websocket", "cli"],
    "boost/url": ["common/base/url.cpp"],
    "curl/": ["common/net"],
    "netlink/": ["chaosd/nethold"],
    "utf8.h": ["common/base/utf8.cpp"],
    "yaml.h": ["common/input"],
    "CLI/": ["common/config", "exporter/config", "chaosd/config", "simulator/main.cpp", "simulator/config", "bench", "cli", "tests/unit/cli"],
}

# folder -> third-party header prefix that it may not include, not even through another header.
KEPT_OUT = {"cli/view": "nlohmann/"}

BANNED = {
    r"\bstd::cout\b": "print through the logger, or with print_out",
    r"\bdetach\(\)": "join threads",
    r"\bsleep_for\(": "wait for a condition, with a deadline",
    r"\bstd::rand\(|\bsrand\(": "use <random> with a seed",
    r"[^_:.]\bsystem\(": "do not start a shell",
}
BANNED_IN_PROGRAMS = {r"\b(printf|puts)\(|, stdout\)": "use print_out, which a stalled reader cannot block"}

# The counts of failed connections also show restarts, which only the records of links tell from partitions.
RAW_CUTS = re.compile(r"connectivity(\.|->)cuts\b")
KNOW_RAW_CUTS = ("common/cluster/links.", "exporter/observe/nodes/connectivity.", "tests/", "bench/")

INCLUDE = re.compile(r'^\s*#\s*include\s*(["<])([^">]+)[">]', re.M)


def below(folder: str) -> set[str]:
    return {name for direct in MAY_INCLUDE.get(folder, []) for name in (direct, *below(direct))}


def folder_rule(path: str) -> tuple[str, list[str]]:
    matches = [folder for folder in MAY_INCLUDE if path == folder or path.startswith(folder + "/")]
    if not matches:
        return "", []
    best = max(matches, key=len)
    return best, sorted(below(best))


def way_to(prefix: str, text: str, seen: set[str]) -> list[str]:
    """The headers through which a file includes one with that prefix; empty if it does not."""
    for kind, header in INCLUDE.findall(text):
        if header.startswith(prefix):
            return [header]
        if kind == '"' and header not in seen and (ROOT / header).is_file():
            seen.add(header)
            if rest := way_to(prefix, (ROOT / header).read_text(), seen):
                return [header, *rest]
    return []


def problems_of(path: str, text: str) -> list[str]:
    found = []
    folder, allowed = folder_rule(path)
    if not folder:
        return [f"{path}: no rule for this folder; add one to MAY_INCLUDE"]
    for kind, header in INCLUDE.findall(text):
        if kind == '"':
            top = header.split("/")[0]
            if top not in TOPS:
                found.append(f'{path}: "{header}": write the path from the root of the repository')
                continue
            home = [folder, *allowed]
            if not any(header.startswith(name + "/") for name in home):
                found.append(f'{path}: "{header}": {folder} may include {", ".join(home)} only')
        for prefix, places in FENCES.items():
            if header.startswith(prefix) and not any(path.startswith(place) for place in places):
                found.append(f"{path}: <{header}>: only {', '.join(places)} may include it")
    if folder in KEPT_OUT and (way := way_to(KEPT_OUT[folder], text, set())):
        found.append(f"{path}: {' -> '.join(way)}: {folder} may not include it; pass it a struct")
    # The precompiled header lets such a file compile without the include.
    elif folder in KEPT_OUT and KEPT_OUT[folder].replace("/", "::") in text:
        found.append(f"{path}: {folder} may not use {KEPT_OUT[folder]}; pass it a struct")
    if RAW_CUTS.search(text) and not path.startswith(KNOW_RAW_CUTS):
        found.append(f"{path}: connectivity.cuts: read the records of links, with common/cluster/links.hpp")
    if not path.startswith("tests/"):
        for pattern, instead in (BANNED if path.startswith(("tests/", "bench/")) else BANNED | BANNED_IN_PROGRAMS).items():
            for match in re.finditer(pattern, re.sub(r"//.*", "", text)):
                found.append(f"{path}: {match.group(0).strip()}: {instead}")
    return found


def main() -> int:
    files = [
        path
        for top in TOPS
        for path in sorted((ROOT / top).rglob("*"))
        if path.suffix in {".cpp", ".hpp"} and "node_modules" not in path.parts
    ]
    problems = [line for path in files for line in problems_of(str(path.relative_to(ROOT)), path.read_text())]
    for line in problems:
        print(line)
    print(f"{len(files)} files, {len(problems)} problems")
    return 1 if problems or not files else 0


if __name__ == "__main__":
    sys.exit(main())
