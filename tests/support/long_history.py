"""Generates the large inputs of the tests and benchmarks: history and uploads."""

import contextlib
import gzip
import json
import pathlib
import random
import re
import threading
from collections.abc import Callable, Iterator
from typing import Any

from cluster import ROOT

MINUTE = 60_000
UPLOAD_MAX = 64 << 20
# A real run, in which one of three nodes is paused.
RUN = (ROOT / "tests/promises/fixtures/063b1a51/recording.ndjson").read_text()
TIME = re.compile(r"(?<=:)1\d{12}\b")
RUN_BEGINS = json.loads(RUN[: RUN.index("\n")])["snapshot"]["timestamp"]


def line_of(value: Any) -> str:
    return json.dumps(value, separators=(",", ":")) + "\n"


def moved(text: str, by: int) -> str:
    return TIME.sub(lambda found: str(int(found[0]) + by), text)


def merged(into: Any, patch: Any) -> Any:
    if not (isinstance(into, dict) and isinstance(patch, dict)):
        return patch
    return {**into, **{key: merged(into.get(key), value) for key, value in patch.items()}}


def after_the_run() -> tuple[dict[str, Any], dict[str, Any]]:
    """Returns the last snapshot without the run, and the largest frame of ranges."""
    frames = [json.loads(line) for line in RUN.splitlines()]
    last: dict[str, Any] = {}
    for frame in frames:
        last = frame.get("snapshot") or merged(last, frame.get("set", {}))
        patches = frame.get("nodes", {})
        last["nodes"] = [merged(one, patches.get(str(one["node_id"]), {})) for one in last["nodes"]]
    idle = merged(last, {"faults": [], "experiments": [], "judgement": {"incident": None}})
    return idle, max((one for one in frames if one.get("whole")), key=lambda one: len(str(one)))


def minutes(begins: int, count: int, deltas: int, run_at: int = -1) -> Iterator[tuple[int, str]]:
    """Yields the time and text of each segment. Every tenth has an event, and one has the run."""
    idle, ranges = after_the_run()
    noise = random.Random(1)
    readings = ("liveness", "process", "clients")
    # NOW stands for the time of the frame, and %f for a measurement.
    changes = {
        "nodes": {str(n["node_id"]): {key: n[key] for key in readings} for n in idle["nodes"]},
        "removed_nodes": [],
        "set": {"seq": "SEQ", **{key: idle[key] for key in ("timestamp", "sources", "clients")}},
    }
    head = {"boot": idle["boot"], "seq": "SEQ", "v": 1}
    delta = line_of({**head, "type": "delta", "base_seq": "BASE", **changes})
    delta = re.sub(r'(?<=_ms":)\d+\.\d+', "%f", TIME.sub("NOW", delta))
    for minute in range(count):
        at, seq = begins + minute * MINUTE, 1000 + minute * (deltas + 1)
        if minute == run_at:
            yield at, moved(RUN, at - RUN_BEGINS)
            continue
        head["seq"] = seq
        whole = line_of({**head, "type": "snapshot", "snapshot": {**idle, "seq": seq}})
        lines = [moved(whole + line_of({**ranges, **head}), at - idle["timestamp"])]
        if minute % 10 == 5:
            event = {"id": minute, "at_ms": at, "kind": "node_log", "sentence": f"minute {minute}"}
            lines.append(line_of({**head, "type": "event", "event": event}))
        for i in range(1, deltas + 1):
            line = delta % tuple(noise.random() for _ in range(delta.count("%f")))
            line = line.replace('"SEQ"', str(seq + i)).replace('"BASE"', str(seq + i - 1))
            lines.append(line.replace("NOW", str(at + i * MINUTE // (deltas + 1))))
        yield at, "".join(lines)


def write_segments(folder: pathlib.Path, segments: Iterator[tuple[int, str]]) -> None:
    folder.mkdir(exist_ok=True)
    for at, text in segments:
        (folder / f"{at}.ndjson.gz").write_bytes(gzip.compress(text.encode(), 6))


def small_snapshot(**fields: Any) -> bytes:
    """Returns a frame without a judgement, which the exporter must therefore judge."""
    snapshot = {"boot": "b", "seq": 1, "timestamp": RUN_BEGINS, "nodes": [], **fields}
    return line_of({"type": "snapshot", "snapshot": snapshot}).encode()


def filled(piece: bytes, before: bytes = b"", after: bytes = b"") -> bytes:
    return before + piece * ((UPLOAD_MAX - len(before + after)) // len(piece)) + after


# The largest uploads of each kind.
UPLOADS: dict[str, Callable[[], bytes]] = {
    "a recording": lambda: filled(RUN.encode()),
    "small records": lambda: filled(b'{"id":1,"name":"a"},', b"[", b"{}]"),
    "one long text": lambda: filled(b"x", b'{"type":"snapshot","snapshot":"', b'"}\n'),
    "deep nesting": lambda: filled(b"[", b'{"snapshot":'),
    "empty faults": lambda: small_snapshot(faults=[{}] * 300_000),
    "many nodes": lambda: small_snapshot(nodes=[{"node_id": i} for i in range(100_000)]),
    "many events": lambda: filled(
        b'{"type":"event","event":{"sentence":"%s"}}\n' % (b"x" * 100_000), small_snapshot()
    ),
    "noise": lambda: (small_snapshot() + random.Random(1).randbytes(UPLOAD_MAX))[:UPLOAD_MAX],
}


def memory_mib(pid: int, field: str) -> float:
    """Returns a line of /proc/PID/status or smaps_rollup, or 0 once the process has ended."""
    name = "status" if field.startswith("Vm") else "smaps_rollup"
    try:
        text = pathlib.Path(f"/proc/{pid}/{name}").read_text()
    except OSError:
        return 0
    return sum(map(int, re.findall(rf"^{field}:\s*(\d+)", text, re.MULTILINE))) / 1024


def peak_mib(pid: int, work: Callable[[], object]) -> float:
    """Returns the process's peak memory, plus the most that its child was seen to have alone."""
    most, is_done = [0.0], threading.Event()

    def watch() -> None:
        while not is_done.wait(0.005):
            for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
                with contextlib.suppress(OSError):
                    pids = map(int, children.read_text().split())
                    most.extend(memory_mib(child, "Private_Dirty") for child in pids)

    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        work()
    finally:
        is_done.set()
        watcher.join()
    return memory_mib(pid, "VmHWM") + max(most)
