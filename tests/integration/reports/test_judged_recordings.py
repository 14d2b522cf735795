"""What an earlier release has recorded is judged all the same."""

import base64
import gzip
import http.client
import re
import shutil
import subprocess
import time

import pytest

import wire
from cluster import BIN, HOST, ROOT, Daemon, free_ports
from local.processes import Process, port_is_free, wait_until
from test_recording import replay

# A node is killed for 20 s. No frame has a judgement.
FILE = ROOT / "tests/unit/judge/data/killed-node.ndjson.gz"
LINES = gzip.decompress(FILE.read_bytes())
SNAPSHOTS = replay(LINES.decode())[0]
# The recorder deletes old segments, so the one on disk is moved to an hour ago.
SHIFT = int(time.time() - 3600) * 1000 - SNAPSHOTS[0]["timestamp"]
FIRST, LAST = (SNAPSHOTS[i]["timestamp"] + SHIFT for i in (0, -1))
LIMIT = 64 << 20


@pytest.fixture(scope="module")
def exporter(tmp_path_factory):
    folder = tmp_path_factory.mktemp("judged")
    (folder / "recording").mkdir()
    moved = re.sub(rb"(?<=:)1\d{12}\b", lambda found: b"%d" % (int(found[0]) + SHIFT), LINES)
    (folder / f"recording/{FIRST}.ndjson.gz").write_bytes(gzip.compress(moved))
    port, closed = free_ports(2)
    argv = [
        BIN / "faultline-exporter",
        f"--web.listen-address={HOST}:{port}",
        f"--cockroach.sql={HOST}:{closed}",
        f"--recorder.dir={folder}/recording",
    ]
    daemon = Daemon("exporter", folder, argv, port).start()
    yield daemon
    daemon.stop()


def judge(url, body, **headers):
    return wire.call(url + "/api/v1/judgement", "POST", body=body, headers=headers, timeout=120)


def assert_has_its_story(text):
    assert "judgement" not in SNAPSHOTS[-1]
    story = replay(text)[0][-1]["judgement"]["incident"]["story"]
    assert {"fault_began", "node_gone", "fault_ended"} <= {line["code"] for line in story}


def test_a_file_is_judged_packed_or_plain(exporter):
    packed = judge(exporter.url, FILE.read_bytes(), Origin=exporter.url)
    assert packed.status == 200, packed
    assert_has_its_story(packed.text)
    assert judge(exporter.url, LINES).body == packed.body


def test_a_segment_on_disk_is_judged(exporter):
    times = f"from={FIRST}&to={LAST}"
    assert_has_its_story(wire.call(f"{exporter.url}/api/v1/recording?{times}", timeout=120).text)


def test_what_cannot_be_judged_is_refused_in_one_sentence(exporter):
    url = exporter.url
    for answer, status, part in [
        (judge(url, b""), 400, "not a Faultline recording"),
        (judge(url, b'{"type":"snapshot"}\n\xff'), 400, "not a Faultline recording"),
        (judge(url, gzip.compress(b"\n" * (LIMIT + 1), 1)), 413, "64 MiB"),
        (judge(url, b"x", Origin="http://elsewhere.example"), 403, "--web.allow-origin"),
        (judge(url, b"x", Host="elsewhere.example"), 403, "--web.allow-host"),
        (wire.call(url + "/api/v1/judgement"), 405, "POST"),
    ]:
        assert part in wire.problem(answer, status)["detail"]


def announce(exporter, size):
    connection = http.client.HTTPConnection(HOST, exporter.port, timeout=30)
    connection.request("POST", "/api/v1/judgement", headers={"Content-Length": str(size)})
    return connection


def test_a_body_that_is_too_large_or_slow_holds_up_nothing(exporter):
    assert announce(exporter, LIMIT + 1).getresponse().status == 413
    slow = announce(exporter, 1000)
    assert wire.call(exporter.url + "/metrics").status == 200
    assert wire.call(exporter.url + "/api/v1/reports").status == 200
    slow.close()


@pytest.mark.skipif(not shutil.which("caddy"), reason="caddy is not installed")
def test_a_file_over_64_kib_passes_through_caddy(exporter, tmp_path):
    [port] = free_ports(1)
    url = f"http://{HOST}:{port}"
    env = {
        "HOME": str(tmp_path),
        "FAULTLINE_SITE_ADDRESS": url,
        "FAULTLINE_EXPORTER": exporter.address,
    }
    argv = [shutil.which("caddy"), "run", "--config", ROOT / "Caddyfile", "--adapter", "caddyfile"]
    caddy = Process("caddy", argv, tmp_path / "caddy.log", env)
    try:
        assert wait_until(lambda: not port_is_free(port), 30, 0.1)
        assert len(LINES) > 64 * 1024
        assert_has_its_story(judge(url, LINES, Origin=url).text)
    finally:
        caddy.kill()


def test_an_html_report_replays_the_file_with_its_judgement(tmp_path):
    (tmp_path / "bin").mkdir()
    program = shutil.copy(BIN / "faultline", tmp_path / "bin")
    assets = tmp_path / "share/faultline/page/assets"
    assets.mkdir(parents=True)
    (assets / "page.js").write_text("run()")
    (assets / "page.css").write_text("b{}")
    argv = [program, "report", FILE, "--format=html"]
    html = subprocess.run(
        argv, env={}, capture_output=True, text=True, timeout=120, check=True
    ).stdout
    assert "<h2>Timeline</h2>" in html
    packed = html.split('id="recording"')[1].split(">")[1].split("<")[0]
    assert_has_its_story(gzip.decompress(base64.b64decode(packed)).decode())
