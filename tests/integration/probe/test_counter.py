"""The counter on both sides of a cut that nobody announces, held against a client of the test's own.

tools/real_server also runs this file against CockroachDB."""

import concurrent.futures
import contextlib
import pathlib
import re
import time
from collections.abc import Iterator
from typing import Any

import psycopg2
import pytest

import network
import truth
import wire
from cluster import OPERATOR, VIEWER, Stand, exporter, is_simulated, until

ROUTE = "/api/v1/counter"
READ = "SELECT n FROM faultline_probe.counter"

pytestmark = pytest.mark.skipif(bool(network.why_not()), reason=network.why_not() or "")


@pytest.fixture(scope="module")
def stand(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stand]:
    folder = tmp_path_factory.mktemp("counter")
    (folder / "tokens").write_text(f"viewer {VIEWER}\noperator {OPERATOR}\n")
    flags = ["--collector.probe", "--web.enable-counter", f"--web.token-file={folder}/tokens"]
    with (
        contextlib.closing(network.Network(3)) as links,
        Stand(folder, with_chaosd=False, exporter_extra=flags, network=links) as made,
    ):
        until(lambda: wire.call(made.exporter.url + ROUTE).json["value"], 120, "it has a value")
        until(
            lambda: wire.state(made.exporter)["verdict"]["can_lose_nodes"], 180, "it is replicated"
        )
        yield made


def post(stand: Stand, query: str, **options: Any) -> wire.Answer:
    return wire.call(
        f"{stand.exporter.url}{ROUTE}?{query}", "POST", **{"token": OPERATOR, **options}
    )


def press(stand: Stand, number: int, action: str) -> Any:
    """Sends the action through the stand's node, once the limit on the rate allows it."""
    node = wire.node_by_address(wire.state(stand.exporter), stand.cluster.node(number).address)

    def accepted() -> wire.Answer | None:
        answer = post(stand, f"node={node['node_id']}&action={action}")
        return answer if answer.status != 429 else None

    answer = until(accepted, 30, "the statement is accepted")
    assert answer.status == 200, answer
    return answer.json


def value_of(stand: Stand, number: int, action: str) -> Any:
    return until(lambda: press(stand, number, action)["value"], 90, f"{action} has an answer")


def test_without_the_flag_there_is_no_route(stand: Stand, tmp_path: pathlib.Path) -> None:
    plain = exporter(tmp_path, stand.cluster.nodes)
    try:
        plain.start()
        for method in ("GET", "POST"):
            wire.problem(wire.call(f"{plain.url}{ROUTE}?node=1&action=add", method), 404)
    finally:
        plain.stop()


def test_the_counter_is_listed_with_the_range_that_holds_it(stand: Stand) -> None:
    statement = "SELECT range_id FROM [SHOW RANGES FROM TABLE faultline_probe.counter]"

    def listed() -> Any:
        """Returns the counter's entry once the exporter and the database name the same range."""
        answer = wire.call(f"{stand.exporter.url}/api/v1/ranges?leases=0").json
        for table in answer["tables"]:
            if table["name"] != "faultline_probe.counter":
                continue
            own = [one for one in answer["ranges"] if one["table"] == table["name"]]
            ranges = [table["shared_range"]] if "shared_range" in table else own
            if [(one["id"],) for one in ranges] == truth.ask(stand.cluster.node(1), statement):
                return table
        return None

    counter = until(listed, 180, "the counter is listed with its range")
    [[version]] = truth.ask(stand.cluster.node(1), "SELECT version()")
    release = re.search(r" v(\d+)\.(\d+)", version)
    assert release, version
    if (int(release[1]), int(release[2])) >= (23, 2):
        assert counter["ranges"] == 0
        assert counter["shared_range"]["table"] == "faultline_probe.ledger"


