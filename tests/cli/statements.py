#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws a sweep, runs it, and checks the answer against the results file or a closed form.

    statements.py curve|variants|rates|range|latency|recovery SEED"""
import json
import math
import random
import re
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


def draw_variants(rng):
    """Two services, or many curves, are compared at one replica count."""
    scenario = draw_curve(rng)
    services = rng.choice([['any', 'majority'], ['majority', 'any'], ['majority']])
    scenario['availability']['services'] = [{'name': name, 'needed': name} for name in services]
    scenario['sweep']['availability.repair.mean'] = [
        f'{n}h' for n in rng.sample(range(1, 30), rng.choice([2, 3]) if len(services) > 1 else 6)]
    return scenario


def draw_latency(rng):
    return {'system': {'model': 'server', 'nodes': 1}, 'time': {'warmup': '0s', 'limit': '2s'},
            'load': {'users': {'rate': '5/s'}}, 'thresholds': {'latency': ['max < 1s']},
            'sweep': {'system.options.serviceTime': [f'{n}ms' for n in rng.sample([2, 9, 40, 150], 2)]}}


def draw_rates(rng):
    sweep = [('system.options.errors', [f'{n}%' for n in rng.sample(range(80), rng.choice([2, 3, 7, 45]))]),
             ('client.retry.maxAttempts', rng.sample([1, 2, 3], rng.randint(1, 3)))]
    rng.shuffle(sweep)
    return {'system': {'model': 'server', 'nodes': 1}, 'time': {'warmup': '0s', 'limit': '2s'},
            'load': {'users': {'rate': '30/s'}}, 'sweep': dict(sweep),
            'thresholds': {'success': [f'rate > {rng.choice([1, 70])}%']}}


def draw_range(rng):
    """The service time has both a lower and an upper limit, and its values are in any order and unit."""
    times = [f'{n}ms' if n % 2 else f'{n * 1000}us' for n in rng.sample([2, 5, 11, 22, 45, 90, 181], rng.randint(3, 6))]
    limits = [f'max < {rng.choice([1, 8, 33, 70, 400])}ms'] + rng.choice([[], ['max > 4ms'], ['max > 17ms']])
    return {'system': {'model': 'server', 'nodes': 1, 'options': {'serviceLaw': 'deterministic'}},
            'time': {'warmup': '0s', 'limit': '2s'}, 'load': {'users': {'rate': '4/s', 'arrivals': 'uniform'}},
            'thresholds': {'latency': limits}, 'sweep': {'system.options.serviceTime': times}}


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


def true_value(kind, database, label, variant):
    def select(sql):
        return database.execute(f'{sql} JOIN cell USING(cell_id) WHERE label = ?', [label]).fetchall()
    if kind == 'rates':
        return select('SELECT 1.0 * sum(ok) / sum(offered) FROM run')[0][0]
    if kind in ('latency', 'range'):
        return select('SELECT max(p99_ns) / 1e9 FROM window JOIN run USING(run_id)')[0][0]
    if kind == 'recovery':
        times = dict(select('SELECT arm, arm.recovery_ns FROM arm JOIN run USING(run_id)'))
        return next((times[arm] / 1e9 for arm in ('trigger', 'doubled') if times.get(arm) is not None), None)
    settings = dict(select('SELECT name, value FROM cell_param'))
    nodes, repair_h = int(settings['system.nodes']), int(settings['availability.repair.mean'][:-1])
    up = 100 / (100 + repair_h)
    needed = 1 if variant.startswith("'any'") else nodes // 2 + 1
    return YEAR_S * sum(math.comb(nodes, k) * up**k * (1 - up)**(nodes - k) for k in range(needed))


def key_of(figure):
    return figure['cell'], figure['variant']


def check_meeting(outcome, truths, meets):
    """The decision has exactly the configurations that meet the requirement, and leads the answer."""
    answer = outcome['answer']
    assert answer['meeting'] == sorted(cell for (cell, _), truth in truths.items() if meets(truth))
    assert answer['text'].startswith(answer['decision'])


def check_range(outcome, truths, scenario):
    """The decision names the ends of the range, and the next figure is that of a neighbor."""
    limits = [(sign, int(value[:-2]) / 1000) for _, sign, value in map(str.split, scenario['thresholds']['latency'])]
    check_meeting(outcome, truths, lambda truth: all((truth < limit) == (sign == '<') for sign, limit in limits))
    answer = outcome['answer']
    cells = [cell for cell, _ in sorted(truths, key=truths.get)]
    places = [i for i, cell in enumerate(cells) if cell in answer['meeting']]
    if not places:
        assert not re.search(r'\d', answer['decision'])
        return
    first, last = places[0], places[-1]
    inner = {i for i, is_inner in ((first, first > 0), (last, last + 1 < len(cells))) if is_inner}
    assert set(re.findall(r'\d+[mu]s', answer['decision'])) == {
        outcome['cells'][cells[i]]['label'].split('=')[1] for i in inner or (first, last)}
    if inner:
        assert [statement['figure']['cell'] for statement in answer['statements'] if statement['kind'] == 'value'] == [
            cells[i] for i in (first - 1, last + 1) if 0 <= i < len(cells)]


def check_statement(statement, truths, scenario, text):
    kind, figure = statement['kind'], statement['figure']
    value = truths[key_of(figure)]
    if kind in ('least', 'most'):
        assert value is None or math.isclose(value, (min if kind == 'least' else max)(truths.values()), rel_tol=1e-9)
    elif kind == 'more':
        assert value > truths[key_of(statement['other'])]
    elif kind == 'factor':
        assert math.isclose(float(statement['name']), value / truths[key_of(statement['other'])], rel_tol=0.05)
    elif kind == 'mitigation':
        assert value is None and statement['name'] == scenario['metastability']['probe']['kind']
    elif kind == 'open':
        assert math.isclose(value, truths[key_of(statement['other'])], rel_tol=0.5)
    elif kind in ('recovered-after', 'main-cause'):
        assert value is not None
    else:
        assert kind == 'value' and value is not None
        assert figure['text'] in text or value < 1e-3


def main(kind, seed):
    name = f'{kind}-{seed}'
    draw = {'curve': draw_curve, 'variants': draw_variants, 'rates': draw_rates, 'latency': draw_latency,
            'range': draw_range, 'recovery': draw_recovery}[kind]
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
        label = outcome['cells'][figure['cell']]['label']
        truth = truths[key_of(figure)] = true_value(kind, database, label, figure['variant'])
        tolerance = 0.02 if kind in ('latency', 'range') else 1e-5  # latencies are stored in histograms
        assert figure['value'] == truth or math.isclose(figure['value'], truth, rel_tol=tolerance), (figure, truth)
    services = len(scenario.get('availability', {}).get('services', ['majority']))
    assert len(truths) == services * math.prod(
        len(values) for key, values in scenario['sweep'].items() if 'estimator' not in key)
    kinds = [statement['kind'] for statement in answer['statements']]
    assert kinds
    for statement in answer['statements']:
        check_statement(statement, truths, scenario, answer['headline'])
    if kind == 'curve' and len(scenario['sweep']['availability.repair.mean']) == 1:
        values = list(truths.values())
        assert kinds.count('more') == sum(after > before for before, after in zip(values, values[1:]))
        assert 'least' in kinds
    if kind == 'rates':
        limit = int(re.search(r'\d+', scenario['thresholds']['success'][0])[0]) / 100
        check_meeting(outcome, truths, lambda truth: truth > limit)
    if kind == 'range':
        check_range(outcome, truths, scenario)
    if kind == 'latency':
        assert 'factor' in kinds
    if kind == 'recovery':
        assert ('mitigation' in kinds) == (None in truths.values())
    assert not (faults := list(readable.faults(run.stdout, outcome))), faults


if __name__ == '__main__':
    main(*sys.argv[1:])
