"""The files and folders that the repository's Markdown names as code exist."""

import fnmatch
import functools
import pathlib
import re

import pytest

from manual_pages import FENCED, ROOT, tracked

WORD = re.compile(r"[^\s`'\"()=]+")
RELATIVE_PATH = re.compile(r"(?:\.\.?/)*(\.?[\w*][\w.*/-]*?)[.,:;]?(?::\d+)?")
SOURCE_ENDINGS = (".cpp", ".hpp", ".py", ".ts", ".mjs", ".svelte", ".cmake", ".md")
# These pages describe earlier releases.
HISTORY = (":!CHANGELOG.md", ":!docs/UPGRADING.md", ":!tests/promises/fixtures")
# These look like paths of the repository, but are built or belong to something else.
NOT_IN_THE_SOURCE = {"config/crd/bases", "lib/faultline", "dashboard/dist", "RELEASE_NOTES.md"}


@functools.cache
def known_names() -> set[str]:
    """Returns every way to name a file or folder: from any folder above, and without its ending."""
    names: set[str] = set()
    for file in (path.relative_to(ROOT) for path in tracked()):
        for path in (file, file.with_suffix(""), *file.parents):
            names.update("/".join(path.parts[start:]) for start in range(len(path.parts)))
    return names


@functools.cache
def folder_names() -> set[str]:
    return {name for path in tracked() for name in path.relative_to(ROOT).parent.parts}


def expand_braces(word: str) -> list[str]:
    if not (found := re.fullmatch(r"(.*?)\{([^{}]*,[^{}]*)\}(.*)", word)):
        return [word]
    return [
        one for part in found[2].split(",") for one in expand_braces(found[1] + part + found[3])
    ]


def named_paths(text: str) -> set[str]:
    """Returns the words in code that begin with one of our folders, or end like a source file."""
    blocks = [block for language, block in FENCED.findall(text) if language in ("sh", "console")]
    code = " ".join(blocks + re.findall(r"`[^`]*`", FENCED.sub("", text)))
    words = [one for word in WORD.findall(code) for one in expand_braces(word)]
    paths = [found[1] for word in words if (found := RELATIVE_PATH.fullmatch(word))]
    return {
        path.rstrip("/")
        for path in paths
        if pathlib.PurePath(path).suffix in SOURCE_ENDINGS
        or ("/" in path and path.partition("/")[0] in folder_names())
    }


def missing_paths(text: str) -> set[str]:
    unknown = named_paths(text) - known_names() - NOT_IN_THE_SOURCE
    return {path for path in unknown if not fnmatch.filter(known_names(), path)}


def test_every_named_path_exists() -> None:
    pages = tracked("*.md", *HISTORY)
    missing = [f"{page}: {path}" for page in pages for path in missing_paths(page.read_text())]
    assert pages and not missing, "\n".join(missing)


@pytest.mark.parametrize(
    ("text", "missing"),
    [
        ("`cli/main.cpp`, `cli/main`, `main.cpp:12`, `cli/`, `cli/*.cpp`", set()),
        ("`/api/v1/state`, `https://example.com/a.py`, `build/bin`, cli/prose", set()),
        ("`cli/gone.cpp` and `gone.hpp:12`", {"cli/gone.cpp", "gone.hpp"}),
        ("`observe/catch_up` and `../cli/gone/`", {"observe/catch_up", "cli/gone"}),
        ("`cli/{main,gone}.cpp` and `cli/*.gone`", {"cli/gone.cpp", "cli/*.gone"}),
        ("```sh\ntools/gone --flag\n```", {"tools/gone"}),
    ],
)
def test_only_paths_that_do_not_exist_are_reported(text: str, missing: set[str]) -> None:
    assert missing_paths(text) == missing
