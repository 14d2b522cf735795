"""A yes that is reserved is given to nobody else, and `--wait` gets a yes that is due."""

import contextlib
import json
import pathlib
import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import jsonschema
import pytest

import picture
import truth
import wire
from cluster import BIN, ROOT, Cluster, exporter, free_ports, until
from faultline_cli import faultline
from local import parts
from watched import Watched

ROUTE = "/api/v1/reservations"
PATIENTLY = ("--wait=50s", "--stable=0s")


def assert_valid(document):
    """Each part against the schema that it refers to."""
    schema = (ROOT / "schema/reservations.schema.json").read_text()
    jsonschema.validate(
        document, json.loads(re.sub(r'"\$ref": "\w[^"]*"', '"type": "object"', schema))
    )
    for one in filter(None, document.get("reservations", [document.get("reservation")])):
        picture.assert_valid(one, "Reservation")
    return document


def reserve(daemon, query, **more):
    return wire.call(
        f"{daemon.url}{ROUTE}?duration_ms=600000&wait_ms=25000&{query}", "POST", **more
    )


def listed(daemon, query=""):
    return assert_valid(wire.call(f"{daemon.url}{ROUTE}?{query}").json)["reservations"]


def answer(daemon, query):
    """As soon as it is a yes or a no."""
    url = f"{daemon.url}/api/v1/impact?{query}"
    return until(lambda: {wire.call(url).json.get("answer")} & {"yes", "no"}, 90, "it tells").pop()


def run(stand, *words, code=0):
    return faultline(*words, code=code, FAULTLINE_EXPORTER=stand.exporter.url)


@contextlib.contextmanager
def waiting(*words):
    argv = [BIN / "faultline", "can-i", "stop", *words, "--wait=3m"]
    with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True, env={}) as process:
        try:
            yield process
        finally:
            process.kill()


def await_line(process, part):
    assert any(part in line for line in process.stdout), f"it ended without saying {part}"


@pytest.fixture(scope="module")
def watched(tmp_path_factory):
    folder = tmp_path_factory.mktemp("reservations")
    with Watched(folder, exporter_extra=[f"--recorder.dir={folder}/recording"]) as running:
        picture.await_settled(running)
        yield running


@pytest.fixture
def stand(watched):
    for node in (1, 2):
        run(watched, "can-i", "stop", str(node), *PATIENTLY)
    assert listed(watched.exporter) == []
    yield watched
    for one in listed(watched.exporter):
        run(watched, "release", one["id"])


def test_of_twenty_simultaneous_reservations_one_gets_a_yes(stand):
    nodes = [1 + turn % 3 for turn in range(20)]
    with ThreadPoolExecutor(20) as together:
        replies = list(together.map(lambda n: reserve(stand.exporter, f"nodes={n}"), nodes))
    [winner] = listed(stand.exporter)
    assert sorted(reply.status for reply in replies) == [200] + [409] * 19
    for reply in replies:
        one = assert_valid(reply.json)
        assert one["impact"]["answer"] == ("yes" if one["reservation"] == winner else "no"), one
        assert one["kept"] == (one["reservation"] == winner), one


def test_it_is_shown_and_binds_the_guard_but_is_no_outage(stand):
    node, holder = truth.node_ids(stand.cluster.nodes)[3], 'ops & "café" <1+1>'
    said = run(stand, "can-i", "stop", str(node), "--reserve=2h", f"--holder={holder}", *PATIENTLY)
    assert f"Reserved n{node} for {holder} (r-" in said
    picture.state_when(
        stand.exporter,
        lambda now: now["reservations"] and picture.settled(now),
        60,
        "it is shown in a healthy cluster",
    )
    assert re.search(rf"RESERVED .*\nn{node} +{re.escape(holder)} ", run(stand, "status"))
    assert (
        wire.metrics(stand.exporter).value("faultline_node_reserved", node_id=node, holder=holder)
        == 1
    )
    until(
        lambda: wire.metrics(stand.exporter).value("faultline_survives", level="node"),
        60,
        "no survival alert",
    )

    def guard(number):
        order = {"kind": "pause", "target": stand.cluster.node(number).name, "duration_s": 5}
        return stand.api.post("plans", order).json["guard"]

    assert guard(3)["verdict"] == "refuse"
    assert guard(1)["verdict"] == "needs_acceptance"
    until(
        lambda: f"reserved by {holder}" in " ".join(guard(1)["reasons"]), 60, "the guard says why"
    )
    assert "has no reservation of" in run(stand, "release", f"n{node}", code=2)
    assert "Released" in run(stand, "release", f"n{node}", f"--holder={holder}")
    assert listed(stand.exporter) == []


