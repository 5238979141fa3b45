#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws slow recoveries that do not depend on the load, and requires that none is called metastable.

    slow.py SQUALL [COUNT]

Most end during or soon after the mitigation, which an unfair comparison would credit. The same server with a real
loop must be metastable."""
import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))
import report  # noqa: E402

COUNT = 9
CAUSES = ('timer', 'backoff', 'replay')
SHARES = (1, 0.3, 0)  # with 0, the only sign is extra work
MODES = ('shed', 'retries-off', 'mix')
LONG_STALL_SEED = 6


def scenario_of(cause, seconds, share, mode):
    command = ['/usr/bin/python3', '-SB', str(HERE / 'slow_server.py'), cause, str(seconds), str(share)]
    stall = {'name': 'stall', 'kind': 'NodeChaos', 'action': 'pause', 'at': '4s', 'duration': '4s'}
    return {
        'squall': 2, 'name': 'slow', 'time': {'warmup': '0s', 'limit': '20s'},
        'system': {'model': 'process', 'nodes': 1, 'options': {
            'protocol': 'http', 'port': 8080, 'ready': {'port': 8080}, 'command': command, 'cpuPerRequest': '1ms'}},
        'load': {'users': {'rate': '5/s', 'arrivals': 'uniform'}},
        'client': {'timeout': '1s', 'deadline': 'none', 'retry': {'maxAttempts': 2 if mode == 'retries-off' else 1}},
        'seeds': f'{LONG_STALL_SEED}..{LONG_STALL_SEED}',
    } | ({'faultMix': True} if mode == 'mix' else {'faults': [stall], 'metastability': {'probe': mode}})


def check(squall, work, *case):
    (work / 'slow.yaml').write_text(json.dumps(scenario_of(*case)))
    result = subprocess.run([squall, 'run', 'slow.yaml', '--allow-processes', '--restart', '--jobs=1', '--recheck=0%',
                             '--format=json'], cwd=work, capture_output=True, text=True)
    outcome, = json.loads(result.stdout)['outcomes']
    reasons = [failure['reason'] for failure in outcome['failures']]
    print(*case, result.returncode, *reasons, sep='\t', flush=True)
    report.check(outcome['runs'] == 1 and ('metastable' in reasons) == (case[0] == 'loop'),
                 f'{case}: {outcome["answer"]["text"]}')


def main(squall, count=COUNT):
    rng = random.Random(1)
    with tempfile.TemporaryDirectory(dir=report.MEMORY) as work:
        cases = [('loop', 0, share, mode) for share, mode in zip(SHARES, ('shed', 'mix', 'retries-off'))]
        cases += [(CAUSES[i % 3], rng.randint(25, 110), SHARES[i // 3 % 3], rng.choice(MODES))
                  for i in range(int(count))]
        for case in cases:
            check(Path(squall).resolve(), Path(work), *case)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
