"""The exporter and the command line read what a real server answered, and say what was true."""

import picture
import wire
from cluster import until
from recorded_cluster import HEALTHY, ONE_DEAD, QUORUM_LOST, RecordedCluster
from user import exporter_of, faultline

YES, NO, UNKNOWN = 0, 1, 3


def can_i_stop(cluster, node):
    """The first answer that is yes or no: on a busy machine a read may miss its deadline."""

    def answer():
        code, text = faultline(cluster.address(1), "can-i", "stop", node)
        print(text)  # For the report of a failure.
        return code != UNKNOWN and (code, text)

    return until(answer, 60, f"can-i knows whether {node} can be stopped")


def all_is_read(state):
    return all(source["ok"] for source in state["sources"]) and state["verdict"]["native"]["valid"]


def live(state):
    return [node["is_live"] for node in state["nodes"]]


def headline_becomes(exporter, *codes):
    """What the page shows at its top."""

    def headline(state):
        return state["judgement"]["headline"]

    wanted = f"the headline is {' or '.join(codes)}"
    return headline(
        picture.state_when(exporter, lambda s: headline(s)["code"] in codes, 60, wanted)
    )


def test_a_healthy_cluster_with_a_table_that_has_one_replica(tmp_path):
    with (
        RecordedCluster(HEALTHY, with_solo=True) as cluster,
        exporter_of(cluster.address(1), tmp_path) as exporter,
    ):
        state = picture.state_when(exporter, all_is_read, 30, "every source is read")
        picture.assert_valid(state, "Snapshot")
        assert state["cluster"]["simulated"] is False
        assert live(state) == [True, True, True]
        assert [node["ranges"] for node in state["nodes"]] == [67, 67, 69]
        assert [node["leader_ranges"] for node in state["nodes"]] == [18, 16, 15]
        assert (state["ranges_total"], state["ranges_unavailable"]) == (69, 0)
        assert state["verdict"]["can_lose_nodes"] == 0
        assert wire.metrics(exporter).value("faultline_ranges_unavailable", opinion="native") == 0
        headline = headline_becomes(exporter, "replicas_missing")
        assert headline["tone"] == "risk" and "2 ranges cannot lose another" in headline["text"], (
            headline
        )

        code, text = can_i_stop(cluster, "n1")
        assert code == YES, text
        code, text = can_i_stop(cluster, "n3")
        assert code == NO, text
        assert "2 of 69 ranges" in text
        assert "v22.1.0 needs no licence" in faultline(cluster.address(1), "doctor")[1]


def test_one_node_dies_and_then_another(tmp_path):
    with RecordedCluster(HEALTHY) as cluster, exporter_of(cluster.address(1), tmp_path) as exporter:

        def becomes(verdict, is_live, unavailable):
            return picture.state_when(
                exporter,
                lambda s: (
                    (s["verdict"]["state"], live(s), s["ranges_unavailable"])
                    == (verdict, is_live, unavailable)
                ),
                60,
                f"{verdict}, with {unavailable} ranges unavailable",
            )

        # The nodes' gauges can call it available before the descriptors are read.
        picture.state_when(exporter, all_is_read, 60, "every source is read")
        assert becomes("available", [True, True, True], 0)["verdict"]["can_lose_nodes"] == 1
        headline = headline_becomes(exporter, "all_well")
        assert headline["tone"] == "none" and "any one node can fail" in headline["title"]

        cluster.become(ONE_DEAD)
        state = becomes("degraded", [True, True, False], 0)
        assert state["ranges_underreplicated"] == state["ranges_total"] == 67
        headline = headline_becomes(exporter, "node_down")
        assert (headline["tone"], headline["nodes"]) == ("risk", [3]), headline
        assert "n3" in headline["title"] and "every table is available" in headline["title"]
        code, text = can_i_stop(cluster, "n2")
        assert code == NO, text

        cluster.become(QUORUM_LOST)
        state = becomes("unavailable", [False, False, False], 67)
        assert not state["verdict"]["native"]["valid"], "the survivor's page says 0 unavailable"
        headline = headline_becomes(exporter, "quorum_lost")
        assert (headline["tone"], headline["nodes"]) == ("hurt", [2, 3]), headline
        # system.namespace was not recorded, so the tables have no names.
        assert headline["title"] == "table 106 and table 107 are unavailable"
        assert "67" in headline["text"], headline


def test_who_starts_without_quorum_finds_no_good_news(tmp_path):
    with (
        RecordedCluster(QUORUM_LOST) as cluster,
        exporter_of(cluster.address(1), tmp_path) as exporter,
    ):
        code, text = faultline(cluster.address(1), "can-i", "stop", "n1")
        assert code in (NO, UNKNOWN), text
        state = picture.state_when(
            exporter, lambda s: s["verdict"]["state"] == "unavailable", 60, "the outage is seen"
        )
        assert state["ranges_unavailable"] is None, "the descriptors were never read"
        assert headline_becomes(exporter, "quorum_lost", "quorum_suspected")["tone"] == "hurt"
