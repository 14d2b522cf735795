"""What is said of ranges follows from where their replicas are, or is not said."""

import itertools
import time

import pytest

import picture
import truth
import wire
from cluster import OPERATOR, Stand, until, until_quiet
from faultline_cli import faultline
from local.parts import secret_file
from watched import Watched


def create_table(node):
    truth.ask(node, "CREATE DATABASE IF NOT EXISTS app", 60)
    truth.ask(node, "CREATE TABLE IF NOT EXISTS app.single (id INT8 PRIMARY KEY)", 60)


def keep_one_replica(cluster):
    """Leaves the table's only replica on the third node."""
    first = cluster.node(1)
    zone = "num_replicas = 1, constraints = '[+zone=c]'"
    truth.ask(first, f"ALTER TABLE app.single CONFIGURE ZONE USING {zone}")

    def is_there():
        numbers = truth.numbers_of_stores(cluster.nodes)
        ranges = truth.replicas_of(first, "app.single")
        return [[numbers.get(store) for store in stores] for stores in ranges] == [[3]]

    until(is_there, 120, "the table has one replica", every=0.5)


@pytest.mark.repeats_oracle
def test_without_descriptors_the_loss_of_an_only_replica_does_not_pass(tmp_path):
    with Watched(tmp_path, exporter_extra=["--no-collector.placement"]) as stand:
        create_table(stand.cluster.node(1))
        keep_one_replica(stand.cluster)
        picture.state_when(
            stand.exporter, lambda s: s["verdict"]["state"] == "available", 90, "all nodes are up"
        )
        scenario = tmp_path / "kill.yaml"
        scenario.write_text(
            "title: Kill\nmethod:\n  - faults: [{kind: kill, target: crdb-3, duration_s: 30}]\n"
            "expect: {tables_back_within_s: 25}\n"
        )
        said = faultline(
            "run",
            scenario,
            "--yes",
            code=3,
            HOME=tmp_path,
            FAULTLINE_EXPORTER=stand.exporter.url,
            FAULTLINE_CHAOSD=stand.chaosd.url,
            FAULTLINE_TOKEN_FILE=secret_file(tmp_path / "token", OPERATOR + "\n"),
        )
        assert "Cannot tell" in said

        stand.cluster.kill(3)
        state = picture.state_when(
            stand.exporter, lambda s: s["verdict"]["state"] == "unknown", 60, "it cannot tell"
        )
        assert "available" not in state["judgement"]["headline"]["title"]
        assert not wire.metrics(stand.exporter).series("faultline_ranges_without_quorum")


def test_fewer_replicas_end_the_good_news_before_the_next_regular_read(tmp_path):
    with Stand(tmp_path, with_chaosd=False) as stand:
        create_table(stand.cluster.node(1))
        picture.await_settled(stand)

        def replicas():
            return sum(node["ranges"] for node in wire.state(stand.exporter)["nodes"])

        # By then the exporter is at rest, and reads the descriptors once a minute.
        until_quiet(replicas, 25, 120, "the nodes count the same replicas")
        before = replicas()
        keep_one_replica(stand.cluster)
        until(lambda: replicas() < before, 60, "the nodes count fewer replicas")
        state = picture.state_when(
            stand.exporter, lambda s: not s["verdict"]["can_lose_nodes"], 10, "no node may fail"
        )
        assert "any one node" not in state["judgement"]["headline"]["title"]


@pytest.mark.repeats_oracle
def test_the_timeline_gives_a_true_count_of_lost_ranges_or_a_lower_bound(tmp_path):
    with Stand(tmp_path, nodes=5, with_chaosd=False, time_scale=4) as stand:
        first = stand.cluster.node(1)
        picture.await_settled(stand, 120)
        until_quiet(lambda: truth.placement(first), 25, 240, "no replica moves")
        placement = truth.placement(first)
        store_of = {
            number: store for store, number in truth.numbers_of_stores(stand.cluster.nodes).items()
        }
        stores = [store_of[number] for number in (1, 3, 2)]
        true_counts = {
            len(truth.without_quorum(placement, gone))
            for size in (2, 3)
            for gone in itertools.combinations(stores, size)
        }
        for number in (1, 3, 2):
            stand.cluster.kill(number)

        picture.state_when(
            stand.exporter, lambda s: s["verdict"]["state"] == "unavailable", 90, "an outage"
        )
        time.sleep(15)  # The survivors' records expire meanwhile, which must not raise the count.
        events = wire.call(stand.exporter.url + "/api/v1/timeline?limit=1000").json["events"]
        losses = [
            event["sentence"]
            for event in events
            if "quorum: " in event["sentence"] and event["kind"] == "range_change"
        ]
        assert losses
        total = 0
        for sentence in losses:
            total += int(sentence.removeprefix("At least ").split()[0])
            assert total <= max(true_counts), losses
            assert sentence.startswith("At least ") or total in true_counts, losses
