"""clang-tidy, file by file. Nothing needs to be built first."""

import json
import pathlib
import re
import shlex
import shutil
import tempfile
from concurrent.futures import ThreadPoolExecutor

from linting.tree import ROOT, WORK, Receipt, program_identity, run
from local.machine import compilers

# From version 22 on it does not search system headers, which takes four fifths of the time.
PROGRAM = "clang-tidy-22" if shutil.which("clang-tidy-22") else "clang-tidy"
COMPILER = PROGRAM.replace("clang-tidy", "clang++")
CONFIGURED = WORK / "cmake"
# Precompiling the common headers takes as long as reading them this often.
PRECOMPILE_FROM = 3


def configure() -> str:
    if (CONFIGURED / "build.ninja").exists():
        return run("ninja", "-C", CONFIGURED, "build.ninja")
    return run("cmake", "--preset", "dev", "-B", CONFIGURED, "-DCMAKE_UNITY_BUILD=OFF")


def compiler_flags() -> list[str]:
    """The macros and include folders of all targets, so that one set serves every file."""
    entries = json.loads((CONFIGURED / "compile_commands.json").read_text())
    options = {entry["command"].split(" -o ")[0] for entry in entries}
    words = (shlex.split(text.replace("-isystem ", "-isystem")) for text in options)
    flags = {word for some in words for word in some if re.match("-(D|I|isystem|std=)", word)}
    # Warnings are the compiler's business. Debian's fmt has consteval code that Clang 22 refuses.
    return [*sorted(flags), "-w", "-DFMT_CONSTEVAL="]


def with_includes(name: str) -> set[str]:
    """The file, and all of ours that it includes, directly or not."""
    found, waiting = {name}, [ROOT / name]
    while waiting:
        path = waiting.pop()
        for included in re.findall(r'#\s*include\s*["<](.+?)[">]', path.read_text()):
            for candidate in (path.parent / included, ROOT / included):
                if candidate.is_file() and str(candidate.resolve()) not in found:
                    found.add(str(candidate.resolve()))
                    waiting.append(candidate)
    return found


def units(files: list[str]) -> dict[str, str]:
    """The files to parse, each with the header that is reported with it, if any."""
    found = dict.fromkeys(files, "")
    for name in files:
        header = name.removesuffix(".cpp") + ".hpp"
        if header in found and str(ROOT / header) in with_includes(name):
            del found[header]
            found[name] = header
    return found


def check(files: list[str]) -> str:
    if not files:
        return ""
    if failure := configure():
        return failure
    flags, headers = compiler_flags(), units(files)
    settings = [program_identity(PROGRAM), *flags]
    receipts = {
        name: Receipt([*settings, header], [".clang-tidy", __file__, *with_includes(name)])
        for name, header in headers.items()
    }
    waiting = [name for name, receipt in receipts.items() if not receipt.exists()]

    def check_one(name: str) -> str:
        reported = f"--header-filter=/{re.escape(headers[name])}$"
        found = run(PROGRAM, "--quiet", reported, ROOT / name, "--", "-xc++", *flags)
        if not found:
            receipts[name].write()
        return found

    with tempfile.TemporaryDirectory() as folder, ThreadPoolExecutor(compilers()) as pool:
        if len(waiting) >= PRECOMPILE_FROM:
            compiled = pathlib.Path(folder) / "common.pch"
            header = ["-xc++-header", "-fpch-instantiate-templates", "cmake/precompiled.hpp"]
            if failure := run(COMPILER, *flags, *header, "-o", compiled):
                return failure
            flags += ["-include-pch", str(compiled)]
        return "".join(pool.map(check_one, waiting))
