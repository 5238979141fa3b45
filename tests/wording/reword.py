#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies a build and rewords squall's English in the copy, without compiling.

Every test must pass with the copy if SQUALL_UPDATE_SNAPSHOTS=1 is set. A test that fails then quotes a message
outside a snapshot, or squall parses one of its own messages.

The messages are the string literals of this source tree, so BUILD must be up to date. Each common word of a message
becomes another word of the same length. The choice depends on the message. Keys, quoted names and verdict words stay.
"""
import argparse
import random
import re
import shutil
import sys
from pathlib import Path
from typing import Iterator

ROOT = Path(__file__).resolve().parents[2]
SOURCES = ("sim", "analysis", "reports", "models")
REWORDED = ("squall", "unit")
COPIED = ("squall-load", "libvoidstar.so")  # squall looks for these beside its real path

# Literals that look like English and must stay: file, literal, reason. Both patterns are searched for.
EXCEPTIONS = (
    (r"/signature(_phrases|_stored)?\.[ch]", "", "failure signatures are released, and old results are parsed"),
    (r"sim/input/|sim/spec/doubt\.def", r"## (Spellings of values|File systems)|^Not tested$",
     "links name these headings"),
    (r"analysis/results/store\.c", r"^\w+(, \w+)+$", "lists of SQL columns"),
    (r"/(facts|cause)_stored\.c", "", "old results are parsed"),
    (r"models/merging/", r"^(first edition|nothing yet|key %llu|%llu requests|%llu transaction%s)$",
     "commit messages reach digests"),
    (r"sim/process/(preload|loader|arch)/", "", "programs read this text, for example in /proc"),
    (r"sim/process/deploy/(fatal_line|sanitizer_report)\.c", "", "matches the output of runtimes and sanitizers"),
    (r"sim/process/host/refusals\.c|sim/campaign/differences\.c", r"^%s in %s$|^(cpuid in|rdrand or)",
     "the subjects of stored notes"),
    (r"sim/host/traffic/|sim/worker/story/message_text\.c", r"^an empty reply$|^\{script with $",
     "the names of errors and requests"),
    (r"sim/import/deployment/connection_cases\.c", r"^\0?local sizes|^sum\(\)", "Lua and shell scripts"),
    (r"sim/process/deploy/session\.c", r"^if \[", "a shell script"),
    (r"sim/process/protocol/postgres_transaction\.c", r"^no encryption$", "matches PostgreSQL"),
    (r"sim/process/protocol/etcd\.c", r"^(authentication|user name) is |^revision (of|in) |^not supported for ",
     "matches etcd's errors"),
    (r"analysis/results/software_rows\.h", "cpuid", "the stored description of a host's CPU"),
    (r"sim/input/redaction\.c|sim/base/host_view\.h", r"# (Secrets|The files)", "marks of stored scenarios"),
    (r"analysis/claims/changes\.c", r"^downtime of %s$", "the name of a claim in JSON"),
    (r"analysis/outcome/findings\.h", r"^(no crash|a crash|a power loss|a disk fault)", "the groups of runs in JSON"),
    (r"analysis/fleet/data_loss\.c", r"^\0lost disks$", "a cause in JSON"),
    (r"analysis/answer/answer_checks\.c", r"^out of memory$", "matches a failure signature"),
    (r"sim/spec/versions\.h|analysis/answer/", r"^\0 or $|^%s or %s$", "the same strings join the values of `library`"),
    (r"analysis/metastability/loop_cause\.c", r"^with(out)? the \w+$", "the names of stored gauges"),
    (r"sim/spec/operations\.h", "", "the names of stored metrics"),
    (r"sim/process/protocol/", r"\r\n|^Ready to|^ became |^require\w+ revision|^(requested )?lease (not|already)",
     "wire protocols and servers' logs"),
    (r"sim/input/source\.c|analysis/check/statement\.c", r"^mapping values|^no such |^expected ':'$",
     "matches libyaml and SQLite"),
    (r"sim/input/|sim/cli/main\.c", r"^( [\w.]+)+ $", "lists of keys and of commands, and the syntax of predicates"),
    (r"sim/cli/new/templates\.def", r"^Will it|^Does my store", "`squall new` accepts these questions as names"),
    (r"reports/", r"participant ", "Mermaid syntax"),
    (r"sim/import/script\.c", r"^(as|if|for) [A-Za-z ]+$", "JavaScript keywords"),
    (r"sim/cli/help/synonyms\.def", "", "words that users search for"),
    (r"sim/search/shrink\.[ch]", r"^# |^\0 '%s', seed", "the first line marks a file that squall shrink may replace"),
    (r"sim/input/schema_docs\.c", r"^\d.*\|", "spellings of values that squall reads"),
    (r"reports/html/", r"^no long$", "CSS classes"),
    (r"reports/tap\.c", r"^not $", "TAP syntax"),
    (r"sim/debug/disk_history\.c", r"\nfrom ", "commands of git fast-import"),
)

SQL = r"\b(SELECT|FROM|WHERE|INSERT|CREATE|UPDATE|DELETE|PRAGMA|JOIN|VALUES|AND|AS|BY|CASE|WHEN|THEN|INTEGER|TEXT)\b"
GNUPLOT = (r"(^|\n) ?(set|unset|s?plot) |\b(linecolor|linewidth|linestyle|textcolor|notitle|rotate by|using [\d(%])"
           r"|\b(at|from|to) (graph|screen|first)\b"
           r"|\bwith (yerror|lines\b|linespoints|points\b|boxes|filledcurves|labels|steps\b)")
YAML = r"(^|\n) *(squall: \d|- (run|uses): |kind: |apiVersion: )|^\w+ [<>]=? \d"
SCRIPT = r"function ?\w*\(|=>|\b(const|var|let) \w+ ?=|[{;][a-z-]+:\S|\$\(|^#!|COMP_LINE"
CODE = re.compile("|".join((GNUPLOT, SQL, YAML, SCRIPT)))

WORDS = """
    an as at be by do if in is it no of on or so to up all and any are but can did for had has how its may nor not one
    out own per see the too two use was who why yet you also been both does each ends file from give have into last lost
    made many more most must need none once only runs same such than that them then they this took used uses were what
    when will with about after again being could every first found given gives later least needs never other since still
    takes their there these those under until where which while whose would before cannot during either longer number
    remove should starts within already another because between changed earlier instead missing nothing program results
    several stopped unknown without contains expected requests scenario different directory operation
