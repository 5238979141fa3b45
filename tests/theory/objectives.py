#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the change that squall recommends first, and checks the chance of a missed month.

    objectives.py SQUALL"""
import json
import math
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

MONTH_H, BUDGET_H, MONTHS = 720, 0.72, 40000
ANY = [{'name': 'web', 'needed': 'any'}]
ZONES = {'count': 2, 'mttf': '8760h', 'mttr': '2h'}
DB = {'name': 'db', 'mttf': '2160h', 'mttr': '4h', 'inZones': True}


def calculated(nodes, db=0, **keys):
    groups = [{'name': name, 'model': 'server', 'nodes': count} for name, count in (('web', nodes), ('db', db))]
    rates = {'mttf': '2160h', **({} if 'repair' in keys else {'mttr': '4h'})}
    return {'system': {'groups': groups} if db else {'model': 'server', 'nodes': nodes},
            'availability': {**rates, **keys}}


def measured(model, nodes, options, client, **keys):
    return {**calculated(nodes, estimator='decompose', **keys), 'client': client,
            'system': {'model': model, 'nodes': nodes, 'options': options},
            'load': {'users': {'rate': '10/s', 'arrivals': 'uniform'}}}


FAILOVER = {'route': 'round-robin', 'timeout': '1s', 'deadline': '5s', 'retry': {'maxAttempts': 4}}
BRIEF = {'route': 'leader', 'timeout': '100ms', 'deadline': '300ms'}
BUSY = {'serviceTime': '125ms', 'serviceLaw': 'deterministic', 'queueLimit': 3, 'uses': 'time'}
SYSTEMS = [
    ('more-replicas', calculated(3, crews=1)),
    ('faster-repair', calculated(3, services=[{'name': 'web', 'needed': 'all'}])),
    ('faster-failover', calculated(5, services=[{'name': 'web', 'failover': '30s'}])),
    ('more-replicas', {**calculated(3), 'system': {'groups': [{'name': 'web', 'model': 'server', 'nodes': 3}]}}),
    ('faster-repair', calculated(3, repair='4h', services=[{'name': 'web', 'needed': 'all'}])),
    ('faster-repair', calculated(3, zones={**ZONES, 'count': 1})),
    ('faster-repair', calculated(3, groups={**ZONES, 'count': 1})),
    ('faster-repair', calculated(3, groups=[{'name': 'power', 'count': 1, 'mttf': '1y', 'repair': {'mean': '2h'}}])),
    ('third-zone', calculated(3, 3, services=ANY, zones=ZONES, nodeGroups=[DB])),
    ('more-replicas', calculated(3, 1, services=ANY, nodeGroups=[{**DB, 'needed': 'any'}])),
    ('more-replicas', measured('server', 2, {}, FAILOVER)),
    ('more-replicas', measured('server', 2, BUSY, FAILOVER)),
    ('more-replicas', measured('raft', 3, {}, BRIEF)),
    ('pre-vote', measured('raft', 3, {}, {}, mttr='1h')),  # each further node adds rejoins
    ('pre-vote', measured('raft', 5, {}, {}, mttr='2h')),
    ('faster-failover', measured('raft', 3, {'electionTimeout': '4s', 'preVote': True}, BRIEF, mttr='5m')),
    ('faster-repair', measured('quorum', 6, {'replicas': 3, 'readQuorum': 2, 'writeQuorum': 2}, FAILOVER))]


def run(scenario, *options):
    with tempfile.TemporaryDirectory() as work:
        Path(work, 's.yaml').write_text(json.dumps({'squall': 2, 'name': 's', 'seeds': 1, **scenario}))
        done = subprocess.run([os.path.abspath(sys.argv[1]), 'run', 's.yaml', '-j1', '--recheck=0%', '--format=json',
                               *options], cwd=work, capture_output=True, text=True)
    return (json.loads(done.stdout)['outcomes'] or sys.exit(done.stderr))[0]


def check_saving(change, scenario):
    before = run(scenario)
    best = before['savings'][0]
    after = run(scenario, '--set', best['setting'])
    saved = before['downtime'][0]['seconds_per_year']['value'] - after['downtime'][0]['seconds_per_year']['value']
    predicted = best['seconds_per_year']
    is_close = abs(saved - predicted) <= predicted / 4 or best['low'] <= saved <= best['high']
    report.measured(best['change'] == change and is_close,
                    f'{best["setting"]} saves {saved:.1f} s, predicted {predicted:.1f} s')


def simulated(parts, failing):
    """The share of missed months. `parts` has the MTTF and MTTR of each, and `failing` gets those that are down."""
    draw, events, costs, down = random.Random(1), [], [0.0] * MONTHS, set()
    for part, means in enumerate(parts):
        now, turn = 0, 0
        while (now := now - means[turn % 2] * math.log(1 - draw.random())) < MONTHS * MONTH_H:
            events.append((now, part))
            turn += 1
    events.sort()
    for (now, part), (end, _) in zip(events, events[1:]):
        down ^= {part}
        share = failing(down)
        while share and now < end:
            month = int(now // MONTH_H)
            until = min(end, (month + 1) * MONTH_H)
            costs[month] += share * (until - now)
            now = until
    return sum(cost > BUDGET_H for cost in costs) / MONTHS


def poisson(count, mean):
    return math.exp(-mean) * mean**count / math.factorial(count)


def check_chance(name, scenario, truth, tolerance):
    chance = run(scenario)['error_budgets'][0]['miss_chance']
    report.measured(abs(chance / truth - 1) < tolerance, f'{name}: {chance:.3%} of the months, truly {truth:.3%}')


def is_stack_down(down):
    web, db = (sum(first + i not in down and 6 + i % 2 not in down for i in range(3)) for first in (0, 3))
    return web < 1 or db < 2


def main():
    for change, scenario in SYSTEMS:
        check_saving(change, scenario)
    # The budget is exceeded if fewer repairs fit into it than failures into the rest of the month (Takács).
    failures = (MONTH_H - BUDGET_H) / 240
    check_chance('exponential repairs', calculated(1, mttf='240h', mttr='10m'),
                 sum(poisson(n, failures) * poisson(k, BUDGET_H * 6) for n in range(40) for k in range(n)), 0.01)
    check_chance('constant repairs', calculated(1, mttf='240h', repair='10m'),
                 1 - sum(poisson(n, failures) for n in range(5)), 0.01)
    check_chance('majority', calculated(3, mttf='500h'), simulated([(500, 4)] * 3, lambda down: len(down) > 1), 0.08)
    check_chance('shared zones', dict(SYSTEMS)['third-zone'],
                 simulated([(2160, 4)] * 6 + [(8760, 2)] * 2, is_stack_down), 0.08)
    twice = {**FAILOVER, 'route': 'random', 'retry': {'maxAttempts': 2}}
    check_chance('partial outages', measured('server', 3, {}, twice),
                 simulated([(2160, 4)] * 3, lambda down: (len(down) / 3)**2), 0.08)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
