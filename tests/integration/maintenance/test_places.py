"""`status` and `can-i` agree on where replicas can go, and the cluster does what they say."""

import pathlib

import pytest

import truth
from cluster import is_simulated, until
from local import parts
from situation import Situation

# mypy: allow-untyped-calls
pytestmark = pytest.mark.skipif(not is_simulated(), reason="it runs the simulator's commands")


def test_five_voters_shrink_only_with_a_live_one_to_spare(tmp_path: pathlib.Path) -> None:
    with Situation(tmp_path, "a b c d e").running() as situation:
        first = situation.cluster.node(1)
        situation.sql("ALTER RANGE default CONFIGURE ZONE USING num_replicas = 5")
        until(lambda: set(map(len, truth.placement(first).values())) == {5}, 180, "five voters")
        situation.cluster.kill(4)
        situation.cluster.kill(5)
        question = ["can-i", "decommission", situation.name(5)]
        assert "Add 2 nodes" in situation.await_words(
            "no live voter to spare", *question, situation.name(4)
        )
        situation.await_words("no live voter to spare", *question)
        assert "add " in situation.await_words("No", "can-i", "stop", situation.name(3)).lower()
        situation.cluster.restart(4)
        situation.await_words("Yes", *question)
        situation.decommission(5)
        until(
            lambda: situation.node(5)["membership"] == "decommissioning",
            300,
            "it is empty",
            every=1,
        )


def test_a_leaving_node_that_dies_stays_a_member(tmp_path: pathlib.Path) -> None:
    with Situation(tmp_path, "a b c").running() as situation:
        situation.decommission(3)
        situation.cluster.kill(3)
        until(lambda: situation.node(3)["liveness"]["state"] == "dead", 90, "it is dead", every=1)
        assert "add a node" in situation.await_words("2 of 3 nodes up", "status").lower()
        for command in ("status", "doctor"):
            situation.await_words(f"Add a node, or recommission {situation.name(3)}", command)


def test_a_drained_node_is_restarted(tmp_path: pathlib.Path) -> None:
    with Situation(tmp_path, "a b c").running() as situation:
        situation.command("drain", 3)
        for command in ("status", "doctor"):
            situation.await_words(f"Restart {situation.name(3)} once it has drained", command)


def test_a_table_in_one_region_needs_a_free_node_there(tmp_path: pathlib.Path) -> None:
    with Situation(tmp_path, "eu eu eu us us us").running() as situation:
        situation.sql("CREATE TABLE defaultdb.pinned (k INT PRIMARY KEY)")
        situation.sql(
            "ALTER TABLE defaultdb.pinned CONFIGURE ZONE USING constraints = '[+region=eu]'"
        )
        question = ["can-i", "decommission", situation.name(3)]
        situation.await_words("Add a node in region eu", *question)
        situation.cluster.kill(3)
        situation.await_words("a node in region eu", "status")
        assert "inferred" in situation.await_words("Add a node in region eu", *question)


def test_a_large_shared_disk_is_healthy(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(parts, "store_flag", lambda path: f"--store=path={path},size=1800GiB")
    with Situation(tmp_path, "a b c d").running() as situation:
        [store] = until(lambda: situation.node(2)["stores"], 120, "the disk is known", every=1)
        assert store["available_bytes"] < store["capacity_bytes"] / 20
        situation.await_words("Yes", "can-i", "decommission", situation.name(4))
        situation.await_words("All is well", "status")


def test_an_outage_ends_with_the_reserved_node_that_status_names(tmp_path: pathlib.Path) -> None:
    with Situation(tmp_path, "a b c").running() as situation:
        first, crashed, reserved = map(situation.name, (1, 2, 3))
        situation.await_words("Yes", "can-i", "stop", reserved, "--reserve", "1h")
        situation.cluster.kill(3)
        situation.await_words(f"Wait until {reserved} is back", "status")
        situation.cluster.kill(2)
        step = f"Start {reserved} despite the reservation"
        said = situation.await_words(f"Also: {step}", "status")
        assert f"Next action: Start {crashed}." in said and f"Leave {first} running" in said
        situation.await_words(step, "can-i", "stop", first)
        situation.cluster.restart(3)
        situation.await_words(f"If {crashed} is permanently lost, add a node", "status")


def test_an_empty_node_that_is_switched_off_is_not_started(tmp_path: pathlib.Path) -> None:
    with Situation(tmp_path, "a b c d").running() as situation:
        situation.decommission(4)
        step = f"Next action: Finish decommissioning {situation.name(4)}"
        situation.await_words(step, "status")
        situation.cluster.kill(4)
        assert step in situation.await_words("3 of 3 nodes up", "status")