def test_of_two_who_wait_the_second_gets_its_turn_after_the_first(stand):
    flags = ("--reserve=10m", "--stable=1s", f"--exporter={stand.exporter.url}")
    with waiting("n1", *flags) as one, waiting("n2", *flags) as other:
        [held] = until(lambda: listed(stand.exporter), 90, "one has its yes")
        first, second = (one, other) if held["nodes"] == [1] else (other, one)
        assert first.wait(60) == 0
        await_line(second, f"is reserved by {held['holder']} ")
        run(stand, "release", str(held["nodes"][0]))
        assert second.wait(90) == 0
    assert [one["nodes"] for one in listed(stand.exporter)] == [[3 - held["nodes"][0]]]


@pytest.mark.parametrize(
    ("words", "cause"),
    [
        ("can-i stop n1 --reserve=0s", "from 1 s to 24 h"),
        ("can-i stop n1 --reserve=25h", "from 1 s to 24 h"),
        ("can-i stop n1 --reserve=1m --holder=" + "x" * 201, "200 bytes"),
        ("can-i stop n1 --no-exporter", "name the cluster with --url"),
        ("rolling-restart --health-check= -- true", "--health-check"),
        ("release r-0123", "no reservation r-0123"),
    ],
    ids=lambda text: text[:40],
)
def test_a_mistake_is_one_sentence(watched, words, cause):
    said = run(watched, *words.format(watched.cluster.node(1).address).split(), code=2)
    assert cause in said and said.count("\n") == 1


def test_the_routes_refuse_other_sites_and_invalid_requests(stand):
    daemon = stand.exporter
    held = until(lambda: reserve(daemon, "nodes=1").json["reservation"], 60, "it is reserved")
    its_url = f"{daemon.url}{ROUTE}/{held['id']}"
    for headers in (
        {"Origin": "https://other.example"},
        {"Origin": "null"},
        {"Host": "other.example"},
    ):
        wire.problem(reserve(daemon, "nodes=1", headers=headers), 403)
        wire.problem(wire.call(its_url, "DELETE", headers=headers), 403)
    for query in ("", "nodes=9", "nodes=1&id=../x", "nodes=1&holder=" + "x" * 201):
        wire.problem(reserve(daemon, query), 400)
    for query in ("nodes=1", "nodes=1&duration_ms=86400001"):
        wire.problem(wire.call(f"{daemon.url}{ROUTE}?{query}", "POST"), 400)
    wire.problem(wire.call(its_url), 405)
    wire.problem(wire.call(its_url + "0", "DELETE"), 404)
    assert listed(daemon, "nodes=1&duration_ms=1000") == [held]


def test_a_failed_command_leaves_its_node_reserved_for_its_run_alone(stand):
    words = ["rolling-restart", "n1", "--yes", "--output=json", "--", "sh", "-c", "exit 255"]
    argv = [BIN / "faultline", f"--exporter={stand.exporter.url}", *words]
    first, second = (
        subprocess.run(argv, capture_output=True, text=True, timeout=300, check=False)
        for _ in range(2)
    )
    [held] = listed(stand.exporter)
    summary = json.loads(first.stdout)
    assert (first.returncode, summary["reservations"]) == (1, [held["id"]])
    assert "--reboot" in summary["reason"] and "could not be renewed" not in first.stderr
    assert second.returncode == 1 and "reserved for another rolling restart" in second.stdout
    assert answer(stand.exporter, "nodes=2") == "no"
    assert reserve(stand.exporter, "nodes=1").json["reservation"] is None
    run(stand, "release", held["id"])
    renewal = f"{stand.exporter.url}{ROUTE}/{held['id']}?nodes=1&duration_ms=1000"
    wire.problem(wire.call(renewal, "POST"), 409)


