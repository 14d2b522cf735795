"""Long history and large uploads take bounded memory, and hold up nobody else."""

import concurrent.futures
import contextlib
import datetime
import gzip
import http.client
import json
import pathlib
import select
import socket
import subprocess
import time
from collections.abc import Iterator

import pytest

import long_history
import wire
from cluster import BIN, HOST, Daemon, command_line, free_ports, until
from long_history import MINUTE, UPLOADS

# 23:50 UTC, on one of the last two days.
BEGINS = (int(time.time() - 7200) // 86_400 * 86_400 - 600) * 1000
SEGMENTS = list(long_history.minutes(BEGINS, 70, 3, run_at=40))
PROGRAM = BIN / "faultline-exporter"


@contextlib.contextmanager
def exporter_with(folder: pathlib.Path, segments: Iterator[tuple[int, str]]) -> Iterator[Daemon]:
    long_history.write_segments(folder / "recording", segments)
    port, closed = free_ports(2)
    flags = [f"--web.listen-address={HOST}:{port}", f"--cockroach.sql={HOST}:{closed}"]
    argv = [PROGRAM, *flags, f"--recorder.dir={folder}/recording"]
    daemon = Daemon("exporter", folder, argv, port).start("/api/v1/state", 60)
    try:
        yield daemon
    finally:
        daemon.stop()


@pytest.fixture(scope="module")
def exporter(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Daemon]:
    with exporter_with(tmp_path_factory.mktemp("long"), iter(SEGMENTS)) as daemon:
        yield daemon


def faultline(url: str, *words: object) -> subprocess.CompletedProcess[str]:
    env = {"FAULTLINE_EXPORTER": url, "TZ": "XXX-2"}
    argv = [str(word) for word in (BIN / "faultline", *words)]
    return subprocess.run(argv, env=env, capture_output=True, text=True, timeout=300, check=False)


def when(minute: int, form: str = "%Y-%m-%dT%H:%M:%SZ", hours_ahead: int = 0) -> str:
    seconds = BEGINS // 1000 + 60 * minute + 3600 * hours_ahead
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).strftime(form)


@pytest.mark.parametrize(
    "period",
    [
        ["--from", when(2), "--to", when(62)],
        ["--from", when(2, "%F %H:%M", 2), "--to", when(62, "%H:%M", 2)],
        ["--last", "1h", "--to", when(62, "%FT%T.0+01:00", 1)],
    ],
)
def test_a_saved_period_has_every_frame_once(
    exporter: Daemon, tmp_path: pathlib.Path, period: list[str]
) -> None:
    done = faultline(exporter.url, "record", tmp_path / "night", *period)
    assert done.returncode == 0, done.stderr
    query = f"from={BEGINS + 2 * MINUTE}&to={BEGINS + 62 * MINUTE}"
    at_once = wire.call(f"{exporter.url}/api/v1/recording?{query}", timeout=120)
    assert (tmp_path / "night").read_text() == at_once.text
    assert [one.name for one in tmp_path.iterdir()] == ["night"]
    assert "Pausing" in faultline("", "report", tmp_path / "night", "--format=md").stdout


def test_more_than_one_response_holds_is_saved(tmp_path: pathlib.Path) -> None:
    event = {"sentence": "x" * (5 << 20)}
    line = long_history.line_of({"boot": "b", "seq": 1, "type": "event", "event": event})
    large = ((at, text + line) for at, text in SEGMENTS[:14])
    with exporter_with(tmp_path, large) as daemon:
        done = faultline(daemon.url, "record", "-", "--last=72h")
    assert (done.returncode, done.stderr, done.stdout.count(line)) == (0, "", 14)


def test_a_failure_leaves_nothing_that_looks_whole(tmp_path: pathlib.Path) -> None:
    """The first part is more than a pipe holds, so the exporter is killed before the second."""
    with exporter_with(tmp_path, iter(SEGMENTS)) as daemon:
        argv = [str(BIN / "faultline"), "record", "-", "--from", when(0)]
        env = {"FAULTLINE_EXPORTER": daemon.url}
        with subprocess.Popen(argv, env=env, stdout=subprocess.PIPE) as piped:
            assert piped.stdout
            first = piped.stdout.read(1)
            daemon.kill()
            (tmp_path / "piped").write_bytes(first + piped.stdout.read())
    assert piped.returncode == 3
    assert "truncated" in faultline("", "report", tmp_path / "piped").stderr


