"""Measures the work that could grow with what is stored or sent: history, uploads, the audit log."""

import concurrent.futures
import functools
import gzip
import pathlib
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator

import long_history
import wire
from cluster import HOST, Daemon, Sleeper, chaosd, free_ports

from . import healing
from .figure import Figure
from .system import cpu_s


def lone_exporter(build: pathlib.Path, folder: pathlib.Path) -> Daemon:
    port, closed = free_ports(2)
    flags = [f"--web.listen-address={HOST}:{port}", f"--cockroach.sql={HOST}:{closed}"]
    argv = [build / "bin/faultline-exporter", *flags, f"--recorder.dir={folder}/recording"]
    return Daemon("exporter", folder, argv, port)


def hourly_frames(build: pathlib.Path, folder: pathlib.Path, hours: int) -> Iterator[Figure]:
    begins = int(time.time() - (hours + 1) * 3600) * 1000
    long_history.write_segments(folder / "recording", long_history.minutes(begins, hours * 60, 60))
    daemon = lone_exporter(build, folder).start(seconds=60)
    try:
        query = f"from={begins}&to={begins + hours * 3_600_000}&step=3600000"
        for name in ("first after a restart", "again"):
            began = time.perf_counter()
            answer = wire.call(f"{daemon.url}/api/v1/recording?{query}", timeout=600)
            took = time.perf_counter() - began
            assert answer.text.count('"type":"event"') == hours * 6, answer.status
            yield Figure(f"{hours} h of recording, one frame an hour, {name}", took, "s", 0.2)
    finally:
        daemon.stop()


def one_report(build: pathlib.Path, folder: pathlib.Path, count: int) -> Iterator[Figure]:
    path = folder / "long.ndjson"
    with path.open("w") as file:
        segments = long_history.minutes(long_history.RUN_BEGINS, count, 150, count * 2 // 3)
        file.writelines(text for _, text in segments)
    for name in ("json", "html"):
        began = time.perf_counter()
        argv = [str(build / "bin/faultline"), "report", str(path), f"--format={name}"]
        subprocess.run(argv, capture_output=True, timeout=900, check=True)
        what = f"the report of one incident in {count} minutes of recording, as {name}"
        size = f"{path.stat().st_size / 1e6:.0f} MB"
        yield Figure(what, time.perf_counter() - began, "s", 2, size)


def upload_peak(build: pathlib.Path, folder: pathlib.Path, kinds: list[str]) -> Figure:
    daemon = lone_exporter(build, folder).start()
    post = functools.partial(wire.call, daemon.url + "/api/v1/judgement", "POST", None, timeout=600)

    def send_all() -> None:
        for kind in kinds:
            body = long_history.UPLOADS[kind]()
            with concurrent.futures.ThreadPoolExecutor() as pool:
                answers = list(pool.map(post, [body, gzip.compress(body, 1)[: len(body)]]))
            assert all(one.status in (200, 400) for one in answers), kind

    try:
        peak = long_history.peak_mib(daemon.process.pid, send_all)
    finally:
        daemon.stop()
    return Figure("peak memory for two uploads at once", peak, "MiB", 256, ", ".join(kinds))


def measure_history(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    yield from healing.measure_history(build, quick)
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        yield from hourly_frames(build, pathlib.Path(directory), 2 if quick else 24)
        yield from one_report(build, pathlib.Path(directory), 10 if quick else 300)
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        kinds = ["a recording", "empty faults", "many events", "small records"]
        yield upload_peak(build, pathlib.Path(directory), kinds[: 2 if quick else None])


def start_cpu_s(daemon: Daemon) -> float:
    daemon.start(seconds=120)
    assert daemon.process is not None
    try:
        return float(cpu_s(daemon.process.pid))
    finally:
        daemon.stop()


def measure_start(_build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        daemon = chaosd(directory, [Sleeper(directory, 1)])
        times = range(1 if quick else 7)
        empty = statistics.median(start_cpu_s(daemon) for _ in times)
        long_history.write_full_audit_log(pathlib.Path(directory) / "chaosd-state")
        full = statistics.median(start_cpu_s(daemon) for _ in times)
    what = "chaosd's start with a full audit log, against an empty one: CPU"
    yield Figure(what, full / empty, "×", 2, f"{1000 * full:.1f} ms and {1000 * empty:.1f} ms")
