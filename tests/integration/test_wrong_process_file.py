"""chaosd's process file lists other flags than the nodes run with: chaosd finds none of them, and all of them are up."""

import time
import types

import picture
import wire
from cluster import Stand, parts


def test_nodes_that_answer_are_up_whatever_chaosd_reports(tmp_path):
    stand = Stand(tmp_path)
    others = [types.SimpleNamespace(name=node.name, argv=[*node.argv, "--max-offset=250ms"], pid_file=node.pid_file,
                                    log=node.log, address=node.address) for node in stand.cluster.nodes]
    parts.write_process_file(stand.chaosd.directory / "processes.yaml", others)
    with stand:
        picture.state_when(stand.exporter, lambda s: len(s["targets"]) == 3 and len(s["nodes"]) == 3, 30, "both are read")
        began = time.monotonic()
        while time.monotonic() < began + 15:
            s = wire.state(stand.exporter)
            assert s["verdict"]["state"] not in ("unavailable", "unreachable"), picture.summary(s)
            assert all(target["state"] in ("exited", "unknown") for target in s["targets"]), s["targets"]
            time.sleep(0.2)
        s = picture.state_when(stand.exporter, lambda s: s["verdict"]["state"] == "available", 30, "the cluster is available")
        assert s["cluster"]["nodes_up"] == 3, picture.summary(s)
        assert all(node["container_state"] == "unknown" for node in s["nodes"]), picture.summary(s)
