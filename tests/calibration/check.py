#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that simulated nodes are unavailable after a partition for as long as real ones. For each
case of measured.csv, the median over several seeds of cut.yaml must lie between the 5th and the
95th percentile of the times that measure.py found.

    check.py SQUALL
"""
import collections
import concurrent.futures
import csv
import os
import statistics
import subprocess
import sys
import tempfile
from typing import NamedTuple

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402

SEEDS = 15
HERE = os.path.dirname(os.path.abspath(__file__))
CUT_AT_S = 10  # in cut.yaml
STRUCK = {
    'follower': ['mode=one', 'selector={role: follower}'],
    'leader': ['mode=one', 'selector={role: leader}'],
    'all': ['mode=each', 'selector={}'],
    'killed': ['mode=one', 'selector={role: follower}', 'kind=NodeChaos', 'action=kill'],
}
NEVER = float('inf')


class Case(NamedTuple):
    """As in measured.csv."""

    pre_vote: str
    cut_off: str
    cut_s: float


class Back(NamedTuple):
    """Seconds from the end of the cut until the first and the last node applied an entry."""

    first: float
    last: float


def measured() -> dict[Case, list[Back]]:
    """Of the nodes that were cut off."""
    times = collections.defaultdict(list)
    with open(os.path.join(HERE, 'measured.csv'), encoding='utf-8') as file:
        for row in csv.DictReader(line for line in file if not line.startswith('#')):
            case = Case(row['pre_vote'], row['cut_off'], float(row['cut_s']))
            times[case].append(Back(float(row['again_s']), float(row['all_again_s'])))
    return times


def simulated(squall: str, case: Case, seed: int, patience_s: float, folder: str) -> Back:
    """Of all nodes."""
    end_s = CUT_AT_S + case.cut_s
    has_pre_vote = 'true' if case.pre_vote == 'yes' else 'false'
    settings = [f'faults.cut.{setting}' for setting in (f'duration={case.cut_s:g}s', *STRUCK[case.cut_off])]
    settings += [f'time.limit={end_s + patience_s:.0f}s', f'system.options.preVote={has_pre_vote}']
    command = [squall, 'replay', os.path.join(HERE, 'cut.yaml'), '--seed', str(seed), '--out', folder]
    command += ['--trace=text', f'--from={end_s:g}s', *(f'--set={setting}' for setting in settings)]
    text = subprocess.run(command, check=False, capture_output=True, text=True).stdout
    times: dict[str, float] = {}
    for line in text.splitlines():
        if ' apply ' in line:
            time_s, _, node = line.split()[:3]
            times.setdefault(node, float(time_s) - end_s)
    return Back(min(times.values(), default=NEVER), max(times.values()) if len(times) == 3 else NEVER)


def holds(name: str, times: list[float], real: list[float]) -> None:
    """Reports one case."""
    median = statistics.median(times)
    bounds = statistics.quantiles(real, n=20, method='inclusive')
    is_within = bounds[0] <= median <= bounds[-1]
    report.measured(is_within, f'{name} after {median:.2f} s, really {bounds[0]:.2f} to {bounds[-1]:.2f} s')


def main() -> int:
    """All cases."""
    squall = os.path.abspath(sys.argv[1])
    with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for case, real in measured().items():
            patience_s = max(back.last for back in real) + 5
            jobs = [pool.submit(simulated, squall, case, seed, patience_s, folder) for seed in range(1, SEEDS + 1)]
            times = [job.result() for job in jobs]
            name = f'{case.cut_off}, {case.cut_s:g} s, pre-vote {case.pre_vote}:'
            # Where one was cut off, the others apply all the time, and it is the last.
            holds(f'{name} back', [back.last for back in times], [back.last for back in real])
            if case.cut_off == 'all':
                first = [back.first for back in times]
                holds(f'{name} the first of them', first, [back.first for back in real])
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