""".split()
BY_LENGTH = {length: [word for word in WORDS if len(word) == length] for length in map(len, WORDS)}
# A word of a sentence, or a span that stays: a quotation, a tag or a flow mapping. A word before a colon may be a key.
# The last word of a string stays too, because the linker may store a name such as "last" as the end of a longer string.
WORD = re.compile(r"""(?<![A-Za-z])'[^']*'|"[^"]*"|`[^`]*`|<[a-z/][^>]*>?|^[^<]*">|\{[^}]*\}"""
                  r"""|(?<![^\s(>])([A-Za-z][a-z]+)(?=[\s<)]|[,.;?](?!\S))""")

STRING = r'"(?:\\.|[^"\\\n])*"'
# Comments and character constants are matched so that their quotes start no string.
TOKEN = re.compile(rf"/\*.*?\*/|//[^\n]*|'(?:\\.|[^'\\\n])+'"
                   rf"|((?:\b[A-Z]\w+\s+)?{STRING}(?:[\s\\]*(?:{STRING}|[A-Z]\w+\b(?!\()))*)", re.DOTALL)
MACRO = "\0"
# The name of a random stream decides its values, and so reaches digests.
STREAM = re.compile(r"\b(?:rng_stream|hash_text)\([^;]*")


def literals(source: str) -> Iterator[str]:
    """Yields the concatenated literals as Latin-1 text. MACRO stands for a part such as PRIu64."""
    for token in TOKEN.finditer(source):
        if token[1]:
            parts = re.findall(rf"{STRING}|\w+", token[1])
            yield "".join(unescape(part[1:-1]) if part[0] == '"' else MACRO for part in parts)


def unescape(text: str) -> str:
    text = re.sub(r"\\(?:u([0-9a-fA-F]{4})|(.))", lambda escape: chr(int(escape[1], 16)).encode().decode("latin-1")
                  if escape[1] else "?" if escape[2] == "?" else escape[0], text)
    return text.encode("latin-1").decode("unicode_escape")


def read_sources() -> tuple[set[str], set[str]]:
    """Returns the literals that may be reworded, and those that must stay."""
    prose: set[str] = set()
    kept: set[str] = set()
    paths = (path for folder in SOURCES for path in (ROOT / folder).rglob("*") if path.suffix in (".c", ".h", ".def"))
    for path in paths:
        exceptions = [text for file, text, _ in EXCEPTIONS if re.search(file, str(path.relative_to(ROOT)))]
        source = path.read_text("latin-1")
        kept.update(name for call in STREAM.findall(source) for name in literals(call))
        for literal in literals(source):
            stays = " " not in literal or CODE.search(literal) or any(re.search(text, literal) for text in exceptions)
            # The compiler turns printf("text\n") into puts("text").
            (kept if stays else prose).update((literal, literal.removesuffix("\n")))
            if stays:  # the name in a #define looks like the first part of its value
                kept.add(literal.removeprefix(MACRO))
    return prose - kept, kept


