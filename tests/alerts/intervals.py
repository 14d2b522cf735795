"""Plays the same situations at each interval of scrapes and evaluation, and checks what fires.

Usage: intervals.py PROMTOOL. Each situation is a cluster of its own, and lasts for half an hour."""

import json
import pathlib
import random
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

RULES = pathlib.Path(__file__).resolve().parents[2] / "prometheus/rules/faultline.rules.yml"
SCRAPE_INTERVALS = (15, 60, 120)
# With 100, evaluations fall between the scrapes.
EVALUATION_INTERVALS = (15, 100, 120)
BEGINS_AT, ENDS_AT = 360, 1800

# A series of the exporter: its name, its labels, and its value at each second.
type Series = tuple[str, dict[str, str], Callable[[int], float]]


@dataclass
class Situation:
    name: str
    series: list[Series]
    alert: str = ""  # This one must fire.
    after: int = 0  # Seconds after BEGINS_AT, if scrapes and evaluations took no time.
    beside: str = ""  # This one may fire too.


def exporter(instance: str, cluster_id: str, is_out: Callable[[int], bool]) -> Iterator[Series]:
    labels = {"instance": instance}
    yield "faultline_cluster_info", labels | {"cluster_id": cluster_id}, lambda _: 1
    yield "faultline_verdict", labels | {"state": "unavailable"}, is_out
    yield "faultline_verdict", labels | {"state": "degraded"}, lambda at: not is_out(at)


def node(number: int, region: str, is_down: Callable[[int], bool]) -> Iterator[Series]:
    labels = {"instance": "a", "node_id": str(number)}
    yield "faultline_node_info", labels | {"locality_region": region}, lambda _: 1
    yield "faultline_node_liveness", labels | {"state": "suspect"}, is_down
    yield "faultline_node_liveness", labels | {"state": "live"}, lambda at: not is_down(at)
    yield "faultline_node_process", labels | {"state": "unreachable"}, is_down
    yield "faultline_node_process", labels | {"state": "reachable"}, lambda at: not is_down(at)


def lasting(seconds: int) -> Callable[[int], bool]:
    return lambda at: BEGINS_AT <= at < BEGINS_AT + seconds


def situations(scrape_interval: int) -> list[Situation]:
    never, from_then_on, one_sample = lasting(0), lasting(ENDS_AT), lasting(scrape_interval)
    own = {"instance": "a"}
    no_margin: Series = "faultline_verdict_can_lose_nodes", own, lambda _: 0

    def available(name: str, *down: Callable[[int], bool]) -> list[Series]:
        """A cluster with two nodes in each of two regions, which are down at these times."""
        nodes = (node(index + 1, ("ap", "eu")[index // 2], one) for index, one in enumerate(down))
        return [*exporter("a", name, never), no_margin, *(one for each in nodes for one in each)]

    def crash_loop(at: int) -> bool:
        """Down in half of all periods of 20 seconds."""
        return at >= BEGINS_AT and random.Random(at // 20).random() < 0.5

    # Its clock is an hour ahead, so only its repeated snapshot shows that it is stuck.
    stuck: Series = (
        "faultline_snapshot_timestamp_seconds",
        {"instance": "b"},
        lambda at: 3600 + min(at, 120),
    )
    one_bad_sample: list[Series] = [
        *exporter("a", "sample", one_sample),
        *node(1, "ap", one_sample),
        ("faultline_fault_overdue", own | {"target": "crdb-1"}, one_sample),
    ]
    one_cut: Series = "faultline_connectivity_cut_pairs", own, one_sample
    outage = "FaultlineClusterUnavailable"
    return [
        Situation("one bad sample", one_bad_sample),
        Situation("one sample of a partition", [*exporter("a", "cut", never), one_cut]),
        Situation("an outage of 30 s", [*exporter("a", "short", lasting(30))]),
        Situation("a zone's restart", available("restart", lasting(110), lasting(110), never)),
        Situation("an outage", [*exporter("a", "outage", from_then_on)], outage, 90),
        Situation(
            "an outage beside a healthy cluster",
            [*exporter("a", "prod", from_then_on), *exporter("b", "staging", never)],
            outage,
            90,
        ),
        Situation(
            "an outage beside a stuck exporter",
            [*exporter("a", "stuck", from_then_on), *exporter("b", "stuck", never), stuck],
            outage,
            90,
        ),
        Situation("a node", available("node", from_then_on, never), "FaultlineNodeDown", 300),
        Situation(
            "a region",
            available("region", from_then_on, from_then_on, never, never),
            "FaultlineRedundancyLost",
            180,
        ),
        # Rare scrapes can find the node down every time for a while. Alertmanager mutes that.
        Situation(
            "a crash loop",
            available("loop", crash_loop),
            "FaultlineNodeFlapping",
            1080,
            beside="FaultlineNodeDown",
        ),
    ]


def input_series(situation: Situation, interval: int) -> Iterator[dict[str, str]]:
    for name, labels, value_at in situation.series:
        pairs = labels | {"cluster": situation.name, "job": "faultline"}
        selector = ",".join(f'{key}="{value}"' for key, value in pairs.items())
        values = " ".join(str(int(value_at(at))) for at in range(0, ENDS_AT + 1, interval))
        yield {"series": f"{name}{{{selector}}}", "values": values}


def checks(situation: Situation, delay: int) -> Iterator[dict[str, Any]]:
    # The first two are about the set-up, which has a shared label and only some of the metrics.
    ignored = f"FaultlineClusterLabelShared|FaultlineMetricsMissing|{situation.beside}"
    fired = (
        f'group by (alertname) (last_over_time(ALERTS{{cluster="{situation.name}",'
        f'alertstate="firing",alertname!~"{ignored}"}}[1h]))'
    )
    expected = [{"labels": f'{{alertname="{situation.alert}"}}', "value": 1}]
    for at in (BEGINS_AT + situation.after + delay, ENDS_AT):
        yield {
            "expr": fired,
            "eval_time": f"{at}s",
            "exp_samples": expected if situation.alert else [],
        }


def case(scrape_interval: int, evaluation_interval: int) -> dict[str, Any]:
    played = situations(scrape_interval)
    # The longest delay that docs/reference/alert-rules.md allows.
    delay = scrape_interval + 2 * evaluation_interval
    return {
        "name": f"scrapes every {scrape_interval} s, evaluation every {evaluation_interval} s",
        "interval": f"{scrape_interval}s",
        "input_series": [one for each in played for one in input_series(each, scrape_interval)],
        "promql_expr_test": [one for each in played for one in checks(each, delay)],
    }


def main() -> int:
    with tempfile.TemporaryDirectory() as folder:
        files = []
        for interval in EVALUATION_INTERVALS:
            tests = {
                "rule_files": [str(RULES)],
                "evaluation_interval": f"{interval}s",
                "tests": [case(scrape_interval, interval) for scrape_interval in SCRAPE_INTERVALS],
            }
            files.append(pathlib.Path(folder, f"evaluation-every-{interval}s.yml"))
            files[-1].write_text(json.dumps(tests))
        return subprocess.run([sys.argv[1], "test", "rules", *files], check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
