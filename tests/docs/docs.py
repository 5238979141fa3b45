#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the manual: the commands, links and source paths of each page, and the length of the README.

    docs.py SQUALL [PAGE...]      all pages, or the given ones
    docs.py --links DIRECTORY     only the links, in an installed copy

Each page runs as one shell script, in a directory that looks like the checkout. Fenced blocks:
    ```console        each `$ command` runs, and must print the lines below it
    ```LANGUAGE FILE  writes FILE
    ```diff FILE      patches FILE
    ```mermaid FILE   must be the content of FILE
`…` matches the rest of a line or, alone on a line, any number of lines.
If the output names another libraft than that of the build, only its last line is compared.

With SQUALL_UPDATE_SNAPSHOTS=1, output that differs is written into the page. The elisions stay. A changed
verdict, a new error or a crash still fails."""
import fnmatch
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import excerpt

sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
INDEX = ROOT / "docs" / "README.md"
END = "--- end of command ---"
BLOCK = re.compile(r"^```(\w+) ?(\S*)\n(.*?)^```$", re.M | re.S)
COMMAND = re.compile(r"^\$ ((?:.*\\\n)*.*)\n", re.M)
VERDICT = re.compile(r"\b([A-Z]{4,}) \(\D*(\d+)\)")  # as in "FAIL (exit 1)"
LINK = re.compile(r"\]\(([^)\s]+)\)")
PROGRESS = re.compile(r"^ +[0-9,]+/[0-9,]+  \S+ \w+/s  .*\n", re.M)  # printed by a slow command
CPU_TIME = re.compile(r"[0-9.]+(?= s of CPU time)")  # measured on the host
README_WORDS_MAX = 900

Result = tuple[bool | None, str]  # None: skipped


def read(page: Path) -> str:
    """The text of a page."""
    return page.read_text(encoding="utf-8")


def output(*command: str | Path) -> str:
    """What a command prints in the checkout. It must succeed."""
    return subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True).stdout


def expectations(text: str) -> Iterator[tuple[str, slice | None]]:
    """Each step of a page as shell code, with the place in `text` of its expected output; None: not compared."""
    for block in BLOCK.finditer(text):
        kind, name, body = block.groups()
        if kind == "console":
            commands = list(COMMAND.finditer(text, *block.span(3)))
            ends = [command.start() for command in commands[1:]] + [block.end(3)]
            yield from ((command[1], slice(command.end(), end)) for command, end in zip(commands, ends))
        elif kind == "mermaid" and name:
            yield f"cat {name}", slice(*block.span(3))
        elif kind == "diff" and name:
            yield f"patch -s {name} <<'END_OF_FILE'\n{body}END_OF_FILE", None
        elif name:
            yield f"mkdir -p $(dirname {name}); cat >{name} <<'END_OF_FILE'\n{body}END_OF_FILE", None


def run(script: str, squall: Path) -> list[tuple[str, int]]:
    """The output and exit status of each command of a script."""
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        for source in ("sim", "models", "scenarios"):
            (directory / source).symlink_to(ROOT / source)
        programs = directory / "build" / "release"
        programs.mkdir(parents=True)
        (programs / "squall").symlink_to(squall)
        environment = {**os.environ, "LC_ALL": "C.UTF-8", "PATH": f"{programs}:{os.environ['PATH']}"}
        done = subprocess.run(["bash", "-c", script], cwd=directory, env=environment, check=False,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True)
        sys.stderr.write(done.stderr)
        parts = re.split(END + r" (\d+)\n", CPU_TIME.sub(excerpt.ELISION, PROGRESS.sub("", done.stdout)))
        return list(zip(parts[::2], map(int, parts[1::2])))


def may_update(wanted: str, real: str, status: int) -> bool:
    """False if more than the wording has changed: the command has become silent, broken, or changed its verdict."""
    is_broken = status in (2, 5) and "error:" not in wanted or status >= 126
    return bool(real) and not is_broken and set(VERDICT.findall(wanted)) <= set(VERDICT.findall(real))


def runs_programs(squall: Path) -> bool:
    """False for a build that omits the model `process`."""
    return re.search(r"^process ", output(squall, "list", "models"), re.M) is not None


def has_other_library(wanted: str, squall: Path) -> bool:
    """True if an excerpt names a release of libraft that the build lacks. Each release gives its own figures."""
    named = re.search(r" on (libraft [\d.]+\d)", wanted)
    return named is not None and named[1] not in output(squall, "list", "models")


def check_commands(page: Path, squall: Path) -> Iterator[Result]:
    """Runs the commands of a page, and updates their output on request. A guide or tutorial must have some."""
    text = read(page)
    steps = list(expectations(text))
    compared = [(code, place) for code, place in steps if place is not None]
    if page.parent.name == "guides" or page.name == "tutorial.md":
        yield bool(compared), "has no console block"
    if not compared:
        return
    script = [code if place is None else f"{{ {code}\n}} 2>&1\necho {END} $?" for code, place in steps]
    printed = iter(run("\n".join(script), squall))
    is_skipped = has_failed = False
    updates = []
    for code, place in compared:
        wanted = text[place]
        real, status = next(printed, (None, 0))
        is_foreign = has_other_library(wanted, squall)
        if is_foreign:
            wanted = f"{excerpt.ELISION}\n{wanted.splitlines()[-1]}\n"
        differs = real is not None and not excerpt.matches(wanted, real)
        # A build without real programs refuses this command, and the later ones depend on it.
        is_skipped = is_skipped or (differs and "'process'" in real and not runs_programs(squall))
        if is_skipped:
            yield None, code.splitlines()[0]
            continue
        is_updating = os.environ.get("SQUALL_UPDATE_SNAPSHOTS") == "1" and not is_foreign
        if differs and is_updating and may_update(wanted, real, status):
            wanted = excerpt.update(wanted, real)
            updates.append((place, wanted))
        is_ok = real is not None and excerpt.matches(wanted, real)
        has_failed = has_failed or not is_ok
        yield is_ok, f"{code}: prints\n{real}instead of\n{wanted}"
    for place, wanted in reversed(updates):
        text = text[:place.start] + wanted + text[place.stop:]
    if updates and not has_failed:
        page.write_text(text, encoding="utf-8")


def anchors(page: Path) -> set[str]:
    """The anchors that GitHub gives to the headings of a page."""
    headings = re.findall(r"^#+ (.*)", BLOCK.sub("", read(page)), re.M)
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def resolves(page: Path, link: str) -> bool:
    """True if a relative link leads to a file, and to a heading if it names one."""
    path, _, anchor = link.partition("#")
    target = page.parent / path if path else page
    return target.exists() and (not anchor or anchor in anchors(target))


def check_links(page: Path) -> Iterator[Result]:
    """Each relative link resolves."""
    for link in LINK.findall(re.sub(r"`[^`\n]*`", "", BLOCK.sub("", read(page)))):
        if not re.match(r"[a-z]+:", link):
            yield resolves(page, link), f"the link {link} is broken"


def check_title(page: Path) -> Iterator[Result]:
    """Each page names its subject in a title."""
    yield re.search(r"^# \S", BLOCK.sub("", read(page)), re.M) is not None, "has no title"


def check_length(page: Path) -> Iterator[Result]:
    """The README stays short. Table rules and other punctuation are not words."""
    if page == ROOT / "README.md":
        count = sum(1 for word in read(page).split() if re.search(r"\w", word))
        yield count <= README_WORDS_MAX, f"has {count} words, more than {README_WORDS_MAX}"


def check_listed(page: Path) -> Iterator[Result]:
    """The README or the index links to each page of the manual."""
    if page.is_relative_to(ROOT / "docs"):
        indexes = [ROOT / "README.md", INDEX]
        listed = {(index.parent / link.partition("#")[0]).resolve()
                  for index in indexes if index.exists() for link in LINK.findall(read(index))}
        yield page in listed, "is missing from docs/README.md"


def check_paths(page: Path) -> Iterator[Result]:
    """Each source path that begins a code span or a line is the end of a tracked path. Capitals are placeholders."""
    tracked = output("git", "ls-files").split()
    text = read(page)
    words = re.findall(r"`([^`\s]+)[^`\n]*`", BLOCK.sub("", text)) + re.findall(r"^ *(tests/\S+)", text, re.M)
    foreign = {"legacy.c"}  # of libraft
    source = r"(sim|models|analysis|reports|tests|scenarios|docs|\.ci)/[\w./*-]*|\w[\w/*-]*\.([ch]|def|sql)"
    for path in sorted({word for word in words if re.fullmatch(source, word)} - foreign):
        pattern = re.sub(r"[A-Z]{3,}", "*", path.rstrip("/"))
        forms = (pattern, f"*/{pattern}", f"{pattern}/*", f"{pattern}.md")
        yield any(fnmatch.filter(tracked, form) for form in forms), f"the path {path} does not exist"


def check_bugs(page: Path) -> Iterator[Result]:
    """The page of real bugs links to each scenario that expects a bug of real code."""
    if page != ROOT / "docs" / "real-bugs.md":
        return
    listed = {(page.parent / link).resolve() for link in LINK.findall(read(page))}
    for scenario in sorted([*ROOT.glob("scenarios/defects/*.yaml"), *ROOT.glob("scenarios/servers/*.yaml")]):
        text = read(scenario)
        if "class: defect" in text and re.search(r"^expect:\s+\{?violated", text, re.M):
            yield scenario.resolve() in listed, f"does not list {scenario.relative_to(ROOT)}"


def check_incoming(page: Path, squall: Path) -> Iterator[Result]:
    """The pages that other files and `squall explain` name exist. Generated pages have squall's other links."""
    if page != INDEX:
        return
    named = output("git", "grep", "-IoE", r"docs/[a-z0-9/-]+\.md(#[a-z0-9-]+)?", "--", ":!tests/released").split()
    items = output("git", "grep", "-oE", r"docs/(guides|reference|internals)/[a-z0-9-]+$", "--", "tests/runner").split()
    printed = [f"{word}:{link}" for word in re.findall(r"^\S+", output(squall, "list", "doubts"), re.M)
               for link in re.findall(r"\S+\.md\S*", output(squall, "explain", word))]
    yield bool(printed), "no doubt names a page"
    for mention in named + [f"{item}.md" for item in items] + printed:
        source, _, link = mention.partition(":")
        yield resolves(ROOT / "README.md", link), f"{source} names {link}, which does not exist"


