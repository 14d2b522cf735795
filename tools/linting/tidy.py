"""Runs clang-tidy. Nothing needs to be built first.

Most checks spend their time on the same library headers in every file, so they see the files of a
target together. A file with a finding is checked again alone, and only that result counts.
"""

import collections
import functools
import json
import pathlib
import re
import shlex
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor

from linting.tree import ROOT, WORK, Receipt, program_identity, run

PROGRAM = "clang-tidy-22"
COMPILER = "clang++-22"
CONFIGURED = WORK / "cmake"
# Precompiling the common headers takes as long as parsing them this many times.
PRECOMPILE_FROM = 3
TOGETHER_MAX = 30
# These checks look only at the main file, or another file can hide their findings. They run on each
# file alone, which also finds a missing include.
CHECKS_ALONE = (
    "--checks=-*,misc-unused-using-decls,misc-unused-alias-decls,readability-redundant-preprocessor"
)
# Another file can also hide an unused forward declaration, but that check costs nearly as much as
# all checks together. So only files that match this pattern get the full check alone.
FORWARD_DECLARATION = re.compile(r"\b(class|struct|union) \w+;")
HUGE_PAGES = "GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864"


def configure() -> str:
    if (CONFIGURED / "build.ninja").exists():
        return run("ninja", "-C", CONFIGURED, "build.ninja")
    return run("cmake", "--preset", "dev", "-B", CONFIGURED, "-DCMAKE_UNITY_BUILD=OFF")


def compiler_flags() -> list[str]:
    """Returns the macros and include folders of all targets, as one set that serves every file."""
    entries = json.loads((CONFIGURED / "compile_commands.json").read_text())
    options = {entry["command"].split(" -o ")[0] for entry in entries}
    words = (shlex.split(text.replace("-isystem ", "-isystem")) for text in options)
    wanted = re.compile("-(D|I|iquote|isystem|std=|-gcc)")
    flags = {word for some in words for word in some if wanted.match(word)}
    # Warnings are the compiler's business.
    return [*sorted(flags, key=lambda flag: flag.replace(str(ROOT), "")), "-w"]


@functools.cache
def included_by(name: str) -> list[str]:
    """Returns those of our files that the file includes itself."""
    path = ROOT / name
    headers = re.findall(r'#\s*include\s*["<](.+?)[">]', path.read_text())
    candidates = (folder / header for header in headers for folder in (path.parent, ROOT))
    return [str(candidate.resolve()) for candidate in candidates if candidate.is_file()]


def with_includes(name: str) -> set[str]:
    """Returns the file and all of our files that it includes, directly or indirectly."""
    found, waiting = {name}, [name]
    while waiting:
        more = set(included_by(waiting.pop())) - found
        found |= more
        waiting += more
    return found


def units(files: list[str]) -> dict[str, str]:
    """Maps each file to parse to the header whose findings are reported with it, or to ""."""
    found = dict.fromkeys(files, "")
    for name in files:
        header = name.removesuffix(".cpp") + ".hpp"
        if header in found and str(ROOT / header) in with_includes(name):
            del found[header]
            found[name] = header
    return found


def groups(files: list[str]) -> list[list[str]]:
    """Groups the files by target, or else by top folder, to compile as one. Largest comes first."""
    entries = json.loads((CONFIGURED / "compile_commands.json").read_text())
    targets = {
        entry["file"]: entry["command"].split(" -o ")[1].split(".dir/")[0] for entry in entries
    }
    by_target = collections.defaultdict(list)
    for name in files:
        by_target[targets.get(str(ROOT / name), name.split("/")[0])].append(name)
    found = [
        names[first : first + TOGETHER_MAX]
        for names in by_target.values()
        for first in range(0, len(names), TOGETHER_MAX)
    ]
    return sorted(found, key=len, reverse=True)


def findings(name: str, reported: list[str], flags: list[str], *options: str) -> str:
    """Returns clang-tidy's findings in the file and in the included files named in `reported`."""
    shown = "|".join(f"/{re.escape(included)}$" for included in reported)
    options += ("--quiet", "--config-file=.clang-tidy", f"--header-filter={shown}")
    return run("env", HUGE_PAGES, PROGRAM, *options, ROOT / name, "--", "-xc++", *flags)


def suspects(group: list[str], headers: dict[str, str], flags: list[str]) -> list[str]:
    """Checks the group as one file, and returns the files that may have findings."""
    if len(group) <= 1:
        return group
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as together:
        together.writelines(f'#include "{name}"  // NOLINT\n' for name in group)
        together.flush()
        found = findings(together.name, [*group, *(headers[name] for name in group)], flags)
    if not found:
        return []
    ran_to_its_end = "-warnings-as-errors]" in found and "clang-diagnostic-error" not in found
    named = [name for name in group if f"/{name.rpartition('.')[0]}." in found]
    return named if named and ran_to_its_end else group


def check(files: list[str], also_alone: bool) -> str:
    if not files:
        return ""
    if failure := configure():
        return failure
    flags, headers = compiler_flags(), units(files)
    settings = [program_identity(PROGRAM), *flags]

    def receipt(name: str, alone: bool) -> Receipt:
        inputs = [".clang-tidy", __file__, *with_includes(name)]
        return Receipt([*settings, headers[name], str(alone)], inputs)

    together = {name: receipt(name, False) for name in headers}
    receipts = {name: receipt(name, True) for name in headers} if also_alone else together
    waiting = [name for name in headers if not receipts[name].exists()]

    def check_one(name: str, cleared: bool) -> str:
        text = "".join((ROOT / file).read_text() for file in (name, headers[name]) if file)
        options = [CHECKS_ALONE] if cleared and not FORWARD_DECLARATION.search(text) else []
        if also_alone or not cleared:
            if found := findings(name, [headers[name]], flags, *options):
                return found
        together[name].write()
        receipts[name].write()
        return ""

    def check_group(group: list[str]) -> str:
        suspected = suspects([n for n in group if not together[n].exists()], headers, flags)
        return "".join(check_one(name, name not in suspected) for name in group)

    compilers = int(subprocess.check_output(ROOT / "tools/compilers"))
    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(compilers) as pool:
        if len(waiting) >= PRECOMPILE_FROM:
            compiled = pathlib.Path(folder) / "common.pch"
            header = ["-xc++-header", "-fpch-instantiate-templates", "cmake/precompiled.hpp"]
            if failure := run(COMPILER, *flags, *header, "-o", compiled):
                return failure
            flags += ["-include-pch", str(compiled)]
        return "".join(pool.map(check_group, groups(waiting)))
