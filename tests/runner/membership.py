#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that no test is forgotten by the test runner.

1. The full suite, `tests/run release`, must run every test file, except those in RUN_BY_HAND. Test files are scripts
   that call `finish`, C files with unit tests, and scenarios (see KINDS).
2. Every entry in the runner's list of tests (suites.py) must be in that suite, unless it only repeats one of the
   suite's entries with more or fewer seeds. An entry that takes turns with others counts in every release, and
   suites_test.py checks that its turn comes. The entries that only `make check-change` runs count too.
3. Every entry must be in an area, which is a group of tests for one part of squall (areas.py).

For example, a new script tests/cli/foo.sh that ends with `finish` fails this check, because the runner does not look
for scripts there. In tests/cli/kernel/, the runner finds it, and the check passes."""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])
import report  # noqa: E402
from runner import areas, inputs, selection, suites, units  # noqa: E402
from runner.item import ROOT, Item  # noqa: E402

# How to recognize a test: by its path, and by a line of its text. A script ends with `finish`.
KINDS = (
    (r'tests/.*\.sh', r'^finish\b(?!\()'),
    (r'tests/.*\.py', r'^ {0,8}(?!def )(\S.*[ (])?(report\.)?finish\(\)'),
    (r'tests/.*\.c', units.DECLARATION.pattern),
    (r'(scenarios|tests/bugs(?!/base/))/.*\.yaml|scenarios/(compose|kubernetes)/.*\.yml', r'^squall:'),
)
# These need more than a checkout on one machine. docs/internals/testing.md says how to run them.
RUN_BY_HAND = {
    'tests/process/maelstrom.py': 'it needs a checkout of Maelstrom',
    'tests/platform/arm64_example.sh': 'it runs in an arm64 guest',
    'tests/platform/arm64_features.sh': 'it runs in an arm64 guest',
    f'tests/unit/{units.OTHER_ARCHITECTURE}': 'it is in a tier on the other architecture',
}


def test_files() -> Iterator[str]:
    for path in inputs.source_files():
        lines = [line for place, line in KINDS if re.fullmatch(place, path)]
        if any(re.search(line, (ROOT / path).read_text(errors='replace'), re.M) for line in lines):
            yield path


def problems(items: list[Item], files: list[str]) -> Iterator[str]:
    """Each text begins with its item or file."""
    release = selection.select(items, ['release'])
    release += [item for item in items if item.is_deferred or item.tier == 'change']
    names = {item.name for item in release}
    run = {word for item in release for word in (item.source, *item.command)}
    for item in items:
        if item.name not in names and item.repeats not in names:
            yield f'{item.name} is in no tier'
        if not areas.of_file(item.home()):
            yield f'{item.name} is in no area. Add its directory to tests/runner/areas.py'
    for path in sorted(set(files) - run - set(RUN_BY_HAND)):
        yield f'{path} is in no tier. Move a topic to tests/cli/AREA/, or add an item to tests/runner/suites.py'


def main() -> int:
    files = list(test_files())
    found = list(problems(suites.items('build/release'), files))
    report.check(bool(files), 'no test was found')
    report.check_each([], found)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
