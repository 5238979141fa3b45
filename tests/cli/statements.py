#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws a sweep, runs it, and checks the answer against the results file or a closed form.

    statements.py curve|rates|recovery SEED"""
import json
import math
import random
import sqlite3
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / 'scenarios'))
import readable  # noqa: E402

YEAR_S = 365.25 * 86400


def draw_curve(rng):
    sweep = [('system.nodes', rng.sample(range(1, 9), rng.randint(2, 6))),
             ('availability.estimator', rng.choice([['exact'], ['exact', 'is'], ['is', 'exact']])),
             ('availability.repair.mean', rng.sample(['1h', '5h', '20h'], rng.choice([1, 1, 2])))]
    rng.shuffle(sweep)
    return {'system': {'model': 'server', 'nodes': 3}, 'sweep': dict(sweep),
            'availability': {'life': {'mean': '100h'}, 'repair': {'mean': '1h'}, 'estimator': 'exact'}}


def draw_rates(rng):
    sweep = [('system.options.errors', [f'{n}%' for n in rng.sample(range(80), rng.choice([2, 3, 7, 45]))]),
             ('client.retry.maxAttempts', rng.sample([1, 2, 3], rng.randint(1, 3)))]
    rng.shuffle(sweep)
    return {'system': {'model': 'server', 'nodes': 1}, 'time': {'warmup': '0s', 'limit': '2s'},
            'load': {'users': {'rate': '30/s'}}, 'sweep': dict(sweep),
            'thresholds': {'success': [f'rate > {rng.choice([1, 70])}%']}}


def draw_recovery(rng):
    probe = rng.choice([{'kind': 'retries-off'}, {'kind': 'shed', 'to': '10%'}])
    return {'system': {'model': 'server', 'nodes': 1,
                       'options': {'uses': 'time', 'serviceTime': '40ms', 'queueLimit': 100}},
            'time': {'warmup': '2s', 'limit': '40s'}, 'load': {'users': {'rate': '10/s'}},
            'client': {'timeout': '1s', 'deadline': 'none', 'retry': {'backoff': 'none'}},
            'faults': [{'name': 'stall', 'kind': 'NodeChaos', 'action': 'pause', 'at': '5s', 'duration': '4s'}],
            'metastability': {'probe': probe},
            'sweep': {'client.retry.maxAttempts': [1, rng.randint(4, 6)],
                      'faults.stall.duration': rng.sample(['3s', '5s', '8s'], 2)}}


def true_value(kind, database, label):
    def select(sql):
        return database.execute(f'{sql} JOIN cell USING(cell_id) WHERE label = ?', [label]).fetchall()
    if kind == 'rates':
        return select('SELECT 1.0 * sum(ok) / sum(offered) FROM run')[0][0]
    if kind == 'recovery':
        times = dict(select('SELECT arm, arm.recovery_ns FROM arm JOIN run USING(run_id)'))
        return next((times[arm] / 1e9 for arm in ('trigger', 'doubled') if times.get(arm) is not None), None)
    settings = dict(select('SELECT name, value FROM cell_param'))
    nodes, repair_h = int(settings['system.nodes']), int(settings['availability.repair.mean'][:-1])
    up = 100 / (100 + repair_h)
    return YEAR_S * sum(math.comb(nodes, k) * up**k * (1 - up)**(nodes - k) for k in range(nodes // 2 + 1))


def check_statement(statement, truths, scenario, text):
    kind, figure = statement['kind'], statement['figure']
    value = truths[figure['cell']]
    if kind in ('least', 'most'):
        assert value == (min if kind == 'least' else max)(truths.values())
        assert figure['position'] in text
    elif kind == 'more':
        assert value > truths[statement['other']['cell']]
    elif kind == 'mitigation':
        assert value is None and statement['name'] == scenario['metastability']['probe']['kind']
    else:
        assert kind in ('value', 'recovered-after') and value is not None
        assert figure['text'] in text or value < 1e-3


def main(kind, seed):
    name = f'{kind}-{seed}'
    draw = {'curve': draw_curve, 'rates': draw_rates, 'recovery': draw_recovery}[kind]
    scenario = {'squall': 2, 'name': name, 'seeds': 1, **draw(random.Random(name))}
    Path(f'{name}.yaml').write_text(json.dumps(scenario))
    run = subprocess.run(['squall', 'run', f'{name}.yaml', '-j1', '--recheck', '0%', '--format', f'json={name}.json'],
                         stdout=subprocess.PIPE, encoding='utf-8', check=False)
    print(json.dumps(scenario), run.stdout)
    assert run.returncode in (0, 1, 99)
    outcome = json.loads(Path(f'{name}.json').read_text())['outcomes'][0]
    answer, database = outcome['answer'], sqlite3.connect(f'out/{name}/results.sqlite')
    truths = {}
    for figure in answer['figures']:
        truth = truths[figure['cell']] = true_value(kind, database, outcome['cells'][figure['cell']]['label'])
        assert figure['value'] == truth or math.isclose(figure['value'], truth, rel_tol=1e-5), (figure, truth)
    assert len(truths) == math.prod(len(values) for key, values in scenario['sweep'].items() if 'estimator' not in key)
    kinds = [statement['kind'] for statement in answer['statements']]
    assert kinds
    for statement in answer['statements']:
        check_statement(statement, truths, scenario, answer['text'])
    if kind == 'curve' and len(scenario['sweep']['availability.repair.mean']) == 1:
        values = list(truths.values())
        assert kinds.count('more') == sum(after > before for before, after in zip(values, values[1:]))
        assert ('least' in kinds) == ('more' in kinds)
    if kind == 'recovery':
        assert ('mitigation' in kinds) == (None in truths.values())
    assert not (faults := list(readable.faults(run.stdout, outcome))), faults


if __name__ == '__main__':
    main(*sys.argv[1:])
