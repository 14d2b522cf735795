"""can-i against an exporter that sends the documents of schema/fixtures."""

import json
import pathlib

import pytest

from faultline_cli import faultline
from json_server import JsonServer

FIXTURES = pathlib.Path(__file__).resolve().parents[3] / "schema/fixtures"


class Exporter(JsonServer):
    def answer(self, path, query):
        if path == "/api/v1/impact":
            impact = json.loads((FIXTURES / "impact.json").read_text())
            return 200, {**impact, "answer": "yes", "asked": query["nodes"]}
        state = json.loads((FIXTURES / "snapshot.json").read_text())
        state["nodes"][0]["container_id"] = "0123456789abcdef" * 4
        state["nodes"][1]["container_id"] = "pod:prod/crdb-2"
        return 200, state


@pytest.fixture(scope="module")
def exporter():
    served = Exporter()
    yield f"--exporter=http://{served.address}"
    served.server.shutdown()


@pytest.mark.parametrize(
    ("name", "node"), [("pod/crdb-2", "2"), ("prod/crdb-2", "2"), ("0123456789ab", "1")]
)
def test_a_pod_or_a_container_id_gets_the_answer_with_its_unknown_fields(exporter, name, node):
    answer = json.loads(faultline("can-i", "stop", name, exporter, "--output=json"))
    assert (answer["answer"], answer["impact"]["asked"]) == ("yes", [node])
