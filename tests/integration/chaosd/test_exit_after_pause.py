"""A local process that exits when chaosd wakes it is started once, and no other process is."""

import os
import pathlib
import signal
import sys
import time
from collections.abc import Iterator
from typing import Any

import pytest

import wire
from cluster import OPERATOR, Sleeper, await_fault, chaosd, until

# It notes each run. While the file `fragile` exists, it exits on waking after as many seconds as
# that says, as CockroachDB may after a long pause.
NODE = """
import os, pathlib, signal, sys, time
folder = pathlib.Path(sys.argv[1])
def wake(*_):
    if (folder / "fragile").exists():
        time.sleep(float((folder / "fragile").read_text()))
        os._exit(7)
signal.signal(signal.SIGCONT, wake)
with (folder / "runs").open("a") as runs:
    runs.write("run\\n")
while True:
    time.sleep(0.02)
"""


class Scene:
    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.node: Any = Sleeper(folder, 1)  # type: ignore[no-untyped-call]
        (folder / "node.py").write_text(NODE)
        (folder / "runs").touch()
        self.node.argv = [sys.executable, str(folder / "node.py"), str(folder)]
        self.daemon: Any = chaosd(folder, [self.node])  # type: ignore[no-untyped-call]
        self.api: Any = wire.Chaos(self.daemon.url, OPERATOR)  # type: ignore[no-untyped-call]
        self.fault = ""

    def runs(self) -> int:
        return len((self.folder / "runs").read_text().split())

    def wait(self, true: Any, sentence: str) -> None:
        until(true, 30, sentence)  # type: ignore[no-untyped-call]

    def reaches(self, state: str) -> Any:
        return await_fault(self.api.fault, self.fault, state, 40)  # type: ignore[no-untyped-call]

    def pause(self, exits_after: float | None = None) -> None:
        """Pauses the node for 10 s, after which chaosd watches it for the longest time."""
        if exits_after is not None:
            (self.folder / "fragile").write_text(str(exits_after))
        order = {"kind": "pause", "target": self.node.name, "duration_s": 10}
        self.fault = self.api.post("faults", order).json["id"]
        self.reaches("active")


@pytest.fixture
def scene(tmp_path: pathlib.Path) -> Iterator[Scene]:
    scene = Scene(tmp_path)
    try:
        scene.node.start()
        scene.wait(scene.runs, "the node has its handler")
        scene.daemon.start(ready="/-/ready")
        yield scene
    finally:
        scene.daemon.kill()
        scene.node.close()


@pytest.mark.parametrize("exits_after", [0, 1])
def test_a_process_that_exits_on_waking_is_started_again(scene: Scene, exits_after: int) -> None:
    scene.pause(exits_after)
    assert "exited when it woke, and was started again" in scene.reaches("reverted")["reason"]
    scene.wait(lambda: scene.runs() == 2, "it runs a second time")
    assert scene.node.state() == "running"


def test_one_that_ends_later_while_chaosd_is_away_is_reported_and_stays_down(scene: Scene) -> None:
    scene.pause()
    scene.wait(lambda: scene.node.state() == "running", "it is woken")
    scene.daemon.kill()
    time.sleep(5)  # No pause is watched for longer.
    os.kill(scene.node.pid, signal.SIGKILL)
    scene.wait(lambda: scene.node.state() == "exited", "it has ended")
    scene.daemon.start(ready="/-/ready")
    assert "sleeper-1 is exited" in scene.reaches("revert_failed")["reason"]
    assert (scene.node.state(), scene.runs()) == ("exited", 1)


@pytest.mark.parametrize("sent", [signal.SIGTERM, signal.SIGKILL])
def test_one_that_someone_stops_during_the_pause_stays_down(scene: Scene, sent: int) -> None:
    """SIGTERM waits until the process wakes, so that it ends just then."""
    scene.pause()
    os.kill(scene.node.pid, sent)
    scene.reaches("reverted")
    scene.wait(lambda: scene.node.state() == "exited", "it has ended")
    assert scene.runs() == 1
