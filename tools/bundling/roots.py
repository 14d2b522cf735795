"""Collects the files of the images in compose/images."""

import pathlib
import shutil

from bundling import caddy, contents, licences
from bundling.commands import run
from bundling.licences import Parts


def add_commands(root: pathlib.Path, *names: str) -> Parts:
    """Copies the named commands, the libraries of all programs in bin, and the CAs into `root`."""
    commands = {pathlib.Path("/bin", name) for name in names}
    for command in commands:
        shutil.copy(command, root / "bin")
    libraries = contents.add_libraries(root, list(root.glob("bin/*")))
    return licences.of_installed(commands) | libraries | contents.add_cas(root)


def add_ours(program: pathlib.Path, folder: pathlib.Path) -> Parts:
    folder.mkdir(parents=True)
    run("strip", "-o", folder / program.name, program)
    return dict(licences.of_headers())


def fill(root: pathlib.Path, build: pathlib.Path, quick: bool) -> None:
    """Writes the files and licences of the image that `root` is named after."""
    match root.name:
        case "nethold":
            parts = add_ours(build / "bin/faultline-nethold", root)
            parts |= contents.add_libraries(root, [root / "faultline-nethold"])
            contents.finish(root, [])
        case "exporter":
            parts = add_ours(build / "bin/faultline-exporter", root / "bin")
            parts |= add_commands(root, "bash", "sleep")  # For the health check and preStop hook.
            contents.finish(root, ["tmp", "var/lib/faultline"])
        case "caddy":
            program, parts = caddy.to_ship(quick)
            (root / "bin").mkdir(parents=True)
            shutil.copy(program, root / "bin")
            parts |= add_commands(root, "sh", "cat")  # Compose reads the token with them.
            parts |= licences.of_page()
            contents.finish(root, ["tmp", "config", "data"])
        case _:  # chaosd and crdbsim build on Debian, whose packages bring their own licences.
            parts = licences.of_headers() | contents.add_cas(root)
            parts |= contents.add_gcc(root / "usr/local/lib")
    licences.write(root / "usr" / licences.FOLDER, parts)


def make(build: pathlib.Path, to: pathlib.Path, images: list[str], quick: bool) -> None:
    """Writes the files that a Dockerfile of compose/images copies to TO/IMAGE, with licences."""
    for image in images:
        fill(to / image, build, quick)
