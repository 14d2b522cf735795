"""Finds and checks the files in the folder that tools/release makes for one architecture."""

import pathlib

from bundling.commands import Failed, run

SUMS = "SHA256SUMS"
NOTES = "RELEASE_NOTES.md"
IMAGES = [
    "faultline",
    "faultline-chaosd",
    "faultline-crdbsim",
    "faultline-exporter",
    "faultline-nethold",
    "faultline-page",
]


def write_sums(folder: pathlib.Path) -> None:
    names = sorted({file.name for file in folder.iterdir()} - {SUMS, NOTES})
    (folder / SUMS).write_text(run("sha256sum", "--", *names, folder=folder))


def only_file(folder: pathlib.Path, pattern: str, remedy: str) -> pathlib.Path:
    found = list(folder.glob(pattern))
    if len(found) != 1:
        raise Failed(f"{folder} must have one file {pattern}; {remedy}")
    return found[0]


def image_file(folder: pathlib.Path, name: str, version: str) -> pathlib.Path:
    remedy = "run `make release` where a Docker Engine answers"
    return only_file(folder, f"{name}-{version}-image*.tar.gz", remedy)


def check_complete(folder: pathlib.Path, version: str) -> None:
    for name in IMAGES:
        image_file(folder, name, version)
    only_file(
        folder, f"faultline-{version}-debian-13-*.tar", "run `tools/engine/debian_13 packages`"
    )
    only_file(folder, f"faultline-{version}-sources-*.tar", "run tools/bundle sources")
    run("sha256sum", "--check", "--quiet", SUMS, folder=folder)
