"""Installs and runs the linters. Each picks its files and returns its findings, or "" if none."""

import functools
import os
import pathlib
from collections.abc import Callable, Sequence

from linting import tidy
from linting.tree import ROOT, WORK, Receipt, all_files, exempt, language, program_identity, run

DASHBOARD = ROOT / "dashboard"
NPM_LOCK = "dashboard/package-lock.json"


def written_in(files: list[str], *languages: str) -> list[str]:
    return [name for name in files if language(name) in languages]


def new(files: list[str], *languages: str) -> list[str]:
    """Returns the files in these languages that exempt.txt does not list."""
    return [name for name in written_in(files, *languages) if name not in exempt()]


def python_tool(name: str, *arguments: str) -> str:
    return run(ROOT / "tools/python", "-m", name, *arguments)


def npm_tool(name: str, *arguments: str, folder: pathlib.Path = DASHBOARD) -> str:
    program = DASHBOARD / "node_modules/.bin" / name
    return run(ROOT / "tools/build", "npm") or run(program, *arguments, folder=folder)


def each_alone(
    files: list[str], check: Callable[..., str], program: str, settings: Sequence[str] = ()
) -> str:
    """Checks the files that have not passed yet. A result may depend only on its file and on the
    files in `settings`."""
    identity = [program_identity(program)]
    receipts = {name: Receipt([*identity, name], [__file__, *settings, name]) for name in files}
    waiting = [name for name in files if not receipts[name].exists()]
    found = check(*waiting) if waiting else ""
    if not found:
        for name in waiting:
            receipts[name].write()
    return found


def clang_format(files: list[str]) -> str:
    check = functools.partial(run, "clang-format", "--dry-run", "-Werror")
    return each_alone(written_in(files, "c++"), check, "clang-format", [".clang-format"])


def clang_tidy(files: list[str], also_alone: bool = True) -> str:
    return tidy.check(new(files, "c++"), also_alone)


def shellcheck(files: list[str]) -> str:
    return each_alone(new(files, "shell"), functools.partial(run, "shellcheck"), "shellcheck")


def python_syntax(files: list[str]) -> str:
    chosen = written_in(files, "python")
    return python_tool("ruff", "check", "--quiet", "--select=E9", *chosen) if chosen else ""


def ruff(files: list[str]) -> str:
    chosen = new(files, "python")
    if not chosen:
        return ""
    found = python_tool("ruff", "check", "--quiet", "--output-format=concise", *chosen)
    return found + python_tool("ruff", "format", "--check", "--output-format=concise", *chosen)


def mypy(files: list[str]) -> str:
    sources = [name for name in new(files, "python") if not name.startswith("tests/")]
    # The exempt modules have no types, and may be called all the same.
    untyped = [pathlib.Path(name) for name in sorted(exempt()) if name.endswith(".py")]
    modules = {
        module for path in untyped for module in (path.stem, f"{path.parent.name}.{path.stem}")
    }
    allowed = [f"--untyped-calls-exclude={module}" for module in sorted(modules)]
    found = ""
    # Files in different folders may have the same name, which one run of mypy refuses.
    for top in sorted({name.split("/")[0] for name in sources}):
        together = [name for name in sources if name.split("/")[0] == top]
        found += python_tool("mypy", f"--cache-dir={WORK}/mypy/{top}", *allowed, *together)
    return found


def eslint(files: list[str]) -> str:
    config = "dashboard/eslint.config.js"
    options = [f"--config={config}", "--max-warnings=0"]
    check = functools.partial(npm_tool, "eslint", *options, folder=ROOT)
    return each_alone(new(files, "script"), check, "eslint", [NPM_LOCK, config])


def run_prettier(action: str, *files: str) -> str:
    paths = [os.path.relpath(ROOT / name, DASHBOARD) for name in files]
    return npm_tool("prettier", "--config=.prettierrc.json", action, *paths)


def prettier(files: list[str]) -> str:
    settings = [
        NPM_LOCK,
        ".editorconfig",
        "dashboard/.prettierrc.json",
        "dashboard/.prettierignore",
    ]
    check = functools.partial(run_prettier, "--check")
    return each_alone(new(files, "script", "style"), check, "prettier", settings)


def svelte_check(files: list[str]) -> str:
    """Checks the whole dashboard, because a type that changes in one file can break another."""
    if not any(name.startswith("dashboard/") for name in written_in(files, "script")):
        return ""
    inputs = [name for name in all_files() if name.startswith(("dashboard/", "schema/"))]
    check = functools.partial(npm_tool, "svelte-check", "--fail-on-warnings", "--tsconfig")
    return each_alone([str(DASHBOARD / "tsconfig.json")], check, "svelte-check", inputs)


def fix(files: list[str]) -> None:
    """Formats and fixes the files. The next check reports what is left, and any tool that fails."""
    if chosen := written_in(files, "c++"):
        run("clang-format", "-i", *chosen)
    if chosen := new(files, "python"):
        python_tool("ruff", "check", "--fix-only", *chosen)
        python_tool("ruff", "format", *chosen)
    if chosen := new(files, "script", "style"):
        run_prettier("--write", *chosen)


LINTERS: dict[str, Callable[[list[str]], str]] = {
    "clang-format": clang_format,
    "shellcheck": shellcheck,
    "python-syntax": python_syntax,
    "ruff": ruff,
    "mypy": mypy,
    "prettier": prettier,
    "eslint": eslint,
    "svelte-check": svelte_check,
    "clang-tidy": clang_tidy,
}