def test_a_target_keeps_them_in_the_state_folder_through_a_reload_and_a_restart(stand, tmp_path):
    def write_targets(number):
        entry = {"cockroach.sql": stand.cluster.node(number).address}
        (tmp_path / "targets.yml").write_text(json.dumps({"targets": {"a": entry}}))

    write_targets(1)
    flags = [f"--targets.file={tmp_path}/targets.yml", "--web.enable-lifecycle"]
    daemon = exporter(tmp_path, stand.cluster.nodes, extra=flags).start()
    try:
        until(lambda: reserve(daemon, "nodes=3&target=a").json.get("reservation"), 90, "reserved")
        write_targets(2)
        assert wire.call(daemon.url + "/-/reload", "POST").status == 200
        assert answer(daemon, "nodes=1&target=a") == "no"
        daemon.kill()
        daemon.start()
        assert answer(daemon, "nodes=1&target=a") == "no"
        assert answer(daemon, "nodes=1") == "no", "the main cluster is the same one"
    finally:
        daemon.stop()


def test_with_a_url_the_named_exporter_still_answers_or_nobody_does(stand, tmp_path):
    ids = truth.node_ids(stand.cluster.nodes)
    cluster_id = wire.call(stand.exporter.url + "/api/v1/state").json["cluster"]["cluster_id"]
    url = f"postgresql://root@{stand.cluster.node(1).address}?sslmode=disable"
    question = ("can-i", "stop", str(ids[2]), "--wait=50s", "--stable=0s")
    run(stand, "can-i", "stop", str(ids[3]), "--reserve=10m", *PATIENTLY)
    (tmp_path / "faultline.yaml").write_text(f"exporter: {stand.exporter.url}\n")
    named = {"XDG_CONFIG_HOME": tmp_path, "COCKROACH_URL": url}

    said = faultline(*question[:3], code=1, **named)
    assert "is reserved by" in said and f"Cluster {cluster_id} " in said
    for words in (["status"], ["survival"], ["restart-plan"], ["can-i", "decommission", "1"]):
        origin = json.loads(faultline(*words, "--json", code=None, **named))["origin"]
        assert (origin["cluster_id"], origin["exporter"]) == (cluster_id, stand.exporter.url)
    assert "read without an exporter" in faultline(*question, "--no-exporter", **named)
    silent = f"--exporter=http://127.0.0.1:{free_ports(1)[0]}"
    assert "--no-exporter" in faultline(*question[:3], silent, code=3, **named)

    with contextlib.closing(Cluster(tmp_path / "other", nodes=1)) as other:
        other.start()
        named["COCKROACH_URL"] = f"postgresql://root@{other.node(1).address}?sslmode=disable"
        for words in (question, ["status"], ["survival"], ["rolling-restart", "-y", "--", "true"]):
            said = faultline(*words, code=2, **named)
            assert cluster_id in said and other.node(1).address in said


def test_commands_with_a_url_share_the_exporters_reservations(stand):
    ids = truth.node_ids(stand.cluster.nodes)
    url = f"--url=postgresql://root@{stand.cluster.node(1).address}?sslmode=disable"

    def alone(*words, code=0):
        return faultline(*words, url, "--no-exporter", code=code, **stand.exporter.env)

    alone("can-i", "stop", str(ids[3]), "--reserve=1m", "--holder=alice", *PATIENTLY)
    [first] = listed(stand.exporter)
    assert "reserved by alice" in run(stand, "can-i", "stop", str(ids[3]), code=1)
    assert "reserved by alice" in alone("can-i", "stop", str(ids[2]), code=1)
    said = run(stand, "can-i", "stop", str(ids[3]), "--reserve=2h", "--holder=alice", *PATIENTLY)
    assert f"({first['id']}), for 2 h" in said and "stays down" in said
    shutil.rmtree(stand.exporter.env["XDG_STATE_HOME"])
    assert reserve(stand.exporter, f"nodes={ids[2]}").status == 409
    assert "Released" in alone("release", str(ids[3]), "--holder=alice")
    assert listed(stand.exporter) == []


