"""On two nodes, no command waits for a replication that cannot happen."""

import pathlib
import subprocess

import wire
from cluster import BIN, OPERATOR, until
from local import parts
from watched import Watched

SCENARIO = """title: Kill one of two
method:
  - faults: [{kind: kill, select: {node_ids: [2], mode: all}, duration_s: 3}]
expect: {healed_within_s: 400}
"""


def test_each_wait_ends_and_says_what_is_missing(tmp_path: pathlib.Path) -> None:
    with Watched(tmp_path, nodes=2, profile="22.2") as stand:
        until(
            lambda: wire.state(stand.exporter)["verdict"]["lacks"] == "a third node",
            120,
            "the exporter knows what the cluster lacks",
        )
        env = {
            "HOME": str(tmp_path),
            "FAULTLINE_EXPORTER": stand.exporter.url,
            "FAULTLINE_CHAOSD": stand.chaosd.url,
            "FAULTLINE_TOKEN_FILE": str(parts.secret_file(tmp_path / "token", OPERATOR + "\n")),
        }

        def said(*words: str, code: int) -> str:
            command = [str(BIN / "faultline"), *words]
            done = subprocess.run(
                command, env=env, capture_output=True, text=True, timeout=300, check=False
            )
            assert done.returncode == code, done
            return done.stdout + done.stderr

        path = tmp_path / "scenario.yaml"
        path.write_text(SCENARIO + "steady-state: {can_lose_nodes: 1}\n")
        refusal = said("run", str(path), "--steady-timeout=1h", code=3)
        assert "can_lose_nodes needs 3 nodes, and the cluster has 2" in refusal
        path.write_text(SCENARIO)
        assert "Full replication needs a third node" in said(
            "run", str(path), "--yes", "--output=json", code=0
        )
        assert "Waiting longer does not help" in said("can-i", "stop", "n1", "--wait=1h", code=1)
