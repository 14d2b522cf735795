"""Named pipes, as a shell's <(…) gives them to a program."""

import os
import pathlib
import threading


def pipe_with(path: pathlib.Path, text: str) -> pathlib.Path:
    """Returns a named pipe that can be read once."""
    os.mkfifo(path)
    threading.Thread(target=path.write_text, args=(text,), daemon=True).start()
    return path
