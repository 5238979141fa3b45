#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the change that `make check-change` checks: its parent commit, its draws, and the long tests related to it.

    change.py     prints the parent commit

The parent is the commit in BASE, or else the last commit whose program differs from that of the working tree.

A test is related if the change edits it, or if it was committed together with code that the change edits. The commit
that wrote an edited line counts most, and a commit with few tests says more about each than one with many. For example,
an edit of a condition in the rule for recovery runs the topic that got a case when that condition was added."""
import collections
import os
import re
import sys
from collections.abc import Iterable
from pathlib import Path

if __name__ == '__main__':
    sys.path[0] = str(Path(__file__).resolve().parents[1])
from runner.inputs import SNAPSHOTS  # noqa: E402
from runner.item import Item  # noqa: E402
from runner.programs import git  # noqa: E402

PROGRAM = ('sim', 'models', 'analysis', 'reports', 'Makefile')
RECENT_COMMITS = 5  # of an edited file
EDITED_WEIGHT, LINE_WEIGHT, FILE_WEIGHT = 100, 1, 0.1
HUNK = re.compile(r'^@@ -(\d+)(?:,(\d+))? ', re.M)


def parent() -> str:
    last = git('log', '-1', '--format=%H', '--', *PROGRAM).strip()
    name = os.environ.get('BASE') or ('HEAD' if git('status', '--porcelain', '--', *PROGRAM) else f'{last}^')
    if not (commit := git('rev-parse', '--verify', '--quiet', f'{name}^{{commit}}').strip()):
        raise LookupError(f"git has no commit '{name}' to compare with. Set BASE=COMMIT")
    return commit


def number() -> int:
    """Each commit gets other draws and samples, and the same ones on every machine."""
    return int(git('rev-parse', 'HEAD')[:12], 16)


def authors_of_edits(base: str, path: str) -> set[str]:
    """Returns the commits that wrote the edited lines of a file, and the lines beside them."""
    hunks = HUNK.findall(git('diff', '--unified=1', base, '--', path))
    ranges = [f'-L{first},+{count or 1}' for first, count in hunks if count != '0']
    lines = git('blame', '-lsw', '--root', *ranges, base, '--', path).splitlines() if ranges else []
    return {line.split()[0] for line in lines}


def weights_of_files(base: str) -> collections.Counter[str]:
    edited = git('diff', '--name-only', '--no-renames', base).splitlines()
    edited += git('ls-files', '--others', '--exclude-standard').splitlines()
    commits: collections.Counter[str] = collections.Counter()
    for path in (path for path in edited if path.startswith(PROGRAM)):
        commits.update(dict.fromkeys(authors_of_edits(base, path), LINE_WEIGHT))
        commits.update(dict.fromkeys(git('rev-list', f'-{RECENT_COMMITS}', base, '--', path).split(), FILE_WEIGHT))
    weights = collections.Counter(dict.fromkeys(edited, EDITED_WEIGHT))
    for commit, weight in commits.items():
        tests = git('diff-tree', '-r', '--name-only', '--no-commit-id', commit, '--', 'tests', 'scenarios').splitlines()
        weights.update({path: weight / len(tests) for path in tests})
    return weights


def files_of(item: Item) -> set[str]:
    """An item with a scenario or a unit test as its source shares its script with many others."""
    own = item.source or item.home()
    return {own, f'{SNAPSHOTS}{Path(own).stem}.txt'} if item.name.startswith('cli/') else {own}


def related(items: Iterable[Item]) -> dict[str, float]:
    """Returns the weight of each related item, by its name."""
    weights = weights_of_files(parent())
    return {item.name: weight for item in items if (weight := sum(weights[path] for path in files_of(item)))}


if __name__ == '__main__':
    try:
        print(parent())
    except LookupError as error:
        sys.exit(str(error))