def results(arguments: list[str]) -> Iterator[tuple[Path, Result]]:
    """Every test that the command line asks for, with its page."""
    if arguments[0] == "--links":
        for page in sorted(Path(arguments[1]).rglob("*.md")):
            yield from ((page, result) for result in check_links(page))
        return
    squall = Path(arguments[0]).resolve()
    tracked = output("git", "ls-files", "*.md")
    pages = [Path(name).resolve() for name in arguments[1:]] or [ROOT / name for name in tracked.split()]
    for page in pages:
        for checks in (check_title(page), check_links(page), check_length(page), check_listed(page), check_bugs(page),
                       check_incoming(page, squall), check_paths(page), check_commands(page, squall)):
            yield from ((page, result) for result in checks)


def place_of(page: Path, message: str) -> str:
    """The line of the page that has the command or the link of a message, or else its first line."""
    subject = re.match(r"the link (\S+) |(.*?)(?:: prints)?$", message, re.M)
    text = read(page)
    path = re.match(r"the path (\S+) ", message)
    offset = text.find(path[1] if path else f"]({subject[1]})" if subject[1] else f"$ {subject[2]}\n")
    return f"{os.path.relpath(page)}:{len(text[:offset + 1].splitlines()) or 1}"


def main() -> int:
    """Reports each case."""
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    for page, (is_ok, message) in results(sys.argv[1:]):
        if is_ok is None:
            report.skip(message, "the build omits the model process")
        else:
            report.check(is_ok, message, None if is_ok else place_of(page, message))
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
