#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the three tiers: their recorded CPU times stay within the budgets, and each contains the one before it.

It reads times.txt and measures nothing. Record a new item with `tests/run NAME --save-times`."""
import sys
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])
import report  # noqa: E402
from runner import selection, suites  # noqa: E402

CI_OVERHEAD_S = 450  # the builds with warm caches, and idle cores
BUDGETS_S = {'check': 600, 'ci': 2400 - CI_OVERHEAD_S}
# CI needs a long test of each of these.
SAMPLED = (*selection.AREAS, 'server', 'docker', 'controllers', 'sanitized/cli/pods', 'scenario/released')
BEFORE_RELEASE = ('soak-too-long', 'soak/breaks', 'soak/fresh/13', 'soak/reworded', 'soak/judged-linear', 'soak/theory')


def main():
    items = suites.items('build/release')

    def names(*words):
        return {item.name for item in selection.select(items, words)}

    for tier, budget_s in BUDGETS_S.items():
        total_s = sum(selection.seconds_of(item) for item in selection.select(items, [tier]))
        print(f'{tier}: {total_s:.0f} of {budget_s} CPU seconds')
        report.check(total_s <= budget_s, f'{tier} takes {total_s:.0f} CPU seconds. Move items to a later tier')
    release = selection.select(items, ['release'])
    untimed = sum(item.tier == 'soak' and not item.seconds for item in release)
    print(f'release: {sum(item.seconds for item in release):.0f} CPU seconds, and {untimed} soak items without a time')
    report.check(names('check') < names('ci') < names('all') < names('release'), 'a tier lacks items of the one before')
    report.check(names('smoke', 'check', 'sample') == names('ci'), 'the phases of .ci/run do not add up to ci')
    report.check(names(*BEFORE_RELEASE) < names('release'), 'release lacks long tests')
    for word in SAMPLED:
        report.check(bool(names(word) & names('sample')), f'sample.txt has no item of {word}')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