def test_a_refused_request_changes_nothing(stand: Stand) -> None:
    before = truth.ask(stand.cluster.node(1), READ)
    add = "node=1&action=add"
    wire.problem(post(stand, add, token=None), 401)
    wire.problem(post(stand, add, token=VIEWER), 403)
    wire.problem(post(stand, add, headers={"Origin": "https://other.example"}), 403)
    wire.problem(post(stand, add, headers={"Host": "other.example"}), 403)
    wire.problem(post(stand, "node=9&action=add"), 404)
    for query in ("node=1", "action=add", "node=x&action=add", "node=1&action=SELECT+1"):
        wire.problem(post(stand, query), 400)
    assert wire.call(f"{stand.exporter.url}{ROUTE}?{add}").json["results"] == []
    assert truth.ask(stand.cluster.node(1), READ) == before


def test_the_rate_is_limited_and_each_accepted_write_counts_once(stand: Stand) -> None:
    before, began = value_of(stand, 1, "read"), time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        answers = list(pool.map(lambda i: post(stand, f"node={i % 3 + 1}&action=add"), range(60)))
    assert {answer.status for answer in answers} <= {200, 429}
    results = [answer.json for answer in answers if answer.status == 200]
    assert 0 < len(results) <= 10 * (time.monotonic() - began + 1)
    values = [result["value"] for result in results if result["value"]]
    assert len(set(values)) == len(values) <= value_of(stand, 1, "read") - before <= len(results)


def test_a_client_reads_the_rows_of_an_earlier_time(stand: Stand) -> None:
    node = stand.cluster.node(1)
    truth.ask(node, "CREATE TABLE defaultdb.past (id INT8 PRIMARY KEY, n INT8)")
    past = []
    for change in (
        "UPSERT INTO {} VALUES (1, 1)",
        "UPSERT INTO {} VALUES (1, 2), (2, 2)",
        "DELETE FROM {} WHERE id = 1",
    ):
        truth.ask(node, change.format("defaultdb.past"))
        [[now]] = truth.ask(node, "SELECT now()::STRING")
        past.append((now, truth.ask(node, "SELECT * FROM defaultdb.past")))
    old = "SELECT * FROM defaultdb.past AS OF SYSTEM TIME '{}'"
    assert [(now, truth.ask(node, old.format(now))) for now, _ in past] == past
    for unknown in ("2020-01-01 00:00:00", "2200-01-01 00:00:00"):
        with pytest.raises(psycopg2.Error):
            truth.ask(node, old.format(unknown))
    if is_simulated():
        for number in range(300):
            truth.ask(node, f"UPSERT INTO defaultdb.past VALUES (2, {number})")
        with pytest.raises(psycopg2.Error, match="before the history that is kept"):
            truth.ask(node, old.format(past[0][0]))


def test_the_majority_counts_on_and_the_minority_has_only_old_data(stand: Stand) -> None:
    before = value_of(stand, 3, "read")
    settled_at = time.monotonic() + 15  # Old data is read up to 12 s before the cut.
    until(lambda: time.monotonic() > settled_at, 30, "that value is old")
    stand.cluster.network.drop(3, [1, 2])
    until(lambda: wire.state(stand.exporter)["judgement"]["partition"], 120, "the cut is seen")
    raised = value_of(stand, 1, "add")
    assert raised > before
    assert truth.ask(stand.cluster.node(2), READ) == [(raised,)]
    for action in ("add", "read"):
        assert press(stand, 3, action)["outcome"] == "no_answer"
    olds = [press(stand, 1, "read_old"), press(stand, 3, "read_old")]
    if not is_simulated():
        time.sleep(60)  # A real node's descriptor leases end some 40 s after the cut.
        olds.append(press(stand, 3, "read_old"))
    assert len({old["statement"] for old in olds}) == 1, "the time is fixed"
    assert olds[0]["value"] == before

    stand.cluster.network.heal(3)
    assert value_of(stand, 3, "read") in (raised, raised + 1), "a write may commit late"
    assert {old["value"] for old in olds} <= {before, None}
    if not is_simulated() and any(old["value"] is None for old in olds):
        pytest.skip(f"this server, when cut off, does not always return old data: {olds[1:]}")
    assert olds[1]["value"] == before
