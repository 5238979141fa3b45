# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how much of each long item a release runs, from the rows of long.txt. Four releases run everything.

For example, release 10 has the turn 3. It runs the items of that turn, and omits those of the turns 1, 2 and 4. Of
`collapses/all`, whose row says `part`, it runs the third quarter as `rotation/collapses/all`."""
import dataclasses
import fnmatch
import zlib
from collections.abc import Iterable, Iterator

from runner.item import ROOT, Item

COUNT = 4
PLANS = dict(line.split()[:2] for line in (ROOT / 'tests/runner/long.txt').read_text().splitlines()
             if line and not line.startswith('#'))
assert set(PLANS.values()) <= {'whole', 'part', 'spread', *(str(1 + turn) for turn in range(COUNT))}
PATTERNS = [name for name in PLANS if '*' in name]


def plan_of(name: str) -> str:
    """Returns '' for an item without a row."""
    return PLANS.get(name) or next((PLANS[pattern] for pattern in PATTERNS if fnmatch.fnmatchcase(name, pattern)), '')


def apply(items: Iterable[Item], release_number: int) -> Iterator[Item]:
    """Marks the items that wait for another release, and adds this release's parts."""
    turn = 1 + release_number % COUNT
    for item in items:
        plan = plan_of(item.name)
        if plan == 'spread':
            plan = str(1 + zlib.crc32(item.name.encode()) % COUNT)
        if plan == 'part':
            name = f'rotation/{item.name.removeprefix("soak/")}'
            yield dataclasses.replace(item, repeats=name)
            yield dataclasses.replace(item, name=name, tier='soak',
                                      command=('env', f'SQUALL_TEST_PART={turn}/{COUNT}', *item.command))
        else:
            yield dataclasses.replace(item, is_deferred=True) if plan.isdigit() and int(plan) != turn else item
