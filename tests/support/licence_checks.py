"""Checks an artefact's licences against dpkg's own files, without the code that collected them."""

import functools
import os
import pathlib
import re
import subprocess

# Maps each bundled component to a phrase that its licence must contain.
NOTICES = {
    "boost*": "Boost Software License",
    "cli11": "University of Cincinnati",
    "nlohmann-json3": "Niels Lohmann",
    "npm-svelte": "Svelte Contributors",
    "npm-uplot": "Leon Sorokin",
    "utfcpp": "Nemanja Trifunovic",
}
IN_THE_PAGE = [name for name in NOTICES if name.startswith("npm-")]
COMPILED_IN = [name for name in NOTICES if name not in IN_THE_PAGE]


def dpkg(*arguments):
    return subprocess.check_output(["dpkg-query", *arguments], text=True)


def unpacked(container, folder):
    """Exports the files of a container into `folder`, and returns their root."""
    root = folder / "unpacked"
    root.mkdir()
    script = 'set -o pipefail; docker export "$0" | tar -x --anchored --exclude=dev'
    subprocess.run(["bash", "-c", script, container], cwd=root, check=True)
    return root


@functools.cache
def installed_libraries():
    """Returns the licence and the shared library names of each installed library package."""
    found = []
    for files in pathlib.Path("/var/lib/dpkg/info").glob("*lib*.list"):
        licence = pathlib.Path("/usr/share/doc", files.stem.split(":")[0], "copyright")
        names = {os.path.basename(path) for path in files.read_text().split() if ".so" in path}
        if names and licence.exists():
            found.append((licence.read_bytes(), names))
    return found


def check_copyright_file(text, parts):
    assert "Apache License 2.0" in text
    assert [part for part in parts if NOTICES[part] not in text] == []


def check_licences(root, prefix, parts):
    """Checks that `root` has our licence and those of `parts` and of every copied library."""
    folder = root / prefix / "share/faultline/licences"
    assert "Apache License" in (folder / "LICENSE").read_text()
    for part in parts:
        [text] = [file.read_text(errors="replace") for file in folder.glob(f"{part}.txt")]
        assert text and NOTICES.get(part, "") in text, part
    texts = {path.read_bytes() for path in folder.glob("*.txt")}
    for text in texts:
        for common in re.findall(rb"/usr/share/common-licenses/([\w-]+(?:\.\d)?)", text):
            assert (folder / "common-licenses" / common.decode()).is_file()
    if (root / "var/lib/dpkg").exists():  # Its libraries are packages, with their own licences.
        assert (root / "usr/share/doc/libssl3/copyright").is_file()
        return
    libraries = {path.name for path in root.rglob("*.so*")}
    assert "libc.so.6" in libraries and "debian glibc=" in (folder / "SOURCES").read_text()
    covered = [names for licence, names in installed_libraries() if licence in texts]
    assert not libraries.difference(*covered), "they have no licence"
