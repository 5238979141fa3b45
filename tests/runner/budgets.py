#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the three tiers: their recorded CPU times stay within the budgets, and each contains the one before it.

    budgets.py [RECORDS]

It reads times.txt and measures nothing. With the directory of the runner's records, it instead checks that file: no
item may have taken over twice its listed time. Record an item with `tests/run NAME --save-times`."""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])
import report  # noqa: E402
from runner import fingerprint, inputs, releases, selection, suites, turns  # noqa: E402
from runner.item import Item  # noqa: E402
from runner.records import Records  # noqa: E402

CI_OVERHEAD_S = 450  # the builds with warm caches, and idle cores
BUDGETS_S = {'check': 600, 'ci': 2400 - CI_OVERHEAD_S}
RELATED_S_MIN = 150  # of `change`
RELEASE_S = 19000
PARTS, PART_S = 4, 5400  # an hour on two cores that are a quarter idle
LONG_S = 100  # such an item of a release needs a row in long.txt
# These test squall's commands and their text with short simulations, so any change of squall runs them again.
ABOUT_COMMANDS = ('cli/', 'docs/', 'verdicts/sample')
# CI needs a long test of each of these.
SAMPLED = (*selection.AREAS, 'server', 'docker', 'controllers', 'sanitized/cli/pods')
BEFORE_RELEASE = ('soak-too-long', 'soak/breaks', 'soak/fresh/13', 'soak/reworded', 'soak/judged-linear', 'soak/theory')
NOISE_S = 20  # hosts differ more in one short item than in the median of all
# Empty caches multiply the time of a script that runs the lints, Go's compiler or make.
USES_CACHE = re.compile(r'\bgo\W+build\b|\bmake\W+(-|[A-Z]+=)|tests/tidy/')


def uses_cache(item: Item) -> bool:
    scripts = [word for word in item.command if word.startswith('tests/')]
    return any(USES_CACHE.search(f'{path}\n{inputs.code_of(path)}') for path in scripts)


def overruns(items: list[Item], records: Records, scale: float) -> Iterator[str]:
    """Only a pass that is still valid counts. Another one may be of an older test, or of a build with sanitizers."""
    fingerprints = fingerprint.Fingerprints(items, 'build/release', records.directory / 'hashes')
    for item in items:
        result = records.load(item.name)
        if not result or result.failures or (item.tier == 'soak' and not item.seconds and item.repeats):
            continue
        taken_s = scale * result.cpu_s
        if taken_s > 2 * item.seconds + NOISE_S and not uses_cache(item) and result.key == fingerprints.of(item):
            yield (f'{item.name} took {taken_s:.0f} CPU seconds, but times.txt has {item.seconds:g}. '
                   f'Run "tests/run {item.name} --recorded --save-times"')


def check_records(items: list[Item], records: Records) -> int:
    if scale := suites.host_scale(records):
        print(f'a CPU second of this host counts as {scale:.2f}')
        report.check_each(['times.txt'], overruns(items, records, scale))
    else:
        report.skip('times.txt', 'too few items have a record')
    return report.finish()


def check_release(number: int) -> None:
    """The reworded tests count with their longest time."""
    items = suites.items('build/release', releases.Release(number, None))
    release = selection.select(items, ['release'])
    total_s = sum(map(selection.seconds_of, release))
    part_s = max(sum(map(selection.seconds_of, selection.shard(release, 1 + i, PARTS))) for i in range(PARTS))
    report.measured(total_s <= RELEASE_S and part_s <= PART_S, f'release {number}: {total_s:.0f} of {RELEASE_S} CPU '
                    f'seconds, and {part_s:.0f} of {PART_S} in its longest part')
    whole = {item.repeats: item.name for item in items if turns.plan_of(item.name) == 'part'}
    long = [item for item in release if item.seconds >= LONG_S]
    report.check_each(['long.txt'], [f'{item.name} needs a row in tests/runner/long.txt' for item in long
                                     if not turns.plan_of(whole.get(item.name, item.name))])
    report.check_each(['keys'], [f'{item.name} would run again after any change. Give it `covers` or `keeps_runs`'
                                 for item in long if item.targets and not item.covers and not item.keeps_runs
                                 and not item.name.startswith(ABOUT_COMMANDS)])


def main():
    items = suites.items('build/release')
    if sys.argv[1:]:
        return check_records(items, Records(sys.argv[1]))

    def names(*words):
        return {item.name for item in selection.select(items, words)}

    def total_of(*words: str) -> float:
        return sum(selection.seconds_of(item) for item in selection.select(items, words))

    for tier, budget_s in BUDGETS_S.items():
        total_s = total_of(tier)
        print(f'{tier}: {total_s:.0f} of {budget_s} CPU seconds')
        report.check(total_s <= budget_s, f'{tier} takes {total_s:.0f} CPU seconds. Move items to a later tier')
    related_s = selection.CHANGE_S - total_of('check', 'change/')
    report.measured(related_s >= RELATED_S_MIN, f'change: {related_s:.0f} CPU seconds are left for related tests')
    for turn in range(turns.COUNT):
        check_release(releases.current().number + turn)
    print(', '.join(f'{word}: {total_of(word):.0f}' for word in ('quick', 'smoke', 'sample', 'extra', 'all')))
    covered = names('release') | {item.name for item in items if item.is_deferred or turns.plan_of(item.name) == 'part'}
    report.check(names('check') < names('ci') < names('all') < covered, 'a tier lacks items of the one before')
    report.check(names('smoke', 'check', 'sample') == names('ci'), 'the phases of .ci/run do not add up to ci')
    report.check(names(*BEFORE_RELEASE) < covered, 'release lacks long tests')
    for word in SAMPLED:
        report.check(bool(names(word) & names('sample')), f'sample.txt has no item of {word}')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
