"""Reads the repository's Markdown: its links, headings, tables, commands and their output."""

import difflib
import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
FENCED = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.M | re.S)


def tracked(*patterns):
    listed = subprocess.check_output(["git", "ls-files", "-z", *patterns], cwd=ROOT, text=True)
    return [ROOT / name for name in listed.split("\0") if (ROOT / name).is_file()]


def indexed_pages():
    """Returns the guides and reference pages."""
    pages = tracked(":(glob)docs/*.md", "docs/reference/*.md")
    return set(pages) - {ROOT / "docs/README.md"}


def anchors(page):
    """Returns the anchors that GitHub makes of the page's headings."""
    headings = re.findall(r"^#+ (.*)$", FENCED.sub("", page.read_text()), re.M)
    return {re.sub(r"[^\w -]", "", one.lower()).replace(" ", "-") for one in headings}


def links(page):
    """Yields the page's links within the repository, as (file or folder, anchor)."""
    text = re.sub(r"`[^`]*`", "", FENCED.sub("", page.read_text()))
    for link in re.findall(r"\]\(([^)\s]+)\)", text):
        if not re.match(r"\w+:", link):
            path, _, anchor = link.partition("#")
            yield (page.parent / path).resolve() if path else page, anchor


def leads_somewhere(target, anchor):
    return target.exists() and (not anchor or target.suffix != ".md" or anchor in anchors(target))


def broken_links(page):
    return [f"{to}#{anchor}" for to, anchor in links(page) if not leads_somewhere(to, anchor)]


def rows(page):
    """Returns the cells of each table row that begins with inline code."""
    lines = re.findall(r"^\| (`.*) \|$", page.read_text(), re.M)
    return [[cell.strip() for cell in line.split("|")] for line in lines]


def examples(page):
    """Returns the page's commands in order, each with the output that is shown below it."""
    found = []
    for language, text in FENCED.findall(page.read_text()):
        text = re.sub(r"\s*\\\n\s*", " ", text)
        if language == "sh":
            lines = (re.sub(r"(^|\s)#.*", "", line).strip() for line in text.splitlines())
            found += [(line, "") for line in lines if line]
        elif language == "console":
            found += re.findall(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", text, re.M)
    return found


def wording(text):
    """Returns the text on one line, without what differs between runs of the demo."""
    text = " ".join(text.split())
    text = re.sub(r"bank\.\w+(?:(?:, | and )bank\.\w+)*", "TABLES", text)
    text = re.sub(r"\d+(?:\.\d+)?", "#", text)
    return re.sub(
        r"(?:up to |# to |(?:# min )?# (?:s|min) to )?(?:# min )?# (?:s|min)\b", "TIME", text
    )


def assert_printed_as_shown(shown, printed):
    """Compares a page's sample with all that a command printed. In the sample, … is any text."""
    pattern = ".*".join(re.escape(wording(part)) for part in shown.split("…"))
    lines = difflib.ndiff(shown.splitlines(), printed.splitlines())
    assert re.fullmatch(pattern, wording(printed)), (
        "the page (-) and the program (+) differ:\n" + "\n".join(lines)
    )
