"""The licences of everything in the archive that is not ours, from where each part came."""

import json
import pathlib
import re
import shutil
import subprocess
import tempfile

from bundling.commands import ROOT, Failed, run

# Compiled into our programs. Their packages are found by these files.
HEADERS = ["boost/version.hpp", "nlohmann/json.hpp", "CLI/CLI.hpp"]
# Compiled into the page; the last two are part of Svelte's runtime.
NPM_PACKAGES = ["svelte", "uplot", "clsx", "esm-env"]
DOWNLOADED = ROOT / "build/licences"
PREFACE = """\
Faultline is under the Apache License 2.0 (LICENSE). It comes with the software below, unchanged.
NAME.txt has the copyright and licence of each. Where one names /usr/share/common-licenses, that
text is in common-licenses here.

All but the npm packages are from Debian. There, `apt-get source NAME=VERSION` gets the source;
snapshot.debian.org keeps every version. A library in lib/faultline may be replaced by another build.

Some of the libraries are under the GNU GPL or LGPL. Only libexec/faultline/faultline-nethold, the
helper for network and disk faults in containers, loads libraries that are under the GPL version 2
without an exception: those of nftables, libnftnl and iptables. The other programs run without it.

"""

# The name of a source package -> its version, and the file with its licence.
Sources = dict[str, tuple[str, pathlib.Path]]


def packages_with(files: set[pathlib.Path]) -> set[str]:
    # Where /lib is a link to /usr/lib, dpkg knows a file by one of two names.
    names = {str(file.resolve()).removeprefix("/usr") for file in files}
    asked = ["dpkg-query", "-S", *names, *(f"/usr{name}" for name in names)]
    said = subprocess.run(asked, capture_output=True, text=True).stdout
    found = re.findall(r"^([\w.+:-]+): (?:/usr)?(/.*)", said, re.M)
    if unknown := names - {name for _, name in found}:
        raise Failed(f"{min(unknown)} is from no Debian package, so its licence is unknown")
    return {package for package, _ in found}


def of_installed(files: set[pathlib.Path]) -> Sources:
    packages = packages_with(files)
    fields = "${source:Package} ${source:Version} ${Package}\n"
    rows = (line.split() for line in run("dpkg-query", "-Wf", fields, *packages).splitlines())
    return {
        source: (version, pathlib.Path("/usr/share/doc", package, "copyright"))
        for source, version, package in rows
    }


def of_page() -> Sources:
    found = {}
    for name in NPM_PACKAGES:
        folder = ROOT / "dashboard/node_modules" / name
        version = json.loads((folder / "package.json").read_text())["version"]
        found[f"npm-{name}"] = (version, next(folder.glob("[Ll][Ii][Cc][Ee][Nn][Ss][Ee]*")))
    return found


def smallest_packages(sources: set[str]) -> dict[str, str]:
    """For each source package, the smallest package that was made of it, from apt's own lists."""
    sizes: dict[str, list[tuple[int, str]]] = {source: [] for source in sources}
    for entry in run("apt-cache", "dumpavail").split("\n\n"):
        fields = dict(re.findall(r"^(Package|Source|Size): (\S+)", entry, re.M))
        if (source := fields.get("Source", fields.get("Package", ""))) in sizes:
            sizes[source].append((int(fields["Size"]), fields["Package"]))
    if unknown := sorted(source for source, packages in sizes.items() if not packages):
        raise Failed(f"apt does not know {unknown[0]}, a part of Caddy; run `apt-get update`")
    return {source: min(packages)[1] for source, packages in sizes.items()}


def of_caddys_modules() -> Sources:
    """Go links them into the program, so their packages are not installed. Downloads them once."""
    built_using = run("dpkg-query", "-Wf", "${Built-Using}, ${Static-Built-Using}", "caddy")
    found = {
        source: (version, DOWNLOADED / f"{source}_{version}")
        for source, version in re.findall(r"(\S+) \(= (\S+)\)", built_using)
    }
    if not found:
        raise Failed("the package caddy does not say what it is built of; install Debian's")
    if missing := {source for source, (_, file) in found.items() if not file.exists()}:
        DOWNLOADED.mkdir(parents=True, exist_ok=True)
        packages = smallest_packages(missing)
        with tempfile.TemporaryDirectory() as folder:
            work = pathlib.Path(folder)
            run("apt-get", "download", *packages.values(), folder=work)
            for source, package in packages.items():
                run("dpkg-deb", "-x", next(work.glob(f"{package}_*.deb")), work / package)
                shutil.copy(work / package / f"usr/share/doc/{package}/copyright", found[source][1])
    return found


def write(to: pathlib.Path, files: set[pathlib.Path], with_caddys_modules: bool) -> None:
    """`files`: those of Debian's packages that the archive has."""
    headers = {pathlib.Path("/usr/include", header) for header in HEADERS}
    sources = of_caddys_modules() if with_caddys_modules else {}
    sources |= of_installed(files | headers) | of_page()
    shutil.copytree("/usr/share/common-licenses", to / "common-licenses", symlinks=True)
    for name, (_, licence) in sources.items():
        shutil.copy(licence, to / f"{name}.txt")
    listed = "".join(f"{name} {version}\n" for name, (version, _) in sorted(sources.items()))
    (to / "README").write_text(PREFACE + listed)
