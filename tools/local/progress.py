"""Shows what a long task is doing: one line that updates on a terminal, elsewhere a plain line every few seconds."""

import os
import shutil
import sys
import threading
import time


def minutes(seconds):
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


class Progress:
    """Shows the activities that run now. Any thread may call it."""

    def __init__(self, every_s=8, output=None):
        """`every_s`: between two lines where the output is no terminal."""
        self.every_s = every_s
        self.output = output or sys.stdout
        self.terminal = self.output.isatty() and os.environ.get("TERM") != "dumb"
        self.began = time.monotonic()
        self.spoke = self.began - every_s + 1  # The first line comes after a second: what ran before may have been silent.
        self.running = {}  # name -> function that returns the text
        self.lock = threading.Lock()
        self.ended = threading.Event()
        self.ticker = threading.Thread(target=self._tick, daemon=True)

    def __enter__(self):
        self.ticker.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.ticker.join()
        self._clear()

    def show(self, name, text):
        """`text` replaces what `name` showed before; a function is called whenever the line is drawn."""
        with self.lock:
            self.running[name] = text if callable(text) else lambda: text

    def end(self, name):
        with self.lock:
            self.running.pop(name, None)

    def line(self, text):
        """Prints a line that stays."""
        with self.lock:
            self._clear()
            print(text, file=self.output, flush=True)
            self.spoke = time.monotonic()

    def _clear(self):
        if self.terminal:
            self.output.write("\r\033[K")
            self.output.flush()

    def _tick(self):
        while not self.ended.wait(0.5 if self.terminal else 0.1):
            with self.lock:
                if self.running and (self.terminal or time.monotonic() - self.spoke >= self.every_s):
                    self._draw()

    def _draw(self):
        now = time.monotonic()
        text = f"  {minutes(now - self.began)}  " + "; ".join(describe() for describe in self.running.values())
        if self.terminal:
            width = shutil.get_terminal_size().columns - 1
            self.output.write("\r\033[K" + (text if len(text) <= width else text[:width - 1] + "…"))
        else:
            self.output.write(text + "\n")
        self.output.flush()
        self.spoke = now
