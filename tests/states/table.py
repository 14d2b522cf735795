"""The table. Each row: a state of the cluster, how it comes about, whose replicas are then truly gone, and what the
exporter must report. `lost` is counted from the descriptors in ../support/truth.py, never taken from the exporter."""

import acts
from words import Phase, Row, Report

RELEASES = ("22.1", "22.2", "23.1", "24.3", "25.2", "25.4", "26.1")

ONE_OF_THREE_AWAY = "degraded: Available, but no redundancy is left: [0-9]+ ranges cannot lose another replica"
PAIR_IS_CUT = "degraded: n[0-9] and n[0-9] cannot reach each other"
NO_QUORUM = "unavailable: ^[0-9]+ ranges? without quorum: "

TABLE = (
    Row("all up", nodes=3, broken="none", probe=True, phases=(
        Phase(acts.nothing, seconds=20, report=Report(
            verdict="available: ^Available, can lose 1 more node$",
            broken="", rest="reachable live",
            native="0", computed="0", probe="0")),)),

    Row("one dead", nodes=3, broken="one without the liveness lease", probe=True, phases=(
        Phase(acts.kill, gone="broken", report=Report(
            verdict=ONE_OF_THREE_AWAY,
            broken="unreachable suspect: expired", rest="reachable live",
            native="0", computed="0", probe="0")),)),

    Row("one dead that held the liveness lease", nodes=3, broken="the one with the liveness lease", phases=(
        Phase(acts.kill, gone="broken", report=Report(
            verdict=ONE_OF_THREE_AWAY,
            broken="unreachable suspect: expired", rest="reachable live",
            native="0", computed="0", probe="no")),)),

    Row("one paused", nodes=3, broken="one without the liveness lease", phases=(
        Phase(acts.pause, gone="broken", report=Report(
            verdict=ONE_OF_THREE_AWAY,
            broken="unresponsive suspect: expired", rest="reachable live",
            native="0", computed="0", probe="no")),)),

    Row("one parted from its peers, reachable by us", nodes=3, broken="one without the liveness lease", network=True, phases=(
        Phase(acts.part_from_peers, gone="broken", notice="cluster", report=Report(
            verdict=ONE_OF_THREE_AWAY,
            broken="reachable suspect: expired", rest="reachable live",
            native="0", computed="0", probe="no")),)),

    Row("a range whose only replica is dead", nodes=3, broken="the last", before=(acts.one_replica,), probe=True, phases=(
        Phase(acts.kill, gone="broken", report=Report(
            verdict="unavailable: ^1 range without quorum: 2 of 3 nodes are up$",
            broken="unreachable suspect: expired", rest="reachable live",
            native="no", computed="lost", probe="no"),
            newcomer="unavailable: ^1 range without quorum: 2 of 3 nodes are up$"),)),

    Row("two of three dead", nodes=3, broken="two", probe=True, phases=(
        Phase(acts.kill, gone="broken", report=Report(
            verdict=NO_QUORUM + "1 of 3 nodes is up$",
            broken="unreachable suspect: expired", rest="reachable suspect: not live",
            native="no", computed="lost", probe="lost|some"),
            newcomer="unavailable: ^No quorum: 1 of 3 nodes is up"),)),

    # Without quorum this user loses its sessions, and cannot log in again.
    Row("two minutes without quorum, least privileges", nodes=3, broken="two", before=(acts.recommended_user,),
        least_privileges=True, phases=(
        Phase(acts.kill, gone="broken", seconds=120, report=Report(
            verdict=NO_QUORUM + "1 of 3 nodes is up$",
            broken="unreachable suspect|unknown", rest="reachable suspect|unknown",
            native="no", computed="lost", probe="no"),
            newcomer="unavailable", alert="FaultlineClusterUnavailable"),)),

    Row("two of five dead", nodes=5, broken="two that share ranges", before=(acts.tables,), phases=(
        Phase(acts.kill, gone="broken", report=Report(
            verdict=NO_QUORUM + "3 of 5 nodes are up$",
            broken="unreachable suspect: expired", rest="reachable live",
            native="lost|no", computed="lost", probe="no")),)),

    Row("five split 2|3", nodes=5, broken="two that share ranges, one with the liveness lease", before=(acts.tables,),
        network=True, phases=(
        Phase(acts.part_from_peers, gone="broken", notice="cluster", seconds=40, report=Report(
            verdict=NO_QUORUM + "3 of 5 nodes are up$",
            broken="reachable suspect: expired", rest="reachable live",
            native="lost|no", computed="lost", probe="no")),)),

    # Neither holds the liveness lease. Else, as recorded, the other one is not live until that lease happens to move.
    Row("two that cannot reach each other", nodes=5, broken="two without the liveness lease", before=(acts.tables,),
        network=True, phases=(
        Phase(acts.part_pair, seconds=35, report=Report(
            verdict=PAIR_IS_CUT, broken="reachable live", rest="reachable live",
            native="0", computed="0", probe="no",
            # 23.1 has no gauge of failed connections.
            since={"23.1": {"verdict": "available: ^Available"}, "24.3": {"verdict": PAIR_IS_CUT}})),)),

    # Recorded of 22.1: nothing but latency, and calls that took up to 8 s. Where a record holds for 6 s, or the liveness
    # lease has moved to that node, nodes may be suspect for a moment; an alarm, never.
    Row("30 % loss at one node", nodes=5, broken="one without the liveness lease", network=True, phases=(
        Phase(acts.lose_packets, seconds=40, report=Report(
            verdict="available|degraded: ^Available, ",
            broken="reachable live|suspect", rest="reachable live|suspect",
            native="0|no", computed="0|no", probe="no")),)),

    Row("liveness range lost", nodes=3, broken="the last", before=(acts.liveness_on_one,), probe=True, phases=(
        Phase(acts.kill, gone="broken", report=Report(
            verdict="unavailable: ^1 range without quorum: 2 of 3 nodes are up$",
            broken="unreachable suspect: expired", rest="reachable suspect: not live",
            native="no", computed="lost", probe="lost|some|no"),
            newcomer="unavailable: 2 of 3 nodes respond, but no node reports itself live"),)),

    Row("all paused", nodes=3, broken="all", probe=True, phases=(
        Phase(acts.pause, gone="broken", report=Report(
            verdict="unreachable: ^Cluster unreachable: 0 of 3 nodes respond",
            broken="unresponsive suspect|unknown", rest="",
            native="no", computed="lost|no", probe="lost|some|no"),
            newcomer="unreachable"),)),

    Row("a node started without quorum", nodes=3, broken="one", phases=(
        Phase(acts.stop_all_start_one, gone="rest", report=Report(
            verdict=NO_QUORUM + "1 of 3 nodes is up$",
            broken="reachable suspect: not live", rest="unreachable suspect|unknown",
            native="no", computed="lost", probe="no"),
            newcomer="unavailable: ^No quorum: 1 of 3 nodes is up"),)),

    Row("recovering", nodes=3, broken="two", probe=True, phases=(
        Phase(acts.kill, gone="broken", seconds=20, report=Report(
            verdict=NO_QUORUM + "1 of 3 nodes is up$",
            broken="unreachable suspect: expired", rest="reachable suspect: not live",
            native="no", computed="lost", probe="lost|some|no")),
        Phase(acts.start_first, gone="second", seconds=20, report=Report(
            verdict=ONE_OF_THREE_AWAY,
            broken="reachable|unreachable live|suspect", rest="reachable live|suspect",
            native="0|no", computed="0", probe="0|no")),
        Phase(acts.start_second, seconds=35, report=Report(
            verdict="available: ^Available, can lose 1 more node$",
            broken="reachable live", rest="reachable live",
            native="0", computed="0", probe="0")),)),

    Row("draining", nodes=3, broken="one without the liveness lease", phases=(
        Phase(acts.drain, seconds=20, report=Report(
            verdict="available: ^Available, can lose 1 more node$",
            broken="reachable draining", rest="reachable live",
            native="0|no", computed="0", probe="no")),)),

    # Behind a load balancer, a port-forward or a firewall. What the exporter cannot connect to is not down.
    Row("seen through one address", nodes=5, broken="all but the first", before=(acts.tables,), network=True, one_address=True, phases=(
        Phase(acts.nothing, seconds=30, report=Report(
            verdict="available: cannot connect to n[0-9], n[0-9], n[0-9] and n[0-9] from here$",
            broken="unreachable|unresponsive live", rest="reachable live",
            native="no", computed="0", probe="no")),)),

    Row("quorum lost, seen through one address", nodes=5, broken="the last three", before=(acts.tables,), network=True,
        one_address=True, phases=(
        Phase(acts.kill, gone="broken", notice="cluster", seconds=45, report=Report(
            verdict=NO_QUORUM,
            broken="unreachable|unresponsive suspect", rest="reachable|unreachable|unresponsive suspect",
            native="no", computed="some", probe="no")),)),

    Row("decommissioning", nodes=5, broken="one without the liveness lease", phases=(
        Phase(acts.decommission, seconds=25, report=Report(
            verdict="available|degraded: ^Available",
            broken="reachable decommissioning: replicas are moving", rest="reachable live",
            native="0|no", computed="0", probe="no")),)),
)

# What `make test-all` has time for: cells that run at the same time, and take about a minute.
SHORT = {
    ("seen through one address", "25.4"),
    ("a range whose only replica is dead", "26.1"),
    ("two of three dead", "25.4"),
    ("five split 2|3", "22.1"),
    ("two that cannot reach each other", "24.3"),
    ("one dead that held the liveness lease", "23.1"),
    ("draining", "22.2"),
}
