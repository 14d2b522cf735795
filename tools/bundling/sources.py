"""Finds and downloads the source code that the GPL, the LGPL and the MPL require of whoever
publishes the archive and the images."""

import json
import pathlib
import re
import shutil
import tarfile
import tempfile

from bundling import caddy, gcc, licences, release_files
from bundling.commands import Failed, architecture, pack, run, version

DPKG_STATUS = "var/lib/dpkg/status"
PREFACE = """\
This is the source of the other software in Faultline's archive and images. Unpack a Debian package
with `dpkg-source -x NAME.dsc`. The zip files are Go modules that are part of Caddy.

"""


def lists_in(tar: pathlib.Path) -> dict[str, str]:
    """Returns the text of each SOURCES file and dpkg status file in a tar file, by path."""
    lists = {}
    with tarfile.open(tar) as files:
        for member in files:
            is_list = member.name.endswith((f"{licences.FOLDER}/SOURCES", DPKG_STATUS))
            if is_list and (content := files.extractfile(member)):
                lists[member.name.removeprefix("./")] = content.read().decode()
    return lists


def lists_in_image(image: pathlib.Path) -> dict[str, str]:
    lists: dict[str, str] = {}
    with tempfile.TemporaryDirectory() as folder:
        run("tar", "-xf", image, "-C", folder)
        for layer in json.loads(pathlib.Path(folder, "manifest.json").read_text())[0]["Layers"]:
            lists |= lists_in(pathlib.Path(folder, layer))
    return lists


def of_dpkg_status(status: str) -> set[str]:
    """Returns the sources of the installed packages. An entry names its source package and that
    package's version only if they differ from its own."""
    found = set()
    for entry in status.strip().split("\n\n"):
        fields = dict(re.findall(r"^(\w+): (.*)", entry, re.M))
        if fields["Status"].endswith(" installed"):
            name, _, built_from = fields.get("Source", fields["Package"]).partition(" ")
            found.add(f"debian {name}={built_from.strip('()') or fields['Version']}")
    return found


def needed_by(artefact: pathlib.Path) -> set[str]:
    """Returns the sources that the archive or image itself lists, as in licences.Part.source."""
    lists = lists_in_image(artefact) if "-image" in artefact.name else lists_in(artefact)
    found = of_dpkg_status(lists.pop(DPKG_STATUS)) if DPKG_STATUS in lists else set()
    if not lists:
        raise Failed(f"{artefact} has no licences; make it with `make release`")
    return found.union(*(text.splitlines() for text in lists.values()))


def download_from_debian(packages: list[str], to: pathlib.Path) -> None:
    """Downloads source packages from this machine's mirrors. It keeps its own package lists, so it
    needs no root and changes nothing."""
    line = "deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)"
    mirrors = run("apt-get", "indextargets", "--format", line, "Origin: Debian").splitlines()
    with tempfile.TemporaryDirectory() as work:
        pathlib.Path(work, "lists/partial").mkdir(parents=True)
        pathlib.Path(work, "mirrors.list").write_text("\n".join(sorted(set(mirrors))) + "\n")
        settings = [
            f"-oDir::Etc::SourceList={work}/mirrors.list",
            "-oDir::Etc::SourceParts=-",
            f"-oDir::State::Lists={work}/lists",
            f"-oDir::Cache={work}",
            "-oAcquire::Retries=3",
        ]
        run("apt-get", *settings, "update", "--error-on=any")
        names = {package.partition("=")[0] for package in packages}
        shown = run("apt-cache", *settings, "showsrc", "--only-source", *names)
        known = re.findall(r"^Package: (\S+).*?^Version: (\S+)", shown, re.M | re.S)
        if gone := sorted(set(packages) - set(map("=".join, known))):
            raise Failed(
                f"Debian's mirrors do not have the source of {', '.join(gone)}; "
                "run `apt-get update && apt-get upgrade`, and then `make release` again"
            )
        run(
            "apt-get", *settings, "source", "--download-only", "--only-source", *packages, folder=to
        )


def download(sources: set[str], to: pathlib.Path) -> None:
    def named(origin: str) -> list[str]:
        return sorted(name for where, name in map(str.split, sources) if where == origin)

    download_from_debian(named("debian"), to)
    for release in named("gcc"):
        gcc.download_source(release, to)
    for module in caddy.download_modules(named("go")) if named("go") else []:
        name = f"{module['Path']}_{module['Version']}.zip".replace("/", "-")
        shutil.copyfile(module["Zip"], to / name)


def add_to(folder: pathlib.Path) -> None:
    """Adds faultline-VERSION-sources-ARCHITECTURE.tar to a FOLDER that `make release` made here.
    This downloads several hundred megabytes."""
    artefacts = [*folder.glob("*-image*.tar.gz"), *folder.glob("*-linux-*.tar.gz")]
    if not artefacts:
        raise Failed(f"{folder} has no archive and no image; run `make release`")
    needed = {source for artefact in artefacts for source in needed_by(artefact)}
    name = f"faultline-{version()}-sources-{architecture()}"
    with tempfile.TemporaryDirectory() as work:
        files = pathlib.Path(work, name)
        files.mkdir()
        download(needed, files)
        (files / "README").write_text(PREFACE + "\n".join(sorted(needed)) + "\n")
        pack(files.parent, [name], folder / f"{name}.tar", "cat")
    release_files.write_sums(folder)
    print(folder / f"{name}.tar")
