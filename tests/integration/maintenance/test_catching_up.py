"""A node that is live again is not relied on until it has the writes that it missed."""

import re

import psycopg2
import pytest

import picture
import proxies
import truth
import wire
from cluster import HOST, OPERATOR, Stand, chaosd, is_simulated, until
from recorded_cluster import HEALTHY, RecordedCluster
from user import exporter_of, faultline

YES, UNKNOWN = 0, 3


class WithGauges(RecordedCluster):
    """The recorded pages, in which n1 has other values for some gauges."""

    def __init__(self, **gauges):
        self.gauges = gauges
        super().__init__(HEALTHY)

    def page(self, node, url):
        status, text = super().page(node, url)
        for name, value in self.gauges.items() if node == 1 else ():
            text = re.sub(rf"^({name}\{{.*\}}) .*$", rf"\1 {value}", text, flags=re.MULTILINE)
        return status, text


def never_yes_and_says(words, address, *command):
    def says():
        code, text = faultline(address, *command)
        assert code != YES, text
        return code == UNKNOWN and words in text

    until(says, 60, f"{command[0]} says: {words}")


def test_on_the_recorded_pages_a_backlog_is_no_yes_and_ordinary_load_is():
    with WithGauges(raftlog_behind=740000, queue_raftsnapshot_pending=9) as cluster:
        words = "9 replicas are waiting for a snapshot and 740,000 Raft log entries"
        never_yes_and_says(words, cluster.address(2), "can-i", "stop", "n3")
        never_yes_and_says(words, cluster.address(2), "restart-plan")
        cluster.gauges = {"raftlog_behind": 1200}
        code, text = faultline(
            cluster.address(2), "can-i", "stop", "n3", "--wait=50s", "--stable=0s"
        )
        assert code == YES, text
        assert "relies on raftlog_behind" in text


def test_on_the_recorded_pages_a_zone_that_wants_more_is_not_healed(tmp_path):
    with (
        WithGauges(ranges_underreplicated=12) as cluster,
        exporter_of(cluster.address(1), tmp_path) as exporter,
    ):
        state = picture.state_when(
            exporter,
            lambda s: (
                s["ranges_total"] and s["judgement"]["headline"]["code"] == "replicas_missing"
            ),
            60,
            "descriptors and gauges are read",
        )
        assert state["ranges_underreplicated"] == 12
        assert state["judgement"]["not_healed"] == "12 ranges are under-replicated"


def test_all_wait_for_a_node_that_needs_a_snapshot_and_writes_do_stall_without_it(tmp_path):
    if not is_simulated():
        pytest.skip("only the simulator can hold a snapshot back")
    with Stand(tmp_path, time_scale=2, with_chaosd=False) as stand:
        cluster = stand.cluster
        first, second, third = cluster.nodes
        truth.ask(first, "CREATE DATABASE shop")
        truth.ask(first, "CREATE TABLE shop.orders (id INT PRIMARY KEY)")
        until(
            lambda: all(len(each) == 3 for each in truth.placement(first).values()),
            120,
            "three replicas",
        )
        truth.ask(first, "SET CLUSTER SETTING crdbsim.snapshot.duration = '1h'")
        lagging = wire.node_by_address(picture.await_settled(stand), second.address)["node_id"]
        cluster.kill(second.number)
        for row in range(20):
            truth.ask(first, f"UPSERT INTO shop.orders VALUES ({row})", seconds=60)
        cluster.restart(second.number)

        words = f"n{lagging} is still catching up: 1 replica is waiting for a snapshot"
        state = picture.state_when(
            stand.exporter,
            lambda s: words in s["judgement"].get("not_healed", ""),
            90,
            "it is not healed",
        )
        picture.assert_valid(state, "Snapshot")

        def leader_counts_it():
            pages = (
                wire.call(f"http://{HOST}:{node.http_port}/_status/vars").text
                for node in (first, third)
            )
            return re.search(r"^raft_flows_state_snapshot\{.*\} 1$", "".join(pages), re.MULTILINE)

        until(leader_counts_it, 60, "the leader counts the follower")
        ports = [(node.sql_port, node.http_port) for node in cluster.nodes]
        with proxies.haproxy(tmp_path, ports) as balancer:
            never_yes_and_says(words, balancer, "can-i", "stop", third.address)

        guard = chaosd(tmp_path, cluster.nodes, exporter_address=stand.exporter.address)
        try:
            api = wire.Chaos(guard.start(ready="/-/ready").url, OPERATOR)
            kill = {"kind": "kill", "target": third.name, "duration_s": 30}
            until(lambda: words in api.post("plans", kill).text, 60, "the plan names the node")
            assert wire.problem(api.post("faults", kill), 409)["code"] == "plan_not_accepted"
        finally:
            guard.kill()

        cluster.kill(third.number)
        with pytest.raises(psycopg2.Error):
            truth.ask(first, "UPSERT INTO shop.orders VALUES (100)", seconds=6)
