"""Gives tools/test the running Docker Engine or, as root, starts a private one (tools/dockerd)."""

import os
import pathlib
import subprocess
import threading

ROOT = pathlib.Path(__file__).resolve().parents[2]
FOLDER = ROOT / "build/docker"


class Engine:
    def __init__(self) -> None:
        self.host: str | None = None
        self._why_not: str | None = None
        self._starting = threading.Lock()

    def missing(self) -> str | None:
        """Returns why no Engine is available, or None. The first call starts one if necessary."""
        with self._starting:
            if not (self.host or self._why_not):
                self._start()
        return self._why_not

    def _start(self) -> None:
        if os.geteuid() == 0:
            subprocess.run([ROOT / "tools/install_deps", "docker"], stdout=subprocess.DEVNULL)
        done = subprocess.run(
            [ROOT / "tools/dockerd", "start", FOLDER], capture_output=True, text=True
        )
        if done.returncode == 0:
            self.host = done.stdout.strip().splitlines()[-1]
        else:
            reason = (done.stderr.strip().splitlines() or ["no reason given"])[-1]
            self._why_not = f"no Docker Engine: {reason}"

    def stop(self) -> None:
        """Stops the private Engine. An Engine that was already running is not touched."""
        if (self.host or self._why_not) and FOLDER.exists():
            subprocess.run([ROOT / "tools/dockerd", "stop", FOLDER])
