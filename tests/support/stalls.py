"""Output that nobody reads, and a disk that hangs."""

import contextlib
import os
import pty
import select
import subprocess
import termios

import pytest


class StalledOutput:
    """A pipe that is full, or a terminal that was stopped as with Ctrl-S. `file` is the end to
    which a program writes."""

    def __init__(self, kind="pipe"):
        self.kind, self.text = kind, ""
        self.reader, self.file = pty.openpty() if kind == "terminal" else os.pipe()
        if kind == "non-blocking pipe":
            os.set_blocking(self.file, False)
        self.stall()

    def stall(self):
        if self.kind == "terminal":
            termios.tcflow(self.file, termios.TCOOFF)
            return
        # Opened anew, so that the program's end keeps its mode.
        filler = os.open(f"/proc/self/fd/{self.file}", os.O_WRONLY | os.O_NONBLOCK)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(filler, b"\n" * 4096)
        os.close(filler)

    def read(self):
        """Ends the stall, and returns all that was written so far."""
        if self.kind == "terminal":
            termios.tcflow(self.file, termios.TCOON)
        while select.select([self.reader], [], [], 0.05)[0]:
            self.text += os.read(self.reader, 1 << 16).decode()
        return self.text.lstrip("\n")

    @contextlib.contextmanager
    def run(self, argv, **options):
        """Runs a program with stdout and stderr here, unless `options` say otherwise."""
        streams = {"stdin": subprocess.DEVNULL, "stdout": self.file, "stderr": self.file}
        process = subprocess.Popen([str(word) for word in argv], **streams | options)
        try:
            yield process
        finally:
            process.kill()
            process.wait()
            os.close(self.file)
            os.close(self.reader)


class FreezableDisk:
    """A file system of its own, on which every write hangs while it is frozen."""

    def __init__(self, folder):
        self.image, self.path = folder / "disk.img", folder / "disk"

    def __enter__(self):
        self.path.mkdir()
        with open(self.image, "wb") as image:
            image.truncate(32 << 20)
        for command in (
            ["mkfs.ext4", "-q", self.image],
            ["mount", "-o", "loop", self.image, self.path],
        ):
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            if done.returncode != 0:
                pytest.skip(f"this kernel gives the test no loop device: {done.stderr.strip()}")
        return self

    def __exit__(self, *_):
        subprocess.run(["umount", "-l", self.path], check=True)

    @contextlib.contextmanager
    def frozen(self):
        assert os.path.ismount(self.path), "fsfreeze would freeze the machine's own disk"
        # The shell thaws the disk when its input ends, also if this process is killed.
        script = 'fsfreeze -f "$0" && echo frozen && { read -r _; fsfreeze -u "$0"; }'
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        argv = ["sh", "-c", script, self.path]
        with subprocess.Popen(argv, start_new_session=True, **pipes) as shell:
            assert shell.stdout.readline() == b"frozen\n"
            yield
