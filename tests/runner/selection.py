# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects items by tier, name or place, divides them into shards, and orders them."""
import collections
import dataclasses
import fnmatch
import os

from runner import areas, change
from runner.item import ROOT

SETS = {
    'quick': lambda item: item.tier == 'quick',
    'check': lambda item: item.tier in ('quick', 'check'),
    'smoke': lambda item: item.is_smoke,
    'sample': lambda item: item.tier == 'sample',
    'ci': lambda item: item.is_smoke or item.tier in ('quick', 'check', 'sample'),
    'extra': lambda item: item.tier in ('sample', 'extra'),
    'all': lambda item: item.tier not in ('soak', 'change'),
    'soak-too-long': lambda item: item.is_too_long,
    'reworded': lambda item: item.is_reworded,
    'release': lambda item: item.tier != 'change' and not item.repeats and not item.is_deferred,
}
CHANGE_S = 1200  # the budget of `change`. The related tests get what the others leave.
AREAS = [f'area/{area}' for area in areas.DIRECTORIES]
SECONDS_UNLISTED = 0.45  # the mean of the items that are too short to be listed in times.txt
SECONDS_UNLISTED_SOAK = 100  # a guess for a soak item that was never timed, which only orders items and fills shards


def by_name(items, word):
    """A name also selects what is below it: `cli` selects cli/run, and `unit/arena` selects unit/arena.TEST."""
    found = [item for item in items if item.name.startswith((f'{word}/', f'{word}.'))
             or fnmatch.fnmatchcase(item.name, word)]
    return found or [single for item in items if hasattr(item, 'single') and (single := item.single(word))]


def by_place(items, word):
    path, _, line = word.partition(':')
    path = os.path.relpath(os.path.abspath(path), ROOT) if os.path.exists(path) else path
    found = [item for item in items if item.source == path]
    if not line.isdigit():
        return [] if line else found
    if path.endswith('.c'):
        return [single for item in found if (single := item.single_at(int(line)))]
    if path.endswith('.sh'):
        return [dataclasses.replace(item, name=f'{item.name}:{line}', line=int(line)) for item in found]
    return found


def within(ranked, budget_s):
    """Returns each item in turn that still fits into the budget."""
    chosen = []
    for item in ranked:
        if seconds_of(item) <= budget_s:
            budget_s -= seconds_of(item)
            chosen.append(item)
    return chosen


def related_tests(items):
    """Returns the long tests that are related to the change, the best for their time first."""
    def has_fixed_cost(item):
        """The lints and the other builds take minutes with empty caches."""
        return not item.is_smoke and not any(target.startswith('build-') for target in item.targets)

    weights = change.related(item for item in items if item.tier in ('sample', 'extra') and has_fixed_cost(item)
                             and not item.reads_records)
    return sorted((item for item in items if item.name in weights),
                  key=lambda item: (-weights[item.name] / seconds_of(item), item.name))


def change_tests(items):
    fixed = [item for item in items if SETS['check'](item) or item.tier == 'change']
    return fixed + within(related_tests(items), CHANGE_S - sum(map(seconds_of, fixed)))


CHANGE_SETS = {'change': change_tests, 'related': related_tests}


def select(items, words):
    """Raises LookupError for a word that selects nothing."""
    chosen = {}
    for word in words:
        if word in SETS:
            found = [item for item in items if SETS[word](item)]
        elif word in CHANGE_SETS:
            found = CHANGE_SETS[word](items)
        elif word in AREAS:
            area = word.removeprefix('area/')
            found = [item for item in items if SETS['all'](item) and area in areas.of_file(item.home())]
        else:
            # A pattern such as `*raft*` must not start campaigns that take hours.
            is_explicit = word.startswith(('soak', 'rotation', 'change'))
            candidates = [item for item in items if is_explicit or SETS['all'](item)]
            found = by_name(candidates, word.rstrip('/')) or by_place(candidates, word)
        if not found:
            raise LookupError(f"'{word}' selects no test. `tests/run all --list` prints the names")
        chosen.update((item.name, item) for item in found)
    return list(chosen.values())


def singles(items, names):
    """Returns the single unit tests and cases among the names. A name that no longer exists is left out."""
    whole = {item.name: item for item in items}
    found = []
    for name in set(names) - set(whole):
        script, _, line = name.partition(':')
        if script in whole and line.isdigit():
            found.append(dataclasses.replace(whole[script], name=name, line=int(line)))
        else:
            found += [item for item in by_name(items, name) if item.name == name]
    return found


def seconds_of(item):
    return item.seconds or (SECONDS_UNLISTED_SOAK if item.tier == 'soak' else SECONDS_UNLISTED)


def in_order(items):
    """The longest item starts first. One that runs alone starts last, when it has the least to wait for."""
    return sorted(items, key=lambda item: (item.is_alone, -seconds_of(item), item.name))


def shard(items, index, count):
    """Returns shard `index` of 1..count. The shards take about equally long, and are the same on every machine.

    Each tier is divided by itself, with and without `smoke`. An item then has one shard in all phases of CI."""
    shards = [[] for _ in range(count)]
    loads = collections.defaultdict(lambda: [0] * count)
    for item in in_order(items):
        own = loads[item.tier, item.is_smoke]
        lightest = own.index(min(own))
        shards[lightest].append(item)
        own[lightest] += seconds_of(item)
    return shards[index - 1]
