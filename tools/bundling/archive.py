"""Makes the archive, which runs on any x86-64 Linux.

It has what `cmake --install BUILD` installs, Caddy, their libraries with the loader, and the
licences. Each program is in lib/faultline, and packaging/starter.cpp is in its place."""

import os
import pathlib
import shutil
import tempfile

from bundling import licences
from bundling.commands import ROOT, Failed, pack, run, version
from bundling.contents import add_libraries, install

STARTER_FLAGS = (
    "-std=c++23 -Os -s -static-pie -fPIE -nostdlib -fno-builtin -fno-exceptions "
    "-fno-stack-protector -Wl,-z,noexecstack,-z,relro,-z,now"
)


def bundle(prefix: pathlib.Path, work: pathlib.Path) -> licences.Parts:
    """Makes the installation independent of the machine. Returns the libraries that it copied."""
    started = [*(prefix / "bin").iterdir(), prefix / "libexec/faultline/caddy"]
    folder = prefix / "lib/faultline"
    programs = [*started, prefix / "libexec/faultline/faultline-nethold"]
    libraries = add_libraries(folder, programs, flat=True)
    run("c++", *STARTER_FLAGS.split(), ROOT / "packaging/starter.cpp", "-o", work / "starter")
    for program in started:
        program.rename(folder / program.name)
        shutil.copy(work / "starter", program)
    return libraries


def make(build: pathlib.Path, to: pathlib.Path, quick: bool) -> None:
    """Makes TO/faultline-VERSION-linux-amd64.tar.gz, and prints its path."""
    if os.uname().machine != "x86_64":
        raise Failed("the archive is for x86-64, and can only be made there")
    name = f"faultline-{version()}-linux-amd64"
    with tempfile.TemporaryDirectory() as folder:
        work = pathlib.Path(folder)
        parts = install(build, work / name, quick)
        parts |= bundle(work / name, work)
        licences.write(work / name / licences.FOLDER, parts)
        run("chmod", "-R", "u=rwX,go=rX,g-s", work / name)
        to.mkdir(parents=True, exist_ok=True)
        pack(work, [name], to / f"{name}.tar.gz", "gzip -1n" if quick else "gzip -9n")
    print(to / f"{name}.tar.gz")
