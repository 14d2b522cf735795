"""The command line against a chaosd with kinds, states and fields that it does not know."""

import json

import pytest

from cluster import ROOT
from faultline_cli import faultline
from json_server import JsonServer

ORDER = ("clock.skew", "n1", "--for", "5s")


def document(name):
    return json.loads((ROOT / "schema/fixtures" / name).read_text())


class NewerChaosd(JsonServer):
    def __init__(self):
        news = {"kind": "clock.skew", "state": "settled", "reason": "a\x1b[2Jb", "skew": {"ms": 5}}
        self.fault = document("chaos-fault.json") | news | {"active_at_ms": 1, "ended_at_ms": 2}
        self.plan = {
            "plan_hash": "abc",
            "targets": [{"target": "n1", "node_id": 1} | news],
            "risks": [{"kind": "clock_jump", "sentence": "clocks would jump"}],
            "guard": {"mode": "strict", "verdict": "needs_review", "reasons": []},
            "answer": "probably",
            "reviewers": 2,
        }
        self.paths = []
        super().__init__()

    def answer(self, path, query):
        self.paths.append(path.removeprefix("/api/chaos/v1/"))
        return 200, {
            "capabilities": {"guard": "strict", "faults": [{"kind": "clock.skew"}]},
            "targets": {"targets": [{"name": "n1", "node_id": 1, "runtime": "ssh"}]},
            "plans": self.plan,
            "faults": {"faults": [self.fault]},
            "heal": {"faults": [self.fault]},
            f"faults/{self.fault['id']}": self.fault,
        }[self.paths[-1]]

    def run(self, *arguments, code=0):
        url = f"http://{self.address}"
        return faultline(*arguments, code=code, FAULTLINE_CHAOSD=url, FAULTLINE_EXPORTER=url)


@pytest.fixture
def newer():
    chaosd = NewerChaosd()
    yield chaosd
    chaosd.server.shutdown()


def test_an_unknown_verdict_allows_nothing(newer):
    text = newer.run("plan", *ORDER, code=1)
    assert "clock.skew n1 (n1), which is settled" in text and "Cannot tell" in text
    assert json.loads(newer.run("plan", *ORDER, "--output", "json", code=1)) == newer.plan
    assert "clocks would jump" in newer.run("fault", *ORDER, code=3)
    assert "faults" not in newer.paths


@pytest.mark.parametrize("command", [("fault", *ORDER, "--yes", "--wait"), ("heal",)])
def test_an_unknown_fault_is_shown_as_text_and_passed_on_as_json(newer, command):
    assert "clock.skew of n1 (n1) is settled: a\\u001b[2Jb" in newer.run(*command)
    assert json.loads(newer.run(*command, "--output", "json")) == {"faults": [newer.fault]}
