#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""No default is kinder than production.

A number decides a plain scenario, and a twin that writes what production would do. If the plain one passes, the twin
must not fail. The twins have:

  cpu      the CPU cost of a request and of a start, timed natively
  queue    an unlimited queue
  client   a client process that nothing restarts
  writes   a threshold on the writes that the final reads miss
"""
import argparse
import collections
import hashlib
import json
import os
import random
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import collapses  # noqa: E402
import report  # noqa: E402
from verdicts import CROSSED, FAIL, PASS, UNKNOWN, VERDICTS, has_programs, parse_numbers  # noqa: E402

SERVER = str(Path(__file__).with_name('defaults_server.py').resolve())
ROUNDS_TIMED = 10000
DRAWS_WITH_BOTH_RESULTS = 20  # so many must include a twin that passes and one that fails


def rounds_per_ms():
    def seconds():
        start = time.thread_time()
        hashlib.pbkdf2_hmac('sha512', b'word', b'salt', ROUNDS_TIMED)
        return time.thread_time() - start
    return ROUNDS_TIMED / 1000 / sorted(seconds() for _ in range(7))[3]


def program(role, **environment):
    options = {'command': ['/usr/bin/python3', '-S', SERVER, role], 'environment': environment}
    options |= {'protocol': 'client', 'copies': 2} if role == 'client' else {
        'protocol': 'http', 'port': 80, 'ready': {'port': 80}}
    return {'model': 'process', 'nodes': 1, 'options': options}


def fault(action, at_s, duration_s, **more):
    return {'name': action, 'kind': 'NodeChaos', 'action': action, 'at': f'{at_s}s', 'duration': f'{duration_s}s',
            **more}


def draw_cpu(rng):
    request_ms, start_ms = rng.choice([(2, 0), (8, 0), (20, 0), (0, 300), (0, 1500)])
    speed = rounds_per_ms()
    limit_ms = round(max(request_ms, start_ms) * rng.choice([0.3, 0.7, 1.5, 4, 10]))
    plain = {'time': {'warmup': '0s', 'limit': '14s' if start_ms else '3s'},
             'system': program('server', REQUEST=round(request_ms * speed), START=round(start_ms * speed)),
             'load': {'users': {'rate': f'{rng.choice([10, 20, 30])}/s', 'arrivals': 'poisson'}},
             'faults': [fault('kill', 2, 0.05)] if start_ms else [],
             'thresholds': ({'outage': [f'max < {limit_ms + 200}ms']} if start_ms
                            else {'latency': [f'p(90) < {limit_ms + 1.5}ms']})}
    # A later start stands for the computation, so that earlier releases can run the twin too.
    twin = {'faults': [fault('kill', 2, 0.05 + start_ms / 1000)]} if start_ms else {}
    system = program('server')
    system['options']['cpuPerRequest'] = f'{request_ms + 0.2}ms'
    return plain, {**plain, **twin, 'system': system}


def draw_queue(rng):
    service_ms = rng.choice([2, 4])
    system = rng.choice([
        {'model': 'sqlite-single', 'nodes': 1, 'host': {'cpu': {'perMessage': f'{service_ms}ms'}}},
        {'model': '../tools/queue.so', 'nodes': 1, 'host': {'cpu': {'perMessage': f'{service_ms}ms'}}},
        {'model': 'process', 'nodes': 1, 'host': {'cpu': {'perMessage': f'{service_ms}ms'}},
         'options': {'command': ['../tools/queue', '0'], 'protocol': 'http', 'port': 80, 'ready': {'port': 80}}}])
    rate = rng.choice([100, 400, 600]) // service_ms // (4 if system['model'] == 'process' else 1)
    plain = {'time': {'limit': '30s'}, 'system': system, 'load': {'users': {'rate': f'{rate}/s'}},
             'client': {'timeout': f'{rng.choice([3, 6])}s', 'deadline': 'none',
                        'retry': {'maxAttempts': rng.choice([1, 4]), 'backoff': 'none'}},
             'faults': [{'name': 'spike', 'kind': 'LoadChaos', 'factor': '600%', 'at': '8s', 'duration': '6s'}]}
    return plain, {**plain, 'system': {**system, 'host': {**system['host'], 'queue': {'limit': 1000000}}}}


def draw_client(rng):
    def system(**options):
        client = program('client', TIMEOUT=timeout_s)
        client['options'] |= options
        store = program('server')
        store['options']['protocol'] = 'none'
        return {'groups': [{'name': 'db', **store}, {'name': 'app', **client}]}
    timeout_s = rng.choice([0, 1, 5])
    store = {'selector': {'group': 'db'}}
    plain = {'time': {'warmup': '0s', 'limit': '20s'}, 'system': system(),
             'load': {'users': {'rate': f'{rng.choice([5, 10])}/s', 'target': 'app'}},
             'faults': [fault('pause', 2, 2, **store), fault(rng.choice(['power-loss', 'kill']), 3, 2, **store)]}
    return plain, {**plain, 'system': system(stuckTimeout='1d')}


def draw_writes(rng):
    system = rng.choice([
        {'model': 'sqlite-single', 'nodes': 1, 'options': {'synchronous': rng.choice(['off', 'normal', 'full'])}},
        {'model': 'primary-backup', 'nodes': 3, 'options': {'acks': rng.choice(['async', 'one'])}},
        {'model': '../tools/echo.so', 'nodes': 1},
        program('server', SYNCS=rng.choice([0, 1]))])
    load = {'rate': '20/s', 'workload': {'recordCount': 1000, 'requestDistribution': 'uniform'}}
    if system['model'] == 'process':
        load['requests'] = [{'operation': 'write', 'method': 'PUT', 'path': '/{key}', 'body': '{value}'},
                            {'operation': 'read', 'path': '/{key}'}]
    plain = {'time': {'limit': '20s'}, 'system': system, 'load': {'users': load},
             'faults': [fault(rng.choice(['kill', 'power-loss']), 7, 1, selector={'node': 'n1'})]}
    return plain, {**plain, 'thresholds': {'counter{name:client.lost-writes}': ['count < 1']}}


KINDS = {'cpu': draw_cpu, 'queue': draw_queue, 'client': draw_client, 'writes': draw_writes}


def run(squall, directory, name, number, scenario):
    (directory / f'{name}.yaml').write_text(json.dumps({'squall': 2, 'name': name, 'seeds': number, **scenario}))
    command = [squall, 'run', f'{name}.yaml', '--allow-processes', '--restart', '--jobs=1', '--recheck=0%']
    with open(directory / f'{name}.log', 'w') as log:
        return subprocess.run(command, cwd=directory, stdout=log, stderr=log).returncode


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('squall', type=os.path.abspath)
    parser.add_argument('numbers', type=parse_numbers, help='such as 1..40')
    parser.add_argument('--keep', metavar='DIRECTORY', help='keep the scenarios and their output there')
    arguments = parser.parse_args()
    if not has_programs(arguments.squall):
        return report.finish()
    twins = collections.Counter()
    with report.workspace(arguments.keep) as work:
        collapses.build(work / 'tools')
        subprocess.run(['cc', '-Isim/include', '-shared', '-fPIC', '-o', work / 'tools/echo.so',
                        'models/example/echo.c'], cwd=report.ROOT, check=True)
        for number in arguments.numbers:
            kind = list(KINDS)[number % len(KINDS)]
            directory = work / str(number)
            report.clear(directory)
            plain, twin = (run(arguments.squall, directory, name, number, scenario)
                           for name, scenario in zip(('plain', 'twin'), KINDS[kind](random.Random(number))))
            twins[twin] += 1
            text = f'{number} {kind}: the plain scenario exits with {plain}, and its twin with {twin}'
            print(text, flush=True)
            is_kinder = plain == PASS and twin in (FAIL, CROSSED)
            is_false_alarm = twin == PASS and plain not in (PASS, UNKNOWN)
            report.check({plain, twin} <= set(VERDICTS) and not is_kinder and not is_false_alarm, text)
    if len(arguments.numbers) >= DRAWS_WITH_BOTH_RESULTS:
        report.check(twins[PASS] > 0 and twins[FAIL] + twins[CROSSED] > 0, f'the twins gave only {twins}')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
