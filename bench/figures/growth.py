"""Measures scrapes beside the work that grows with what is stored or sent: history and uploads."""

import concurrent.futures
import functools
import gzip
import pathlib
import tempfile
import time
from collections.abc import Callable, Iterator

import long_history
import wire
from cluster import HOST, Daemon, free_ports

from .figure import Figure
from .system import longest_scrape_s


def lone_exporter(build: pathlib.Path, folder: pathlib.Path) -> Daemon:
    port, closed = free_ports(2)
    flags = [f"--web.listen-address={HOST}:{port}", f"--cockroach.sql={HOST}:{closed}"]
    argv = [build / "bin/faultline-exporter", *flags, f"--recorder.dir={folder}/recording"]
    return Daemon("exporter", folder, argv, port)


def scrape_beside(what: str, daemon: Daemon, work: Callable[[], None]) -> Figure:
    with concurrent.futures.ThreadPoolExecutor(1) as aside:
        done = aside.submit(work)
        longest = longest_scrape_s(daemon, [done])
    done.result()
    return Figure(f"the longest scrape beside {what}", 1000 * longest, "ms", 50)


def history(build: pathlib.Path, folder: pathlib.Path, hours: int) -> Figure:
    begins = int(time.time() - (hours + 1) * 3600) * 1000
    long_history.write_segments(folder / "recording", long_history.minutes(begins, hours * 60, 60))
    daemon = lone_exporter(build, folder).start(seconds=60)

    def read() -> None:
        query = f"from={begins}&to={begins + hours * 3_600_000}&step=3600000"
        answer = wire.call(f"{daemon.url}/api/v1/recording?{query}", timeout=600)
        assert answer.text.count('"type":"event"') == hours * 6, answer.status

    try:
        return scrape_beside(f"a read of {hours} h of history", daemon, read)
    finally:
        daemon.stop()


def uploads(build: pathlib.Path, folder: pathlib.Path, kinds: list[str]) -> Iterator[Figure]:
    daemon = lone_exporter(build, folder).start()
    post = functools.partial(wire.call, daemon.url + "/api/v1/judgement", "POST", None, timeout=600)
    # They are made first, because Python would hold up the scrapes meanwhile.
    plain = [long_history.UPLOADS[kind]() for kind in kinds]
    pairs = [(body, gzip.compress(body, 1)[: len(body)]) for body in plain]

    def send_all() -> None:
        for kind, pair in zip(kinds, pairs, strict=True):
            with concurrent.futures.ThreadPoolExecutor() as pool:
                assert all(one.status in (200, 400) for one in pool.map(post, pair)), kind

    try:
        peak = long_history.peak_mib(daemon.process.pid, send_all)
        yield Figure("peak memory for two uploads at once", peak, "MiB", 256, ", ".join(kinds))
        yield scrape_beside("those uploads", daemon, send_all)
    finally:
        daemon.stop()


def measure(build: pathlib.Path, quick: bool = False) -> Iterator[Figure]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        yield history(build, pathlib.Path(directory), 2 if quick else 24)
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        kinds = ["a recording", "empty faults", "many events", "small records"]
        yield from uploads(build, pathlib.Path(directory), kinds[: 2 if quick else None])
