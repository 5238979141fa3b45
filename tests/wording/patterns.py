#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the patterns of the shell tests, without running them.

* A quoted string must not repeat three consecutive words of one of squall's messages. Assert on JSON, an error
  identifier or a snapshot instead.
* A negative pattern, `!PATTERN`, passes forever once its text is reworded. Each of its alternatives therefore needs a
  twin: a positive pattern that contains or matches it, or a matching line in a snapshot.

Neither rule applies to a command that ends with the comment `# not squall's wording`. Use it if the patterns match
only names, numbers or the output of another program.
"""
import re
import sys
from pathlib import Path
from typing import Iterator, NamedTuple

import reword

sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

EXEMPTION = "# not squall's wording"
DESCRIBING = {"bad", "echo", "fail", "holds", "printf"}  # their first argument is not a pattern
MATCHING = {"expect", "shows"}
WORD = r"""(?:'[^']*'|"(?:\\.|\$\((?:'[^']*'|"[^"]*"|[^()'"])*\)|[^"\\])*"|\\[^\n]|[^\s'"\\;&|()])+"""
TOKEN = re.compile(rf"""(?P<comment>#[^\n]*)|\\\n|(?P<end>[\n;&|()])|(?P<word>{WORD})""", re.DOTALL)
DOCUMENT = re.compile(r"""^([^\n'"]*(?:(?:'[^\n']*'|"[^\n"]*")[^\n'"]*)*?)"""
                      r"""(?<!<)<<-?['"]?([A-Z]+)['"]?([^\n]*\n)(.*?)^\2$""", re.M | re.S)


class Command(NamedTuple):
    place: str
    words: list[str]
    is_exempt: bool


def commands(name: str, script: str) -> Iterator[Command]:
    script = DOCUMENT.sub(lambda match: match[1] + match[3] + "\n" * match[4].count("\n"), script)
    words: list[str] = []
    line, is_exempt = 0, False
    for token in TOKEN.finditer(script + "\n"):
        if token["word"]:
            line = line if words else script.count("\n", 0, token.start()) + 1
            words.append(token["word"])
        is_exempt |= token["comment"] == EXEMPTION
        if token["end"] and words:
            yield Command(f"{name}:{line}", words, is_exempt)
            words, is_exempt = [], False


def phrases(text: str) -> set[str]:
    """Returns each run of three words that has a common English word. Such runs are neither keys nor names."""
    runs = re.findall(r"(?<![\w%\\.-])(?=([A-Za-z]+ [a-z]+ [a-z]+)(?![\w-]))", text)
    return {run for run in runs if not set(run.lower().split()).isdisjoint(reword.WORDS)}


def quotations(command: Command, messages: set[str]) -> set[str]:
    words = [word for before, word in zip([""] + command.words, command.words) if before not in DESCRIBING]
    return set() if command.is_exempt or "skip" in command.words else messages & set().union(*map(phrases, words))


def patterns(command: Command) -> list[str]:
    """Returns the arguments between `expect` or `shows` and `--`, without their quotes."""
    start = next((at + 1 for at, word in enumerate(command.words) if word in MATCHING), len(command.words))
    words = command.words[start:] + ["--"]
    return [word[1:-1] if word[0] in "'\"" else word for word in words[:words.index("--")]]


def alternatives(pattern: str) -> list[str]:
    return re.findall(r"(?:\\.|\[[^]]*\]|\((?:\\.|[^()]|\([^()]*\))*\)|[^|])+", pattern)


def has_twin(pattern: str, positives: str) -> bool:
    try:
        return pattern in positives or re.search(pattern.lstrip("^").rstrip("$"), positives) is not None
    except re.error:
        return False


def problems(all_commands: list[Command], messages: set[str], snapshots: str) -> Iterator[tuple[str, str]]:
    positive = [pattern for command in all_commands for pattern in patterns(command) if pattern[:1] != "!"]
    positives = "\n".join([snapshots, *positive])
    for command in all_commands:
        for phrase in sorted(quotations(command, messages))[:1]:
            yield command.place, f"'{phrase}' quotes a message of squall"
        for pattern in patterns(command):
            for part in alternatives(pattern[1:]) if pattern[:1] == "!" and not command.is_exempt else ():
                if not has_twin(part, positives):
                    yield command.place, f"no case matches '{part}', so the negative pattern may never fail"


def check_examples() -> None:
    for count, script in (
        (1, "expect 2 'error: the file is missing' -- run"),
        (1, "holds 'a text' grep -q \\\n 'file is missing' log"),
        (0, "holds 'the file is missing' true # the file is missing"),
        (0, f"expect 0 'the file is missing' -- run {EXEMPTION}"),
        (0, "cat <<'END'\nit's 'the file is missing'\nEND"),
        (1, "expect 0 '!gone' -- run gone"),
        (1, "expect 0 '!here|gone' -- run\nshows '^here: '"),
        (0, "expect 0 '!here|^stored [0-9]' -- run\nshows '^here: '"),
    ):
        found = list(problems(list(commands("example", script)), phrases("%s: the file is missing"), "stored 4"))
        report.check(len(found) == count, f"{script!r} has the problems {found}")


def main() -> int:
    check_examples()
    prose, kept = reword.read_sources()
    examples = "\n".join(path.read_text() for path in reword.ROOT.glob("models/example/*.c"))  # a user's plugins
    messages = phrases("\n".join(prose)) - phrases("\n".join([*kept, examples]))
    all_commands = [command for path in sorted(reword.ROOT.glob("tests/**/*.sh"))
                    for command in commands(str(path.relative_to(reword.ROOT)), path.read_text())]
    snapshots = "\n".join(path.read_text() for path in reword.ROOT.glob("tests/cli/snapshots/*.txt"))
    for place, text in problems(all_commands, messages, snapshots):
        report.check(False, text, place)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
