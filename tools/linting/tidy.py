"""Runs clang-tidy. Nothing needs to be built first.

Most checks spend their time on the same library headers in every file, so they see the files of a
target together. A file with a finding is checked again alone, and only that result counts.

A folder may have a `.clang-tidy` of its own, which holds for the files in and below that folder.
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
# The first line of a finding. Its group is the file.
FINDING = re.compile(r"^(\S[^:\n]*):\d+:\d+: (?:fatal )?error: ", re.MULTILINE)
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


def config_files(name: str) -> tuple[str, ...]:
    """Returns the `.clang-tidy` files that hold for a file, the nearest first."""
    candidates = (folder / ".clang-tidy" for folder in (ROOT / name).resolve().parents)
    return tuple(str(path) for path in candidates if path.is_relative_to(ROOT) and path.is_file())


@functools.cache
def merged_config(nearest: str) -> str:
    """Returns the settings of a `.clang-tidy` file, together with those that it inherits."""
    return subprocess.check_output([PROGRAM, "--dump-config", nearest, "--"], text=True)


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
    """Groups the files by target, or else by top folder, to compile as one. Largest comes first.

    The files of a group have the same checks."""
    entries = json.loads((CONFIGURED / "compile_commands.json").read_text())
    targets = {
        entry["file"]: entry["command"].split(" -o ")[1].split(".dir/")[0] for entry in entries
    }
    by_target = collections.defaultdict(list)
    for name in files:
        target = targets.get(str(ROOT / name), name.split("/")[0])
        by_target[target, config_files(name)].append(name)
    found = [
        names[first : first + TOGETHER_MAX]
        for names in by_target.values()
        for first in range(0, len(names), TOGETHER_MAX)
    ]
    return sorted(found, key=len, reverse=True)


def without_other_folders(output: str, configs: tuple[str, ...]) -> str:
    """Returns the output, or "" if all of its findings are in our files that have other checks.

    clang-tidy shows a finding in any header if one of its notes points into a checked file."""
    files = [pathlib.Path(name) for name in FINDING.findall(output)]
    if not files or "clang-diagnostic-error" in output:
        return output
    has_other_checks = (config_files(str(file)) not in (configs, ()) for file in files)
    return "" if all(has_other_checks) else output


def findings(name: str, reported: list[str], flags: list[str], *options: str) -> str:
    """Returns clang-tidy's findings in the file and in the included files named in `reported`.

    The first of `reported` chooses the checks, because `name` may be a temporary file."""
    configs = config_files(reported[0])
    shown = "|".join(f"/{re.escape(included)}$" for included in reported)
    options += ("--quiet", f"--config={merged_config(configs[0])}", f"--header-filter={shown}")
    output = run("env", HUGE_PAGES, PROGRAM, *options, ROOT / name, "--", "-xc++", *flags)
    return without_other_folders(output, configs)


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
        inputs = [*config_files(name), __file__, *with_includes(name)]
        return Receipt([*settings, headers[name], str(alone)], inputs)

    together = {name: receipt(name, False) for name in headers}
    receipts = {name: receipt(name, True) for name in headers} if also_alone else together
    waiting = [name for name in headers if not receipts[name].exists()]

    def check_one(name: str, cleared: bool) -> str:
        text = "".join((ROOT / file).read_text() for file in (name, headers[name]) if file)
        options = [CHECKS_ALONE] if cleared and not FORWARD_DECLARATION.search(text) else []
        if also_alone or not cleared:
            if found := findings(name, [name, headers[name]], flags, *options):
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
