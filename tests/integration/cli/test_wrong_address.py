"""No command takes another program's JSON, or a proxy's refusal, for the answer of a daemon."""

import json

import pytest

from faultline_cli import faultline
from json_server import JsonServer
from server import ROOT

COMMANDS = [
    "heal",
    "heal f-1",
    "plan kill n1 --for=5s",
    "fault kill n1 --for=5s --yes",
    "status",
    "survival",
    "restart-plan",
    "can-i stop n1",
    "release r-1",
]


class Stranger(JsonServer):
    reply = 200, {}

    def answer(self, _path, _query):
        return self.reply

    def run(self, command, code=3):
        url = f"http://{self.address}"
        return faultline(*command.split(), f"--exporter={url}", f"--chaosd={url}", code=code)


@pytest.fixture(scope="module")
def stranger():
    served = Stranger()
    yield served
    served.server.shutdown()


@pytest.mark.parametrize("document", [{}, {"ok": True, "faults": None, "nodes": [], "id": 1}])
def test_any_json_object_is_not_an_answer(stranger, document):
    stranger.reply = 200, document
    for command in COMMANDS:
        assert f"the server at http://{stranger.address} is not " in stranger.run(command), command
    said = stranger.run("doctor", code=1)
    assert "is not the exporter" in said and "is not chaosd" in said


@pytest.mark.parametrize(("status", "advice"), [(401, "--exporter-token-file"), (403, "a proxy")])
def test_a_bare_refusal_says_what_to_do_and_is_not_waited_out(stranger, status, advice):
    stranger.reply = status, "no"
    assert advice in stranger.run("release r-1")
    assert advice in stranger.run("can-i stop n1 --reserve=1m --wait=10m")


@pytest.mark.parametrize("status", [500, 404])
def test_doctor_says_if_the_gate_cannot_be_asked(status):
    state = json.loads((ROOT / "schema/fixtures/snapshot.json").read_text()) | {"nodes": []}
    problem = status, {"type": "about:blank", "title": "No", "status": status, "detail": "no"}
    exporter = Stranger()
    exporter.answer = lambda path, _: (200, state) if path == "/api/v1/state" else problem
    said = exporter.run("doctor", code=None)
    exporter.server.shutdown()
    assert "cannot tell whether the gate protects" in said, said
