"""The manual's rolling restart in Kubernetes, under load and with followers that lag."""

import shlex

import gate
from namespace import PODS, ROOT

COMMAND = "kubectl delete pod {pod} --namespace {namespace}"


def test_each_pod_is_replaced_and_no_second_is_without_writes(space):
    assert COMMAND in (ROOT / "docs/MAINTENANCE.md").read_text()
    space.start_database(down_s=17)
    gate.install(space, "enforce")  # It reviews each deletion, and must not fail the command.
    before = space.pods()

    with space.write_load() as load:
        flags = ["--yes", "--canary=5s", gate.token(space), f"--exporter={space.exporter}"]
        done = space.faultline("rolling-restart", *flags, "--", *shlex.split(COMMAND))

    after = space.pods()
    assert all(after[pod]["metadata"]["uid"] != before[pod]["metadata"]["uid"] for pod in PODS)
    assert gate.reviews(space, "deletion", "allowed") >= len(PODS)
    assert load.seconds_without_write() == 0, done.stdout + done.stderr
