"""Every command takes every name of a node. Two nodes share 127.0.0.1; the third has 127.0.0.3."""

import json
import shutil

import pytest

import wire
from cluster import OPERATOR, Cluster, chaosd, exporter, until
from faultline_cli import faultline
from local.parts import secret_file

OWN_HOST = "127.0.0.3"


class Named:
    def __init__(self, folder):
        self.folder = folder
        self.cluster = Cluster(folder)
        self.third = self.cluster.node(3)
        self.third.host = OWN_HOST
        for node in self.cluster.nodes:
            node.join = [one.address for one in self.cluster.nodes]
        self.token = secret_file(folder / "token", OPERATOR)
        self.chaosd = chaosd(folder, self.cluster.nodes)
        access = {"address": self.chaosd.address, "token_file": self.token}
        self.exporter = exporter(folder, self.cluster.nodes, chaosd=access)
        self.chaosd.argv.append(f"--exporter.address={self.exporter.address}")
        self.api = wire.Chaos(self.chaosd.url, OPERATOR)

    def run(self, *arguments, code=None):
        flags = [f"--exporter={self.exporter.url}", f"--chaosd={self.chaosd.url}"]
        return faultline(*arguments, *flags, f"--token-file={self.token}", code=code)

    def asked_about(self, name):
        """The node ids in the answer of can-i."""
        said = self.run("can-i", "stop", name, "--output=json")
        assert said.startswith("{"), said
        return json.loads(said)["impact"]["nodes"]

    def third_id(self):
        return self.api.target("crdb-3")["node_id"]


@pytest.fixture(scope="module")
def named(tmp_path_factory):
    one = Named(tmp_path_factory.mktemp("names"))

    def known():
        nodes = wire.state(one.exporter)["nodes"]
        return (
            one.third_id()
            and [bool(n["container"]["name"] and n["http_address"]) for n in nodes] == [True] * 3
        )

    try:
        one.cluster.start()
        one.chaosd.start(ready="/-/ready")
        one.exporter.start(ready="/-/ready", seconds=30)
        until(known, 30, "exporter and chaosd know every node")
        until(
            lambda: one.api.post("plans", plan_of(one.third.address)).status != 503,
            30,
            "chaosd plans",
        )
        yield one
    finally:
        one.chaosd.kill()
        one.exporter.stop()
        one.cluster.close()


def plan_of(name):
    return {"kind": "pause", "target": name, "duration_s": 5}


def names_of_third(named):
    return [
        f"n{named.third_id()}",
        "crdb-3",
        OWN_HOST,
        named.third.address,
        named.third.http_address,
    ]


def test_can_i_and_the_forecast_take_every_name(named):
    for name in names_of_third(named):
        assert named.asked_about(name) == [named.third_id()], name
        answer = wire.call(f"{named.exporter.url}/api/v1/impact?nodes={name}")
        assert answer.json.get("nodes") == [named.third_id()], answer


def test_plan_and_chaosd_take_every_name(named):
    first = f"LOCALHOST:{named.cluster.node(1).sql_port}"
    until(
        lambda: named.api.post("plans", plan_of(named.third.http_address)).status == 200,
        30,
        "chaosd has every address",
    )
    for name, target in [(name, "crdb-3") for name in names_of_third(named)] + [(first, "crdb-1")]:
        plan = json.loads(named.run("plan", "pause", name, "--for=5s", "--output=json"))
        assert [one["target"] for one in plan["targets"]] == [target], name
        select = {"kind": "pause", "select": {"names": [name], "mode": "all"}, "duration_s": 5}
        assert named.api.post("plans", select).json["targets"][0]["target"] == target, name


def test_a_host_of_two_nodes_is_refused_with_both(named):
    scenario = named.folder / "shared.yaml"
    scenario.write_text(
        "title: t\nmethod:\n  - faults: [{kind: pause, target: localhost, duration_s: 5}]\n"
    )
    for command in (
        ["can-i", "stop", "127.0.0.1"],
        ["fault", "pause", "localhost", "--for=5s"],
        ["plan", "net.partition", "crdb-3", "--set=peers=localhost", "--for=5s"],
        ["run", scenario],
    ):
        said = named.run(*command, code=2)
        assert "may be" in said and "crdb-1" in said and "crdb-2" in said and "crdb-3" not in said
    assert named.api.faults() == []


def test_a_locality_that_no_node_has_is_an_error_beside_a_name(named):
    assert "zone=x" in named.run("can-i", "stop", "n1", "--locality=zone=x", code=2)


def test_a_url_in_the_place_of_a_name_is_not_repeated(named):
    url = "postgresql://mon:hunter2,more@db:26257/defaultdb"
    for command in (["can-i", "stop", url], ["plan", "kill", url, "--for=5s"]):
        assert "hunter2" not in named.run(*command, code=2)


def test_an_address_means_the_node_that_has_replaced_another(named):
    old = named.third_id()
    named.cluster.kill(3)
    shutil.rmtree(named.third.store)
    named.cluster.restart(3)
    until(lambda: named.third_id() == 4, 60, "a fourth node has joined at the third one's address")
    until(
        lambda: wire.node(wire.state(named.exporter), old)["up"] is False, 60, "the old one is down"
    )
    for name in (named.third.address, OWN_HOST, "crdb-3"):
        assert named.asked_about(name) == [4], name
    plan = json.loads(named.run("plan", "pause", named.third.address, "--for=5s", "--output=json"))
    assert plan["targets"][0]["node_id"] == 4
