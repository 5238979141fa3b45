#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the confidence intervals of the estimator `decompose` on a service whose downtime is known
(tests/plugins/failover.c), for five distributions of the failover time.

* At least 93% of the 95% intervals must contain the true downtime. Each estimate has 40 episodes.
* With the episodes that the first estimate advises for +/-20%, the interval must be that narrow.

    intervals.py SQUALL [ESTIMATES]    200 estimates
"""
import json
import math
import os
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.dont_write_bytecode = True
sys.path.append(str(TESTS))
import report  # noqa: E402

FAILOVERS_PER_YEAR = 365.25 / 90
LONG_S = 12


def lognormal_mean(sigma):
    """The mean of a lognormal time with the median 1 s, limited to LONG_S."""
    normal = statistics.NormalDist()
    limit = math.log(LONG_S) / sigma
    return math.exp(sigma**2 / 2) * normal.cdf(limit - sigma) + LONG_S * normal.cdf(-limit)


# The name, the front end's options and the mean failover time.
DISTRIBUTIONS = [('constant', '{longPercent: 0}', 1.0), ('lognormal', '{sigmaPercent: 100}', lognormal_mean(1))] + [
    (f'{percent}% long', f'{{longPercent: {percent}}}', 1 + (LONG_S - 1) * percent / 100) for percent in (1, 3, 10)]


def estimate(squall, scenario, seeds, *options):
    command = [squall, 'run', scenario, f'--seed={seeds}', '--recheck=0%', '--jobs=1', '--restart', '--quiet',
               '--format=json=result.json', *options]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    return json.loads(Path('result.json').read_text(encoding='utf-8'))['outcomes'][0]['downtime']


def judge(squall, name, options, truth, rows):
    ranges = [row['seconds_per_year'] for row in rows]
    covered = sum(one['low'] <= truth <= one['high'] for one in ranges)
    values = [one['value'] for one in ranges]
    low, high = (statistics.median(one[end] for one in ranges) for end in ('low', 'high'))
    report.measured(covered >= 0.93 * len(rows), f'{name}: {covered} of {len(rows)} intervals contain {truth:.2f} s; '
                    f'the median interval is {low:.1f} to {high:.0f} s')
    error = statistics.stdev(values) / math.sqrt(len(values))
    report.measured(abs(statistics.fmean(values) - truth) <= 4 * error + 0.001 * truth,
                    f'{name}: the mean estimate is {statistics.fmean(values):.2f} s')
    advice = rows[0]['precision_advice']
    final = estimate(squall, 'failover.yaml', f'1001..{1000 + advice["seeds"]}',
                     f'--set=system.groups.front.options={options}',
                     f'--set=availability.episodes.count={advice["episodes_count"]}')[0]['seconds_per_year']
    half = max(final['high'] - final['value'], final['value'] - final['low']) / final['value']
    report.measured(half <= 0.2 and final['low'] <= truth <= final['high'],
                    f'{name}: the advised {advice["episodes_count"] * advice["seeds"]} episodes give +/-{half:.0%}')


def main():
    squall = os.path.abspath(sys.argv[1])
    count = int(sys.argv[2]) if len(sys.argv) > 2 else 200
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        subprocess.run(['cc', '-std=c23', '-O1', '-fPIC', '-shared', f'-I{TESTS.parent}/sim/include',
                        '-o', 'failover.so', TESTS / 'plugins/failover.c', '-lm'], check=True)
        scenario = (TESTS / 'plugins/failover.yaml').read_text(encoding='utf-8')
        sweep = ', '.join(options for _, options, _ in DISTRIBUTIONS)
        Path('failover.yaml').write_text(scenario, encoding='utf-8')
        Path('all.yaml').write_text(f'{scenario}sweep:\n  system.groups.front.options: [{sweep}]\n', encoding='utf-8')
        campaigns = [estimate(squall, 'all.yaml', seed) for seed in range(1, count + 1)]
        for (name, options, mean_s), rows in zip(DISTRIBUTIONS, zip(*campaigns)):
            judge(squall, name, options, FAILOVERS_PER_YEAR * mean_s, rows)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