def find_messages(image: str, prose: set[str]) -> dict[str, int]:
    """Returns the offset of each message. Of equal strings the last is squall's: the unit tests are linked first."""
    strings = {match[0]: match.start() for match in re.finditer(r"(?<=\0)[^\0-\x08]{4,}(?=\0)", image)}
    patterns = ["(?s:.*)".join(map(re.escape, literal.split(MACRO))) for literal in prose
                if MACRO in literal and re.search("[a-z] [a-z]", literal)]
    with_macros = re.compile("|".join(patterns))
    return {text: offset for text, offset in strings.items()
            if text in prose or (" " in text and with_macros.fullmatch(text) and not CODE.search(text))}


def reword(message: str, kept: set[str], seed: int) -> str:
    generator = random.Random(f"{seed} {message}")
    # The linker may store a literal that must stay as the end of this message.
    end = next((at for at in range(len(message)) if message[at:] in kept), len(message))

    def replace(match: re.Match[str]) -> str:
        word = (match[1] or "").lower()
        if word not in WORDS or match.end() > end:
            return match[0]
        other = generator.choice([other for other in BY_LENGTH[len(word)] if other != word])
        return other if match[0].islower() else other.capitalize()

    return WORD.sub(replace, message)


def read_only_data(image: bytes) -> slice:
    """Returns the place of the section .rodata in a little-endian ELF64 file."""
    def number(offset: int, size: int) -> int:
        return int.from_bytes(image[offset:offset + size], "little")

    headers = [number(0x28, 8) + 64 * index for index in range(number(0x3c, 2))]
    names = number(headers[number(0x3e, 2)] + 24, 8)
    header = next(header for header in headers if image.startswith(b".rodata\0", names + number(header, 4)))
    return slice(number(header + 24, 8), number(header + 24, 8) + number(header + 32, 8))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, metavar="BUILD", help="the executables' directory, such as build/release")
    parser.add_argument("copy", type=Path, metavar="COPY", help="a directory beside BUILD, such as build/reworded")
    parser.add_argument("--count", type=int, metavar="N", help="reword only N messages, and print them")
    parser.add_argument("--seed", type=int, default=1, help="selects the messages and the new words")
    parser.add_argument("--list", action="store_true", help="print each message and its new text")
    arguments = parser.parse_args()
    build, copy = arguments.build.resolve(), arguments.copy.resolve()
    if copy.parent != build.parent or copy == build or not (build / "squall").is_file():
        parser.error("BUILD must contain squall, and COPY must be another directory beside it, so that it finds share/")
    marker = copy / "reworded"
    if copy.exists() and not marker.exists():
        parser.error(f"{copy} exists and is not a reworded copy")
    shutil.rmtree(copy, ignore_errors=True)
    copy.mkdir()
    marker.touch()

    prose, kept = read_sources()
    chosen: dict[str, str] = {}
    for path in sorted(build.iterdir()):  # squall comes before unit, and decides the messages of both
        if path.name not in REWORDED + COPIED:
            (copy / path.name).symlink_to(path)
            continue
        shutil.copy(path, copy)
        if path.name in COPIED:
            continue
        image = bytearray(path.read_bytes())
        section = read_only_data(bytes(image))
        offsets = find_messages(image[section].decode("latin-1"), prose)
        if path.name == "squall":
            changed = [(old, new) for old in sorted(offsets) if (new := reword(old, kept, arguments.seed)) != old]
            if arguments.count is not None:
                changed = random.Random(arguments.seed).sample(changed, arguments.count)
            chosen = dict(changed)
        for old in chosen.keys() & offsets.keys():
            start = section.start + offsets[old]
            image[start:start + len(old)] = chosen[old].encode("latin-1")
        (copy / path.name).write_bytes(image)
        print(f"{arguments.copy / path.name}: reworded {len(chosen.keys() & offsets.keys())} messages")
    if arguments.list or arguments.count is not None:
        for old, new in chosen.items():
            print(f"- {old!r}\n+ {new!r}")
    return 0 if chosen else 1


if __name__ == "__main__":
    sys.exit(main())
