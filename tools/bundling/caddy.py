"""Provides the Caddy for the archive and the images, and the licences of its Go modules."""

import json
import pathlib
import re
import shutil

from bundling.commands import ROOT, Failed, run
from bundling.licences import Part, Parts, of_installed

# This is the newest Caddy of the series that tests/caddy tests. Go is only used to fetch modules.
CONDA_PACKAGES = ["caddy=2.11", "go"]
CONDA = ROOT / "build/caddy"
DEBIANS = pathlib.Path("/usr/bin/caddy")
LICENCE_FILE = re.compile(r"((un)?licen[cs]e|copying|notice|patents)(?!.*\.go$)", re.I)
ASKS_FOR_SOURCE = re.compile(rb"(Mozilla|General|Eclipse)\s+Public\s+License", re.I)


def to_ship(quick: bool) -> tuple[pathlib.Path, Parts]:
    """Returns the Caddy program to ship, and its licences. With `quick`, nothing is downloaded: the
    result is Debian's Caddy, without the licences of its modules."""
    if not quick:
        return from_conda("caddy"), current_modules()
    if not DEBIANS.exists():
        raise Failed(f"{DEBIANS} is missing; run `tools/install_deps run`")
    return DEBIANS, of_installed({DEBIANS})


def from_conda(program: str) -> pathlib.Path:
    if not (CONDA / "installed").exists():
        shutil.rmtree(CONDA, ignore_errors=True)
        flags = ["--quiet", "--yes", "--override-channels", "--channel=conda-forge", "--no-deps"]
        run("micromamba", "create", "--prefix", CONDA, *flags, *CONDA_PACKAGES)
        (CONDA / "installed").touch()
    return CONDA / "bin" / program


def go(*arguments: str) -> str:
    return run("env", "-u", "GOROOT", from_conda("go"), *arguments, folder=CONDA)


def download_modules(modules: list[str]) -> list[dict[str, str]]:
    """Downloads each MODULE@VERSION, and returns its Path, Version, and local Dir and Zip."""
    answers = go("mod", "download", "-modcacherw", "-json", *modules)
    return [json.loads(one) for one in re.findall(r"^{.*?^}", answers, re.M | re.S)]


def licence_of(module: pathlib.Path) -> bytes:
    files = [path for path in module.rglob("*") if LICENCE_FILE.match(path.name) and path.is_file()]
    if not files:
        raise Failed(f"{module}, a part of Caddy, has no licence file")
    return b"\n".join(
        f"{file.relative_to(module)}:\n\n".encode() + file.read_bytes() for file in sorted(files)
    )


def current_modules() -> Parts:
    """Returns the licences of Caddy's Go modules from their source. conda-forge omits some."""
    built = run(from_conda("caddy"), "build-info")
    modules = ["@".join(one) for one in re.findall(r"^dep\t(\S+)\t(\S+)", built, re.M)]
    runtime = pathlib.Path(go("env", "GOROOT").strip(), "LICENSE")
    found = {"go": Part(built.split()[1], runtime.read_bytes())}
    for module in download_modules(modules):
        path, version = module["Path"], module["Version"]
        licence = licence_of(pathlib.Path(module["Dir"]))
        source = f"go {path}@{version}" if ASKS_FOR_SOURCE.search(licence) else ""
        name = "caddy" if "/caddyserver/caddy/" in path else "go-" + path.replace("/", "-")
        found[name] = Part(version, licence, source)
    return found
