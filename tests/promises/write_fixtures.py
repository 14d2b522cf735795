#!/usr/bin/env -S sh -c 'exec "$(dirname "$0")/../../tools/python" "$0" "$@"'
"""Writes a set of fixtures with the programs of FAULTLINE_BUILD (build/dev).

That takes a minute, or three with --unplanned."""

import argparse
import json
import os
import pathlib
import shutil
import sys
import tempfile
import time
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(ROOT / "tests/support"))
os.environ.setdefault("FAULTLINE_BUILD", str(ROOT / "build/dev"))

import cluster  # noqa: E402
import wire  # noqa: E402
from cluster import until  # noqa: E402


def experiment(api: wire.Chaos, name: str, target: str, seconds: int, **more: Any) -> str:
    steps = [{"faults": [{"kind": "pause", "target": target, "duration_s": seconds}]}]
    headers = {"Idempotency-Key": "sample-" + name.replace(" ", "-")}
    answer = api.post("experiments", {"name": name, "steps": steps, **more}, headers=headers)
    assert answer.status in (200, 201, 202), answer
    return f"experiments/{answer.json['id']}"


def save_report(folder: pathlib.Path, exporter: cluster.Daemon) -> None:
    """Waits until the only report is stored, and saves it with its recording."""
    reports = folder / "recorder/reports"  # Each has its replay beside it, as .ndjson.gz.
    [stored] = until(lambda: list(reports.glob("*.json.gz")), 300, "a report is stored")
    name = stored.name.partition("-")[2].removesuffix(".json.gz")
    (folder / "report.json").write_bytes(wire.call(f"{exporter.url}/api/v1/reports/{name}").body)
    (folder / "recording.ndjson").write_bytes(wire.call(f"{exporter.url}/api/v1/recording").body)


def write_report(folder: pathlib.Path, api: wire.Chaos, exporter: cluster.Daemon) -> None:
    until(
        lambda: ((wire.state(exporter)["ledger"] or {}).get("read_back") or 0) > 40, 60, "it probes"
    )
    done = experiment(api, "done once", "crdb-1", 2, expect={"writes_lost": 0})
    until(lambda: api.get(done).json["state"] == "done", 60, "the experiment is done")
    save_report(folder, exporter)


def write_answers(folder: pathlib.Path, api: wire.Chaos) -> None:
    window = {"from": "03:00", "to": "04:00", "days": ["mon"]}
    experiment(api, "nightly", "crdb-1", 1, schedule={"every_s": 86400, "window": window})
    experiment(api, "running at the kill", "crdb-4", 600)
    api.inject("kill", "crdb-2", 600)

    def faults() -> list[Any]:
        return list(api.get("faults?state=all").json["faults"])

    until(lambda: [one["state"] for one in faults()].count("active") == 2, 60, "both are active")
    names = [one["id"] for one in api.get("experiments?state=all").json["experiments"]]
    answers = {
        "faults": {one["id"]: one for one in faults()},
        "experiments": {name: api.get(f"experiments/{name}").json for name in names},
        "audit": api.get("audit").json,
        "lever": api.get("lever").json,
    }
    (folder / "chaosd-answers.json").write_text(json.dumps(answers, indent=1) + "\n")


def write_all(folder: pathlib.Path) -> None:
    nodes = cluster.Cluster(folder, nodes=1)
    targets = [cluster.Sleeper(folder, number) for number in range(1, 5)]
    for number, target in enumerate(targets, 1):
        target.name = f"crdb-{number}"
    chaosd = cluster.chaosd(folder, targets)
    (folder / "token").write_text(cluster.VIEWER)
    exporter = cluster.exporter(
        folder,
        nodes.nodes,
        {"address": chaosd.address, "token_file": folder / "token"},
        ["--collector.probe", f"--recorder.dir={folder}/recorder"],
    )
    api = wire.Chaos(chaosd.url, cluster.ADMIN)
    try:
        nodes.start()
        for target in targets:
            target.start()
        chaosd.start(ready="/-/ready")
        exporter.start(ready="/-/ready", seconds=60)
        api.post("heal", {})
        wire.call(
            f"{api.url}/api/chaos/v1/lever",
            "PUT",
            {"engaged": False, "reason": "sample"},
            token=api.token,
        )
        write_report(folder, api, exporter)
        write_answers(folder, api)
    finally:
        chaosd.kill()
        exporter.kill()
        nodes.close()
        for target in targets:
            target.close()


def write_unplanned(folder: pathlib.Path) -> None:
    """Kills two of three nodes without chaosd, and starts them again."""
    nodes = cluster.Cluster(folder)
    exporter = cluster.exporter(folder, nodes.nodes, extra=[f"--recorder.dir={folder}/recorder"])
    try:
        nodes.start()
        exporter.start(ready="/-/ready", seconds=60)
        until(lambda: wire.state(exporter)["verdict"]["can_lose_nodes"] == 1, 300, "all is well")
        for number in (2, 3):
            nodes.kill(number)
        until(lambda: wire.state(exporter)["ranges_unavailable"], 120, "data is unavailable")
        time.sleep(15)  # The length of the outage.
        for number in (2, 3):
            nodes.restart(number)
        save_report(folder, exporter)
    finally:
        exporter.kill()
        nodes.close()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", help="of a new folder in fixtures/")
    parser.add_argument("--unplanned", action="store_true", help="of a failure without chaosd")
    chosen = parser.parse_args()
    into = HERE / "fixtures" / chosen.name
    if into.exists():
        parser.error(f"{into} exists, and a set is never changed")
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        locks = shutil.ignore_patterns("*lock")
        if chosen.unplanned:
            write_unplanned(folder)
        else:
            write_all(folder)
            shutil.copytree(folder / "chaosd-state", into / "chaosd-state", ignore=locks)
            shutil.copy(folder / "chaosd-answers.json", into)
        shutil.copytree(folder / "recorder", into / "recorder", ignore=locks)
        for part in ("recording.ndjson", "report.json"):
            shutil.copy(folder / part, into)


if __name__ == "__main__":
    main()
