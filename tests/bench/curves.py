#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the CPU time of each recipe's availability curve, in seeds of the plain recipe.

    curves.py SQUALL [RECIPE...]

A curve only adds failure rates and three sizes. If $RESULTS is set, that directory keeps the results."""
import json
import os
import resource
import subprocess
import sys
import tempfile
from pathlib import Path

SERVERS = Path(__file__).resolve().parents[2] / 'scenarios/servers'
SEEDS = 20
CURVES = {
    'etcd': ('system', [1, 3, 5]),
    'redis-sentinel': ('system.groups.redis', [1, 2, 3]),
    'redis-cluster': ('system.groups.redis', [6, 8, 10]),
    'nats': ('system.groups.nats', [1, 3, 5]),
    'patroni': ('system.groups.db', [2, 3, 4]),
    'galera': ('system.groups.db', [1, 3, 5]),
    'mongodb': ('system.groups.db', [1, 3, 5]),
}


def run(path, out, *options):
    """Returns the CPU seconds and the outcome."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run([sys.argv[1], 'run', path, '--allow-processes', '-j1', '--recheck=0%', '--restart',
                           '--format=json', f'--out={out}', *options], capture_output=True, text=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    outcomes = json.loads(done.stdout or '{}').get('outcomes')
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, outcomes[0] if outcomes else None


def measure(name, work):
    group, sizes = CURVES[name]
    recipe, path = SERVERS / f'{name}.yaml', work / f'{name}-curve.yaml'
    plain_s, plain = run(recipe, work / name, f'--seed=1..{SEEDS}')
    if plain is None:
        print(f'{name}: not run')
        return
    path.write_text(json.dumps({'squall': 2, 'extends': str(recipe), 'name': path.stem,
                                'availability': {'mttf': '90d', 'mttr': '4h'}, 'sweep': {f'{group}.nodes': sizes}}))
    curve_s, curve = run(path, work / path.stem)
    print(f'{name}: {curve_s:.0f} CPU s, or {curve_s / plain_s * SEEDS:.0f} seeds. {curve["answer"]["text"]}',
          flush=True)


if __name__ == '__main__':
    with tempfile.TemporaryDirectory() as directory:
        for chosen in sys.argv[2:] or CURVES:
            measure(chosen, Path(os.environ.get('RESULTS', directory)))
