"""Provides the compiler's runtime libraries, because Debian's are too old for the programs."""

import pathlib
import shutil
import urllib.request

from bundling.commands import run

LIBRARIES = ("libstdc++.so.6", "libgcc_s.so.1", "libatomic.so.1")
# Debian's file has the terms of GCC's libraries, with the text of their exception to the GPL.
TERMS = pathlib.Path("/usr/share/doc/libstdc++6/copyright")


def version() -> str:
    return run("g++", "-dumpfullversion").strip()


def copy_library(name: str, folder: pathlib.Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    run("strip", "-o", folder / name, run("g++", f"-print-file-name={name}").strip())


def download_source(release: str, to: pathlib.Path) -> None:
    name = f"gcc-{release}.tar.xz"
    url = f"https://ftp.gnu.org/gnu/gcc/gcc-{release}/{name}"
    with urllib.request.urlopen(url, timeout=60) as source, (to / name).open("wb") as file:
        shutil.copyfileobj(source, file)
