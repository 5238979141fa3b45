#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the tutorial. Writes its files, runs its commands in page order, and compares their output
and diagrams with the page. `…` matches the rest of a line or, alone, any number of lines.

    tutorial.py SQUALL
"""
import os
import re
import subprocess
import sys
import tempfile

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PAGE = os.path.join(ROOT, "TUTORIAL.md")
END = "--- end of command ---"
BLOCK = re.compile(r"^```(\w+) ?(\S*)\n(.*?)^```$", re.M | re.S)


def commands(text: str) -> list[tuple[str, str]]:
    """Each command of a console block, with what it should print."""
    parts = re.split(r"^\$ (.*)\n", text, flags=re.M)[1:]
    return list(zip(parts[::2], parts[1::2]))


def script() -> str:
    """The whole page as a script: one shell, as for a reader."""
    lines = []
    for kind, name, text in BLOCK.findall(open(PAGE, encoding="utf-8").read()):
        if kind == "console":
            lines += [f"{{ {command}; }} 2>&1\necho '{END}'" for command, _ in commands(text)]
        elif kind == "mermaid":
            lines.append(f"cat {name} 2>&1\necho '{END}'")
        elif kind == "diff":
            lines.append(f"patch -s {name} <<'END_OF_DIFF'\n{text}END_OF_DIFF")
        elif name:
            lines.append(f"cat >{name} <<'END_OF_FILE'\n{text}END_OF_FILE")
    return "\n".join(lines)


def matches(wanted: str, printed: str) -> bool:
    """Is this what the page says, but for what it leaves out?"""
    pattern = re.escape(wanted)
    pattern = re.sub(r"^…\\\n", r"(?:.*\\n)*?", pattern, flags=re.M)
    return re.fullmatch(pattern.replace("…", ".*"), printed) is not None


def run(squall: str) -> list[str]:
    """What each command prints, in a folder that looks like the checkout."""
    with tempfile.TemporaryDirectory() as folder:
        for name in ("sim", "models", "scenarios"):
            os.symlink(os.path.join(ROOT, name), os.path.join(folder, name))
        os.makedirs(os.path.join(folder, "build", "release"))
        os.symlink(os.path.abspath(squall), os.path.join(folder, "build", "release", "squall"))
        environment = {**os.environ, "LC_ALL": "C.UTF-8"}
        command = ["sh", "-c", script()]
        done = subprocess.run(command, cwd=folder, env=environment, check=False, capture_output=True, text=True)
        sys.stderr.write(done.stderr)
        return done.stdout.split(END + "\n")[:-1]


def main() -> int:
    """Compares what each command prints."""
    printed = iter(run(sys.argv[1]))
    page = open(PAGE, encoding="utf-8").read()
    passed = failed = 0
    for kind, name, text in BLOCK.findall(page):
        shown = commands(text) if kind == "console" else [(f"cat {name}", text)] if kind == "mermaid" else []
        for command, wanted in shown:
            real = next(printed, "(was not run)\n")
            if matches(wanted, real):
                passed += 1
                continue
            failed += 1
            print(f"FAIL {command}: prints\n{real}instead of\n{wanted}")
    print(f"{passed} passed, {failed} failed")
    return 0 if failed == 0 and passed > 0 else 1


if __name__ == "__main__":
    sys.exit(main())
