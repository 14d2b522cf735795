"""Fills the archive and the images. The functions return the third-party parts that they added."""

import os
import pathlib
import re
import shutil

from bundling import caddy, gcc, licences
from bundling.commands import ROOT, Failed, run
from bundling.licences import Parts

# This machine's CA bundle is not used, because it also has the CAs that the machine's owner added.
PUBLIC_CAS = pathlib.Path("/usr/share/ca-certificates/mozilla")


def install(build: pathlib.Path, prefix: pathlib.Path, quick: bool) -> Parts:
    """Installs all of Faultline and Caddy, without their libraries."""
    os.environ.pop("DESTDIR", None)
    config = build / "CPackConfig.cmake"
    if not config.exists():
        raise Failed(f"{build} is not a build folder with all programs; run `make build`")
    # Installing by component leaves the file list that `make install` wrote unchanged.
    for component in re.findall(r'CPACK_COMPONENTS_ALL "(.*)"', config.read_text())[0].split(";"):
        run("cmake", "--install", build, "--prefix", prefix, "--strip", "--component", component)
    # faultline-nethold only runs in its image. The script beside it is for the Debian package.
    helper = prefix / "libexec/faultline/faultline-nethold"
    helper.resolve().replace(helper)
    shutil.rmtree(prefix / "lib/faultline-chaosd")
    server, parts = caddy.to_ship(quick)
    shutil.copy(server, helper.parent)
    shutil.copy(ROOT / "LICENSE", prefix)
    return parts | licences.of_headers() | licences.of_page()


def libraries_of(programs: list[pathlib.Path]) -> set[pathlib.Path]:
    """Returns the shared libraries that the programs need, including the dynamic loader."""
    listed = run("ldd", *programs)
    if missing := re.search(r"(\S+) => not found", listed):
        raise Failed(f"the library {missing[1]} is missing; run `tools/install_deps build run`")
    found = {pathlib.Path(path) for path in re.findall(r"\s(/\S+) \(0x", listed)}
    # nsswitch.conf may name libnss_compat, and the host's version may not match our C library.
    libc = next(path for path in found if path.name == "libc.so.6")
    return found | {libc.with_name("libnss_compat.so.2")}


def add_gcc(folder: pathlib.Path) -> Parts:
    for name in gcc.LIBRARIES:
        gcc.copy_library(name, folder)
    return licences.of_gcc()


def add_libraries(root: pathlib.Path, programs: list[pathlib.Path], flat: bool = False) -> Parts:
    """Copies the programs' libraries to their usual paths in `root`, where no starter is needed,
    or with `flat` into `root` itself."""
    needed = libraries_of(programs)
    debians = {library for library in needed if library.name not in gcc.LIBRARIES}
    for library in debians:
        copy = root / (library.name if flat else library.relative_to("/"))
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(library, copy)
    parts = licences.of_installed(debians)
    return parts if needed == debians else parts | add_gcc(root if flat else root / "usr/lib")


def add_cas(root: pathlib.Path) -> Parts:
    files = sorted(PUBLIC_CAS.iterdir())
    (root / "etc/ssl/certs").mkdir(parents=True)
    certificates = "".join(file.read_text().rstrip() + "\n" for file in files)
    (root / "etc/ssl/certs/ca-certificates.crt").write_text(certificates)
    return licences.of_installed({files[0]})


def finish(root: pathlib.Path, writable: list[str]) -> None:
    """Lets any user run an image without a distribution, and write to these folders."""
    for folder in ("etc", *writable):
        (root / folder).mkdir(parents=True, exist_ok=True)
    (root / "etc/nsswitch.conf").write_text("hosts: files dns\n")
    run("chmod", "-R", "u=rwX,go=rX,g-s", root)
    for folder in writable:
        (root / folder).chmod(0o1777)
