#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches real servers for their metastable failures, with nothing but the fault mix.

NAME.yaml must fail as metastable, and NAME-fixed.yaml must not in the same seeds. For example, redis-resync needs one
full resync to start its loop, and its fixed form has a larger output buffer."""
import argparse
import json
import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parent), str(HERE.parent / 'replicas')]
import replicas  # noqa: E402
import report  # noqa: E402

PSYCOPG = '/usr/lib/python3/dist-packages/psycopg2'
REQUIREMENTS = {
    'kvrocks-full-sync': ('kvrocks',),
    'nats-redelivery': ('nats-server',),
    'postgres-reconnects': ('postgres', PSYCOPG),
    'raft-snapshots': replicas.REQUIREMENTS['raft'],
    'redis-resync': replicas.REDIS,
    'web-retries': ('nginx', 'postgres', PSYCOPG),
}


def search(options, work, name):
    """Returns the reasons of the failures. One seed at a time costs only what is needed for the first finding."""
    reasons, cpu_s, seed = set(), 0, None
    for seed in options.seeds:
        out = work / f'{name}-{seed}'
        cpu_s += replicas.simulate(options.squall, HERE / f'{name}.yaml', out, f'--seed={seed}')[1]
        outcome, = json.loads((out / 'outcome.json').read_text())['outcomes']
        reasons |= {failure['reason'] for failure in outcome['failures']}
        if 'metastable' in reasons:
            break
    print(name, seed, ','.join(sorted(reasons)) or '-', f'{cpu_s:.0f}', sep='\t', flush=True)
    return reasons


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('squall', type=os.path.abspath, metavar='SQUALL')
    parser.add_argument('names', nargs='*', metavar='NAME', help='the default is all systems')
    parser.add_argument('--seeds', type=int, nargs='+', default=range(1, 9))
    parser.add_argument('--keep', type=Path, metavar='DIR', help='keep the outputs in DIR')
    options = parser.parse_args()
    print('system', 'last_seed', 'failures', 'cpu_s', sep='\t')
    with report.workspace(options.keep, report.MEMORY) as work:
        for name in options.names or REQUIREMENTS:
            if missing := [program for program in REQUIREMENTS[name] if not replicas.is_installed(program)]:
                report.skip(f'{name} was not run', f'{missing[0]} is not installed')
            elif name != 'raft-snapshots' or replicas.build_raft_server():
                report.check('metastable' in search(options, work, name), f'{name}: the loop was not found')
                report.check(search(options, work, f'{name}-fixed').isdisjoint({'metastable', 'degraded'}),
                             f'{name}-fixed has a loop')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
