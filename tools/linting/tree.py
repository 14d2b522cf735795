"""Lists the repository's files and their languages, and remembers which checks have passed."""

import functools
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
from collections.abc import Iterable

ROOT = pathlib.Path(__file__).resolve().parents[2]
WORK = ROOT / "build/lint"
# All checkouts share this cache.
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")

LANGUAGES = {
    "c++": (".cpp", ".hpp"),
    "python": (".py",),
    "shell": (".sh", ".bash"),
    "script": (".js", ".mjs", ".cjs", ".ts", ".mts", ".svelte"),
    "style": (".css", ".html"),
}


def all_files() -> list[str]:
    """Returns the files that Git tracks, and the untracked files that it does not ignore."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
    return sorted({name for name in names if (ROOT / name).is_file()})


@functools.cache
def language(name: str) -> str | None:
    """Returns a file's language from its extension or its #! line. Fixtures have no language."""
    path = ROOT / name
    if "fixtures" in name.split("/"):
        return None
    for found, endings in LANGUAGES.items():
        if path.suffix in endings:
            return found
    with path.open("rb") as file:
        first_line = file.readline(200)
    if re.match(rb"#!.*\bpython", first_line):
        return "python"
    return "shell" if re.match(rb"#!.*\b(ba|da)?sh\b", first_line) else None


@functools.cache
def exempt() -> frozenset[str]:
    lines = (ROOT / "tools/linting/exempt.txt").read_text().splitlines()
    return frozenset(line for line in lines if not line.startswith("#"))


def program_identity(program: str) -> str:
    """Returns a string that changes when the program is replaced."""
    path = pathlib.Path(shutil.which(program) or program).resolve()
    return f"{path} {path.stat().st_mtime_ns}" if path.exists() else program


@functools.cache
def _digest(name: str) -> str:
    return hashlib.sha256((ROOT / name).read_bytes()).hexdigest()


class Receipt:
    """Records that a check passed with exactly these settings and files. Failures leave none."""

    def __init__(self, settings: Iterable[str], files: Iterable[str]) -> None:
        contents = sorted({f"{ROOT / name} {_digest(name)}" for name in files})
        key = "\0".join([*settings, *contents])
        in_any_checkout = re.sub(re.escape(str(ROOT)) + '(?=[/"\0])', ".", key)
        digest = hashlib.sha256(in_any_checkout.encode()).hexdigest()
        self._path = CACHE / "faultline/passed" / digest

    def exists(self) -> bool:
        return self._path.exists()

    def write(self) -> None:
        self._path.parent.mkdir(parents=True, exist_ok=True)
        self._path.touch()


def run(*command: str | pathlib.Path, folder: pathlib.Path = ROOT) -> str:
    """Runs a command. Returns its output if it failed, and "" if it succeeded."""
    try:
        done = subprocess.run(
            command,
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
        )
    except FileNotFoundError:
        return f"{command[0]} is not installed; run tools/install_deps build test\n"
    return "" if done.returncode == 0 else done.stdout or f"exit code {done.returncode}\n"
