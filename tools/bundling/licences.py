"""Collects the licences of the third-party parts of an artefact, each from the part's origin."""

import functools
import pathlib
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from typing import NamedTuple

from bundling import gcc
from bundling.commands import ROOT, Failed, run

# Libraries with code in their headers, which is compiled into our programs.
HEADERS = [
    "CLI/CLI.hpp",
    "boost/version.hpp",
    "fmt/core.h",
    "nlohmann/json.hpp",
    "pistache/http.h",
    "pqxx/pqxx",
    "prometheus/metric_family.h",
    "spdlog/spdlog.h",
    "utf8cpp/utf8.h",
]
FOLDER = "share/faultline/licences"
PREFACE = """\
Faultline is under the Apache License 2.0 (LICENSE). It comes with the software below. NAME.txt has
the copyright and licence of each. Where one names /usr/share/common-licenses, that text is in
common-licenses here. You may replace a shared library with another build.

The source of the parts that are listed in SOURCES is published with each release, in the file
faultline-VERSION-sources-ARCHITECTURE.tar.

"""
COPYRIGHT = b"""\
Faultline
Copyright 2026 The Faultline authors

Faultline is under the Apache License 2.0. On Debian systems, the text of this licence is in
/usr/share/common-licenses/Apache-2.0. Faultline includes code of the software below.
"""


class Part(NamedTuple):
    """Describes a piece of third-party software in an artefact."""

    version: str
    licence: bytes
    # "debian NAME=VERSION", "go MODULE@VERSION" or "gcc VERSION" if a release includes its source.
    source: str = ""


Parts = dict[str, Part]


def packages_with(files: set[pathlib.Path]) -> set[str]:
    # Where /lib is a link to /usr/lib, dpkg knows a file by one of two names.
    names = {str(file.resolve()).removeprefix("/usr") for file in files}
    asked = ["dpkg-query", "-S", *names, *(f"/usr{name}" for name in names)]
    said = subprocess.run(asked, capture_output=True, text=True).stdout
    found = re.findall(r"^([\w.+:-]+): (?:/usr)?(/.*)", said, re.M)
    if unknown := names - {name for _, name in found}:
        raise Failed(f"{min(unknown)} is from no Debian package, so its licence is unknown")
    return {package for package, _ in found}


def of_installed(files: set[pathlib.Path]) -> Parts:
    """Returns a Part for each Debian source package that these installed files come from."""
    fields = "${source:Package} ${source:Version} ${Package}\n"
    listed = run("dpkg-query", "-Wf", fields, *packages_with(files))
    found = {}
    for source, version, package in map(str.split, sorted(listed.splitlines())):
        licence = pathlib.Path("/usr/share/doc", package, "copyright").read_bytes()
        found[source] = Part(version, licence, f"debian {source}={version}")
    return found


def of_gcc() -> Parts:
    return {"gcc": Part(gcc.version(), gcc.TERMS.read_bytes(), f"gcc {gcc.version()}")}


@functools.cache
def of_headers() -> Parts:
    """Returns the libraries in HEADERS. Their licences require a notice, but not the source."""
    parts = of_installed({pathlib.Path("/usr/include", header) for header in HEADERS})
    return {name: part._replace(source="") for name, part in parts.items()}


def of_page() -> Parts:
    """Returns the npm packages in the web page. dashboard/scripts/licences.mjs writes a file for
    each, which begins with its name and version."""
    files = list(ROOT.glob("dashboard/dist/licences/*.txt"))
    if not files:
        raise Failed("dashboard/dist has no licences; run `tools/build page`")
    return {file.stem: Part(file.read_text().split()[1], file.read_bytes()) for file in files}


def write(to: pathlib.Path, parts: Parts) -> None:
    shutil.copytree("/usr/share/common-licenses", to / "common-licenses")
    shutil.copyfile(ROOT / "LICENSE", to / "LICENSE")
    for name, part in parts.items():
        (to / f"{name}.txt").write_bytes(part.licence)
    listed = "".join(f"{name} {part.version}\n" for name, part in sorted(parts.items()))
    (to / "README").write_text(PREFACE + listed)
    sources = sorted(f"{part.source}\n" for part in parts.values() if part.source)
    (to / "SOURCES").write_text("".join(sources))


OF: dict[str, Callable[[], Parts]] = {"programs": of_headers, "page": of_page, "gcc": of_gcc}


def print_copyright(of: list[str]) -> None:
    """Prints the copyright file of an installation or a Debian package that has these parts."""
    parts = {name: part for what in of for name, part in OF[what]().items()}
    sys.stdout.buffer.write(COPYRIGHT)
    for name, part in sorted(parts.items()):
        sys.stdout.buffer.write(f"\n==== {name} {part.version} ====\n\n".encode() + part.licence)
