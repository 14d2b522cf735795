"""`doctor --capture` on a simulated cluster that has a marker in every name and value."""

import contextlib
import gzip
import json
import os
import re
import signal
import subprocess
import time

import pytest

import truth
from cluster import BIN, BUILD, HOST, Cluster, free_ports, is_simulated, until, until_it_can_tell
from gauge_relay import GaugeRelay

MARKER = "marker"
KEY = 4111111111111111
# A capture is full of the words "ranges" and "source". They must stay where they are not names.
STATEMENTS = [
    f"SET CLUSTER SETTING cluster.organization = '{MARKER} Inc.'",
    f"CREATE DATABASE {MARKER}_shop",
    f"CREATE TABLE {MARKER}_shop.{MARKER}_people (mail STRING PRIMARY KEY)",
    f"ALTER TABLE {MARKER}_shop.{MARKER}_people SPLIT AT VALUES ('a/b {MARKER}@example.org')",
    "CREATE DATABASE ranges",
    "CREATE TABLE ranges.source (k INT PRIMARY KEY)",
    f"ALTER TABLE ranges.source SPLIT AT VALUES ({KEY})",
    f"ALTER TABLE ranges.source CONFIGURE ZONE USING num_replicas = 1, constraints = '[+zone={MARKER}-3]'",
    f"CREATE USER {MARKER}_user",
    f"GRANT SYSTEM VIEWCLUSTERMETADATA, VIEWACTIVITYREDACTED, VIEWCLUSTERSETTING TO {MARKER}_user",
]
LABELS = (
    f'database="{MARKER}_shop",application_name="{MARKER}",tenant="{MARKER}",{MARKER}="{MARKER}"'
)
EXIT_CODES = {"yes": 0, "no": 1}
pytestmark = pytest.mark.skipif(not is_simulated(), reason="needs settings of the simulator")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Its third node has the only replica of a table."""
    places = [f"{MARKER}={MARKER},region={MARKER}-eu,zone={MARKER}-{n}" for n in (1, 2, 3)]
    nodes = Cluster(tmp_path_factory.mktemp(MARKER), localities=places)
    with contextlib.closing(nodes), GaugeRelay(nodes.node(1)) as relay:
        relay.gauges["sql_failure_count"] = f"0\nsql_failure_count{{{LABELS}}} 0\n{MARKER}_total 1"
        for node in nodes.nodes:
            node.more_flags += (f"--cluster-name={MARKER}", f"--attrs={MARKER}")
        first = nodes.start().node(1)
        truth.ask(first, f"SET CLUSTER SETTING crdbsim.hurry.until = {int(time.time()) + 600}")
        for statement in STATEMENTS:
            truth.ask(first, statement, seconds=60)

        def is_placed():
            sizes = sorted(map(len, truth.placement(first).values()))
            return sizes[:3] == [1, 1, 3] and sizes[-1] == 3

        until(is_placed, 120, "every range has its replicas")
        until(lambda: faultline(nodes, "can-i", "stop", "n1").returncode == 0, 120, "n1 can stop")
        yield nodes


def url_of(cluster):
    port = cluster.node(1).sql_port
    return f"--url=postgresql://{MARKER}_user:{MARKER}-secret@localhost:{port}?sslmode=disable"


def run(*words, **variables):
    return subprocess.run(
        words, capture_output=True, text=True, timeout=300, check=False, env=os.environ | variables
    )


def faultline(cluster, *words):
    return run(BIN / "faultline", *words, url_of(cluster))


def lines_without_marker(cluster, path):
    text = gzip.decompress(path.read_bytes()).decode()
    info = dict(
        truth.ask(cluster.node(1), "SELECT field, value FROM crdb_internal.node_build_info")
    )
    secrets = [MARKER, str(KEY), HOST, "localhost", info["ClusterID"], "example.org"]
    assert [secret for secret in secrets if secret in text.lower()] == []
    assert path.stat().st_mode & 0o777 == 0o600
    return [json.loads(line) for line in text.splitlines()]


def replayed(path):
    """Runs the test of tests/captures on it, and returns the result."""
    program = BUILD / "tests/captures/captures"
    done = run(program, "--gtest_filter=Each/*", FAULTLINE_CAPTURES=str(path))
    assert done.returncode == 0, done.stdout[-3000:]
    return json.JSONDecoder().raw_decode(done.stdout, done.stdout.index("{\n"))[0]


def replayed_without_the_live_run(path):
    """What `doctor` concluded at a moment depends on the order of its threads, which is not recorded.

    The test with stepped-capture compares a replay with its run."""
    lines = gzip.decompress(path.read_bytes()).splitlines(keepends=True)
    reads = path.with_name("reads")
    reads.write_bytes(b"".join(line for line in lines if "concluded" not in json.loads(line)))
    return replayed(reads)


def test_no_marker_is_captured_and_the_replay_answers_as_the_cluster_does(cluster, tmp_path):
    path = tmp_path / "capture.gz"

    def capture_that_can_tell():
        """On a starved machine the live run cannot tell, and that is a right answer."""
        done = faultline(cluster, "doctor", f"--capture={path}", "--output=json")
        assert str(path) in json.loads(done.stdout)["checks"][-1]["sentence"], done
        lines = lines_without_marker(cluster, path)
        last = [line["concluded"] for line in lines if "concluded" in line][-1]
        return not {"cannot_tell", "unknown"} & set(last.values()) and lines

    lines = until(capture_that_can_tell, 180, "the live run can tell")
    assert list(tmp_path.iterdir()) == [path]
    assert "application-1" in str(lines), "the labels were on the page"
    assert ("doctor", "node_gauges") in [(one.get("source"), one.get("statement")) for one in lines]
    assert ["gauges_in_sql" in one["assumptions"] for one in lines if "assumptions" in one] == [
        True
    ]
    pages = [line["address"] for line in lines if "page" in line]
    assert len(set(pages)) == 3 and min(map(pages.count, pages)) >= 2

    concluded = replayed_without_the_live_run(path)["concluded"]
    assert concluded["ranges"] == truth.ranges_count(cluster.node(1))
    third = truth.node_ids(cluster.nodes)[3]
    assert (concluded["n1.stop"], concluded[f"n{third}.stop"]) == ("yes", "no")
    for name, words in {
        "n1.stop": ["can-i", "stop", "n1"],
        f"n{third}.stop": ["can-i", "stop", f"n{third}"],
        "survives_zone": ["survival", "--require=zone"],
        "restart_plan": ["restart-plan"],
    }.items():
        live = until_it_can_tell(lambda words=words: faultline(cluster, *words))
        assert live.returncode == EXIT_CODES[concluded[name]], live


def test_a_restart_is_captured_until_ctrl_c(cluster, tmp_path):
    path, log = tmp_path / "capture.gz", tmp_path / "log"
    argv = [BIN / "faultline", "doctor", f"--capture={path}", "--for=1h", url_of(cluster)]
    name = f"n{truth.node_ids(cluster.nodes)[2]}"
    with log.open("w") as output, subprocess.Popen(argv, stdout=output) as doctor:
        try:
            until(lambda: "Available" in log.read_text(), 60, "it shows the cluster as it was")
            cluster.kill(2)
            until(lambda: f"{name} is down;" in log.read_text(), 60, "it shows the node as down")
            cluster.restart(2)
            after = re.compile(f"{name} is down;.*({name} is back|but degraded)", re.DOTALL)
            until(lambda: after.search(log.read_text()), 120, "it shows the node as back")
        finally:
            doctor.send_signal(signal.SIGINT)
    assert doctor.returncode == 130
    assert str(path) in log.read_text()
    lines = lines_without_marker(cluster, path)
    assert any("refused" in line.get("error", {}).get("wording", "") for line in lines)
    seen = [line["concluded"].get(f"{name}.process") for line in lines if "concluded" in line]
    assert "unreachable" in seen
    assert replayed_without_the_live_run(path)["concluded"][f"{name}.process"] == "reachable"


def test_the_replay_of_a_restart_concludes_what_the_run_did(cluster, tmp_path):
    path, log = tmp_path / "capture.gz", tmp_path / "log"
    argv = [BIN / "stepped-capture", path, f"{HOST}:{cluster.node(1).sql_port}"]
    name = f"n{truth.node_ids(cluster.nodes)[2]}"

    def latest():
        whole_lines = log.read_text().split("\n")[:-1]
        return json.loads(whole_lines[-1]) if whole_lines else {}

    def until_node_is(process, liveness):
        wanted = {f"{name}.process": process, f"{name}.liveness": liveness}
        until(lambda: wanted.items() <= latest().items(), 120, f"it concludes {wanted}")

    with (
        log.open("w") as output,
        subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=output) as stepped,
    ):
        until(lambda: latest().get(f"{name}.stop") == "yes", 120, "the node can stop")
        cluster.kill(2)
        until_node_is("unreachable", "suspect")
        cluster.restart(2)
        until_node_is("reachable", "live")
    assert stepped.returncode == 0
    assert replayed(path)["concluded"] == latest()


def test_a_capture_that_fails_leaves_the_file_as_it_was(tmp_path):
    path = tmp_path / "capture.gz"
    path.write_text("earlier")
    nobody = f"--cockroach.sql={HOST}:{free_ports(1)[0]}"
    for code, words, flags in [
        (3, "nothing was captured", [nobody, f"--capture={path}", "--for=1h"]),
        (2, "name the cluster with --url", [f"--exporter=http://{HOST}:1", f"--capture={path}"]),
        (2, "--for is", [nobody, f"--capture={path}", "--for=soon"]),
        (2, "--capture", [nobody, "--for=1m"]),
        (2, "cannot write", [nobody, f"--capture={tmp_path}/missing/capture.gz"]),
        (2, "it is a folder", [nobody, f"--capture={tmp_path}"]),
    ]:
        done = run(BIN / "faultline", "doctor", *flags)
        assert (done.returncode, done.stdout) == (code, ""), done
        assert words in done.stderr
    assert path.read_text() == "earlier"
    assert list(tmp_path.iterdir()) == [path]
