"""`can-i` beside cut links that nobody has reported to it, directly and behind one address."""

import contextlib
import json
import re

import pytest

import wire
from cluster import HOST, OPERATOR, Cluster, chaosd, free_ports, is_simulated, until
from faultline_cli import faultline

pytestmark = pytest.mark.skipif(not is_simulated(), reason="only the simulator has these faults")


@pytest.mark.parametrize(
    "nodes, cuts, is_hidden", [(5, [(1, 2), (4, 5)], False), (3, [(1, 2)], True)]
)
def test_the_yes_ends_with_the_links_and_returns_with_them(tmp_path, nodes, cuts, is_hidden):
    cluster = Cluster(tmp_path, nodes, profile="24.3")
    for node in cluster.nodes if is_hidden else []:
        for kind, port in zip(("sql", "http"), free_ports(2), strict=True):
            node.more_flags += (f"--advertise-{kind}-addr={HOST}:{port}",)
    daemon = chaosd(tmp_path, cluster.nodes)
    api, third = wire.Chaos(daemon.url, OPERATOR), cluster.node(3).address
    question = ["can-i", "stop", third, f"--cockroach.sql={third}"]

    def ask():
        said = faultline(*question, "--output=json", code=None)
        answer = json.loads(said) if said.startswith("{") else {}
        states = {one["name"]: one["state"] for one in answer.get("conditions", [])}
        return answer.get("answer"), states.get("voters_connected")

    with contextlib.ExitStack() as stack:
        stack.callback(cluster.close)
        stack.callback(daemon.kill)
        cluster.start()
        daemon.start(ready="/-/ready")
        until(lambda: ask() == ("yes", "holds"), 180, "a calm cluster gets its yes")
        for one, other in cuts:
            cut = {"target": f"crdb-{one}", "peers": [f"crdb-{other}"], "duration_s": 300}
            assert api.post_accepting({"kind": "net.partition", **cut}).status == 202
        until(lambda: ask() == ("unknown", "fails"), 180, "the cuts prevent a yes")
        line = re.compile(
            r"cannot connect.*\nAsk again when the nodes reach each other(?s:.*)"
            r"\nfails +\d.* voters_connected: the remaining nodes reach each other\n"
        )
        until(lambda: line.search(faultline(*question, "--explain", code=None)), 60, "it says why")
        api.post("heal", {})
        until(lambda: ask() == ("yes", "holds"), 180, "the yes is back")