def test_one_in_the_recorders_folder_moves(stand):
    held = until(lambda: reserve(stand.exporter, "nodes=3").json["reservation"], 60, "reserved")
    stand.exporter.kill()
    [file] = pathlib.Path(stand.exporter.env["XDG_STATE_HOME"]).rglob("r-*.json")
    earlier = stand.directory / "recording/reservations"
    earlier.mkdir(exist_ok=True)
    shutil.move(file, earlier)
    stand.exporter.start()
    until(lambda: file.exists() and not list(earlier.glob("r-*")), 60, "it has moved")
    assert listed(stand.exporter) == [held]


def test_survival_waits_only_for_what_can_come(stand):
    assert "would survive" in run(stand, "survival", "--require=node", "--wait=2m")
    said = run(stand, "survival", "--require-nodes=2", "--wait=1h", code=1)
    assert "Add 2 nodes" in said and "Waiting longer does not help" in said


def test_it_outlasts_the_exporter_and_a_crash_and_ends_with_the_restart_of_its_node(stand):
    ids = truth.node_ids(stand.cluster.nodes)
    run(stand, "can-i", "stop", str(ids[3]), "--reserve=10m", *PATIENTLY)
    stand.exporter.kill()
    stand.exporter.start()
    assert answer(stand.exporter, f"nodes={ids[1]}") == "no"
    stand.cluster.kill(3)
    stand.cluster.restart(3)
    run(stand, "can-i", "stop", str(ids[3]), *PATIENTLY)
    picture.await_settled(stand)
    assert answer(stand.exporter, f"nodes={ids[1]}") == "no"
    stand.cluster.terminate(3)
    until(lambda: not stand.cluster.running(3), 60, "it has drained")
    stand.cluster.restart(3)
    until(lambda: not listed(stand.exporter), 120, "the reservation ends")


def test_a_node_that_is_cut_off_may_stop_also_if_it_is_the_one_that_is_asked(stand):
    node, name = stand.cluster.node(3), f"n{truth.node_ids(stand.cluster.nodes)[3]}"
    stand.api.post_accepting({"kind": "net.isolate", "target": node.name, "duration_s": 300})
    try:
        picture.state_when(
            stand.exporter, lambda now: len(now["connectivity"]["cuts"]) == 2, 90, "the cut shows"
        )
        run(stand, "can-i", "stop", name, *PATIENTLY)
        faultline("can-i", "stop", name, *PATIENTLY, f"--cockroach.sql={node.address}")
    finally:
        stand.api.post("heal")


def test_it_is_checked_again_while_it_lasts(stand):
    ids = truth.node_ids(stand.cluster.nodes)
    run(stand, "can-i", "stop", str(ids[3]), "--reserve=10m", *PATIENTLY)

    def is_unsafe():
        return wire.metrics(stand.exporter).value("faultline_reservation_unsafe", node_id=ids[3])

    stand.cluster.kill(2)
    try:
        until(is_unsafe, 60, "the metric says so")
        until(lambda: "lose quorum" in listed(stand.exporter)[0].get("unsafe", ""), 60, "and why")
        until(lambda: f"Do not stop n{ids[3]}," in run(stand, "status"), 60, "status says so")
    finally:
        stand.cluster.restart(2)
    until(lambda: is_unsafe() == 0, 120, "it is safe again")


def test_a_node_that_has_not_joined_yet_is_waited_for(tmp_path):
    with contextlib.closing(Cluster(tmp_path)) as cluster:
        cluster.restart(1)
        cluster.restart(2)
        parts.initialise(cluster.node(1))
        with waiting("n3", "--stable=0s", f"--cockroach.sql={cluster.node(1).address}") as asking:
            await_line(asking, "nodes may still be joining (unknown node n3")
            cluster.restart(3)
            assert asking.wait(180) == 0