@pytest.mark.parametrize(
    ("period", "code", "cause"),
    [
        (["--from", "2027-02-30 02:00"], 2, "--from is not a time"),
        (["--to", "25:00"], 2, "--to is not a time"),
        (["--from", when(9), "--to", when(8)], 2, "must be before"),
        (["--from", when(-90), "--to", when(-30)], 3, "nothing was recorded"),
        (["--from", when(80), "--to", when(110)], 3, "nothing was recorded"),
    ],
)
def test_a_wrong_period_keeps_the_earlier_file(
    exporter: Daemon, tmp_path: pathlib.Path, period: list[str], code: int, cause: str
) -> None:
    (tmp_path / "saved").write_text("earlier")
    done = faultline(exporter.url, "record", tmp_path / "saved", *period)
    assert done.returncode == code and cause in done.stderr, done
    assert [one.read_text() for one in tmp_path.iterdir()] == ["earlier"]


def test_a_long_request_holds_up_no_report_and_ends_with_its_client(tmp_path: pathlib.Path) -> None:
    """It has a hundred million lines to read, so it is still at work whenever the test looks."""
    lines = gzip.compress(b"x\n" * 20_000)
    (tmp_path / "recording").mkdir()
    for at in range(BEGINS, BEGINS + 5_000):
        (tmp_path / f"recording/{at}.ndjson.gz").write_bytes(lines)
    with exporter_with(tmp_path, iter([(BEGINS + MINUTE, SEGMENTS[1][1])])) as daemon:
        long = http.client.HTTPConnection(HOST, daemon.port)
        long.request("GET", "/api/v1/recording?from=0")
        until(lambda: "is damaged" in daemon.log.read_text(), 60, "the work has begun")
        assert wire.call(daemon.url + "/api/v1/reports", timeout=60).status == 200
        assert not select.select([long.sock], [], [], 0)[0]
        long.close()
        assert wire.call(daemon.url + "/api/v1/recording", timeout=60).status == 200


def test_an_exporter_that_is_busy_is_not_to_be_started() -> None:
    with socket.create_server((HOST, 0)) as silent:
        said = faultline(f"http://{HOST}:{silent.getsockname()[1]}", "report", "f-1").stderr
    assert "busy" in said and "start it" not in said


@pytest.mark.skipif(b"san_init" in PROGRAM.read_bytes(), reason="a sanitizer takes more memory")
@pytest.mark.parametrize("kind", UPLOADS)
def test_two_uploads_stay_below_the_memory_of_the_chart(exporter: Daemon, kind: str) -> None:
    body, pid = UPLOADS[kind](), exporter.process.pid
    before = long_history.memory_mib(pid, "VmRSS")

    def post(sent: bytes) -> int:
        url = exporter.url + "/api/v1/judgement"
        return int(wire.call(url, "POST", body=sent, timeout=300).status)

    def post_both() -> None:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            statuses = set(pool.map(post, [body, gzip.compress(body, 1)[: len(body)]]))
        assert statuses <= ({200} if kind == "a recording" else {200, 400})

    assert long_history.peak_mib(pid, post_both) < 256
    until(lambda: long_history.memory_mib(pid, "VmRSS") < before + 16, 60, "memory is given back")


def test_an_upload_is_judged_by_a_new_program_and_not_in_a_fork(exporter: Daemon) -> None:
    url, tasks = exporter.url + "/api/v1/judgement", f"/proc/{exporter.process.pid}/task"

    def is_judging() -> bool:
        lists = pathlib.Path(tasks).glob("*/children")
        children = [int(pid) for one in lists for pid in one.read_text().split()]
        return any("--judge-upload-on-stdin" in command_line(pid) for pid in children)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        answer = pool.submit(wire.call, url, "POST", body=UPLOADS["a recording"](), timeout=300)
        until(is_judging, 120, "a program judges it")
        assert answer.result().status == 200


def test_a_judged_recording_is_compressed_for_a_client_that_accepts_it(exporter: Daemon) -> None:
    url, run = exporter.url + "/api/v1/judgement", long_history.RUN.encode()
    answer = wire.call(url, "POST", body=run, headers={"Accept-Encoding": "gzip"})
    assert answer.headers["Content-Encoding"] == "gzip" and gzip.decompress(answer.body) == run


def test_large_checks_are_refused_before_they_are_read(exporter: Daemon) -> None:
    connection = http.client.HTTPConnection(HOST, exporter.port, timeout=30)
    connection.request("POST", "/api/v1/reports/e-1.1", headers={"Content-Length": "70000"})
    assert "64 KiB" in json.load(connection.getresponse())["detail"]
