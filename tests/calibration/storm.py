#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares scenarios/servers/web-stack.yaml with the same nginx, service and PostgreSQL on Linux.

    storm.py predict SQUALL  Runs the recovery test for all cases and writes storm-predicted.csv.
    storm.py measure         Runs REAL_CASES on real servers and writes storm-measured.csv.
    storm.py compare         Prints both files side by side, and compares them.
    storm.py check SQUALL    Simulates REAL_CASES again, and compares them with the measurements.

`measure` needs root, python3-yaml, and nginx and postgres in PATH, and takes 3 minutes.

A real trial lasts as long as the recovery test's doubled run. It has recovered if 95% of the requests
of its last 10 s succeed within the client's timeout. A case recovers if most of its trials do. The
recovery limit is the highest request rate up to which all cases without a fix recover. The simulated
limit must be within 15% of the real one, and each fix must work in both systems or in neither.
"""
import asyncio
import concurrent.futures
import contextlib
import csv
import itertools
import json
import os
import random
import resource
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
import threading
from typing import NamedTuple

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402
from cluster import Cluster, clean_up_on_sigterm, use_real_time_priority  # noqa: E402

HERE = os.path.dirname(os.path.abspath(__file__))
SERVERS = os.path.normpath(f'{HERE}/../../scenarios/servers')
SCENARIO = f'{SERVERS}/web-stack.yaml'
PREDICTED = f'{HERE}/storm-predicted.csv'
MEASURED = f'{HERE}/storm-measured.csv'
TOLERANCE = 0.15
REAL_TRIALS = 3
TRIALS_AT_ONCE = 9  # 25 overload two cores
# These repeat the scenario's settings.
STALL_AT_S = 3
STALL_S = 5
LENGTH_S = 40
WITHIN_S = 10
TIMEOUT_S = 5
GOODPUT_MIN = 0.95
# PostgreSQL refuses to run as root.
AS_NOBODY = ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups']


class Case(NamedTuple):
    requests_per_s: int
    fix: str = 'none'  # a variable in the service's environment


FIXES = ('ATTEMPTS=2', 'RETRY_BUDGET=0.1', 'QUEUE_LIMIT=20')
TRIALS = {Case(16): 3, **{Case(rate): 5 for rate in range(17, 22)}, Case(24): 3,
          **{Case(rate, fix): 3 for rate in (24, 32) for fix in FIXES}}
REAL_CASES = [*(Case(rate) for rate in range(16, 21)), *(Case(24, fix) for fix in FIXES), Case(32, FIXES[0])]


def save(path, comment, columns, rows):
    with open(path, 'w', encoding='utf-8') as file:
        print(f'# {comment}', file=file)
        writer = csv.writer(file, lineterminator='\n')
        writer.writerow([*Case._fields, 'seed', 'recovered', 'recovery_s', *columns])
        writer.writerows(rows)


def by_case(rows):
    """Returns for each case whether each of its trials recovered."""
    results = {}
    for rate, fix, _, recovered, *_ in rows:
        results.setdefault(Case(int(rate), fix), []).append(recovered == 'yes')
    return results


def load(path):
    with open(path, encoding='utf-8') as file:
        return by_case(list(csv.reader(file))[2:])


def simulate(squall, case):
    """Returns one row for each seed."""
    settings = ['expect=null', 'metastability.probe=none', f'load.users.rate={case.requests_per_s}/s']
    if case.fix != 'none':
        settings.append(f'system.groups.api.options.environment.{case.fix}')
    with tempfile.TemporaryDirectory() as out:
        done = subprocess.run([squall, 'run', SCENARIO, '--allow-processes', f'--seeds=1..{TRIALS[case]}', '--jobs=1',
                               '--recheck=0%', f'--out={out}', f'--format=json={out}/outcome.json',
                               *(f'--set={each}' for each in settings)],
                              check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        with open(f'{out}/outcome.json', encoding='utf-8') as file:
            if 'missing-program' in [diagnostic['id'] for diagnostic in json.load(file)['diagnostics']]:
                raise FileNotFoundError('nginx, PostgreSQL or psycopg2 is not installed')
        assert done.returncode in (0, 1), done.stdout
        with contextlib.closing(sqlite3.connect(f'{out}/results.sqlite')) as results:
            runs = results.execute('SELECT seed, m.verdict, m.recovery_ns FROM metastability m '
                                   'JOIN run USING(run_id) ORDER BY seed').fetchall()
    assert len(runs) == TRIALS[case] and all(verdict != 'unstable' for _, verdict, _ in runs), done.stdout
    return [[*case, int(seed, 16), *(('yes', f'{recovery_ns / 1e9:.0f}') if verdict == 'stable' else ('no', ''))]
            for seed, verdict, recovery_ns in runs]


def simulate_all(squall, cases):
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return list(itertools.chain.from_iterable(pool.map(lambda case: simulate(squall, case), cases)))


def predict(squall):
    save(PREDICTED, 'Simulated from the scenario alone, without any measured input.', [], simulate_all(squall, TRIALS))


def read_options():
    """Returns the options of the scenario's proxy, service and database."""
    import yaml
    with open(SCENARIO, encoding='utf-8') as file:
        return [group['options'] for group in yaml.safe_load(file)['system']['groups']]


@contextlib.contextmanager
def prepared_database():
    """Runs the database's `setup`, and yields the directory that each trial copies."""
    db = read_options()[2]
    tools = os.path.dirname(os.path.realpath(shutil.which('postgres')))
    with Cluster(['db-1']) as cluster:
        shutil.chown(cluster.directory('db-1'), 'nobody')
        cluster.output('db-1', AS_NOBODY + db['setup'], {**db['environment'], 'PATH': f'{tools}:{os.environ["PATH"]}'})
        yield cluster.directory('db-1')


def start_servers(cluster, case, database):
    """Runs the scenario's own configuration files and commands."""
    proxy, api, db = read_options()
    subprocess.run(['cp', '-a', f'{database}/.', cluster.directory('db-1')], check=True)
    cluster.start('db-1', AS_NOBODY + db['command'], db['environment'])
    cluster.wait_for_log('db-1', db['ready']['log'])
    shutil.copy(f'{SERVERS}/retrying_service.py', cluster.directory('api-1'))
    environment = {name: str(value) for name, value in api['environment'].items()}
    environment.update([] if case.fix == 'none' else [case.fix.split('=')])
    cluster.start('api-1', api['command'], environment)
    cluster.wait_for_log('api-1', 'listening')
    with open(f'{cluster.directory("proxy-1")}/nginx.conf', 'w', encoding='utf-8') as file:
        file.write(proxy['files']['nginx.conf'] + 'error_log stderr notice;\n')
    cluster.start('proxy-1', proxy['command'])
    cluster.wait_for_log('proxy-1', 'start worker process ')


async def succeeds(address):
    reader, writer = await asyncio.open_connection(address, 8080)
    with contextlib.closing(writer):
        writer.write(b'GET / HTTP/1.1\r\nHost: proxy-1\r\nConnection: close\r\n\r\n')
        status = (await reader.read()).split()[1]
    assert status in (b'200', b'503'), f'nginx itself responded with {status}'
    return status == b'200'


async def generate(cluster, case, seed):
    """Sends an open-loop Poisson load, and stalls the database.

    Returns the requests and the successes that were due in each second, and each request's lateness.
    """
    loop = asyncio.get_running_loop()
    offered, good, lateness_s = [0] * LENGTH_S, [0] * LENGTH_S, []

    async def request(due_s):
        lateness_s.append(loop.time() - started - due_s)
        offered[int(due_s)] += 1
        with contextlib.suppress(asyncio.TimeoutError):
            is_good = await asyncio.wait_for(succeeds(cluster.address('proxy-1')), TIMEOUT_S)
            good[int(due_s)] += is_good

    started = loop.time()
    loop.call_at(started + STALL_AT_S, cluster.pause, 'db-1')
    loop.call_at(started + STALL_AT_S + STALL_S, cluster.resume, 'db-1')
    arrivals = random.Random(f'{case.requests_per_s} {seed}')
    requests, due_s = [], 0
    while (due_s := due_s + arrivals.expovariate(case.requests_per_s)) < LENGTH_S:
        await asyncio.sleep(started + due_s - loop.time())
        requests.append(asyncio.create_task(request(due_s)))
    await asyncio.gather(*requests)
    return offered, good, sorted(lateness_s)


def run_trial(case, seed, database, all_ready):
    """The load starts when all concurrent trials are ready, because starting servers takes CPU time."""
    try:
        with Cluster(['proxy-1', 'api-1', 'db-1', 'users-1']) as cluster:
            start_servers(cluster, case, database)
            all_ready.wait()
            with cluster.inside('users-1'):
                offered, good, lateness_s = asyncio.run(generate(cluster, case, seed))
            all_ready.wait()
            # A killed PostgreSQL would leave its shared memory behind.
            cluster.processes['db-1'].send_signal(signal.SIGINT)
            cluster.processes['db-1'].wait(timeout=60)
    except BaseException:
        all_ready.abort()
        raise

    def is_healthy(first_s, length_s):
        return sum(good[first_s:first_s + length_s]) >= GOODPUT_MIN * sum(offered[first_s:first_s + length_s])

    result = ('no', '')
    if is_healthy(LENGTH_S - WITHIN_S, WITHIN_S):
        end_s = STALL_AT_S + STALL_S
        result = ('yes', next(second for second in range(end_s, LENGTH_S) if is_healthy(second, 5)) - end_s)
    return [*case, seed, *result, f'{lateness_s[len(lateness_s) * 99 // 100] * 1000:.1f}',
            f'{lateness_s[-1] * 1000:.1f}', ' '.join(map(str, offered)), ' '.join(map(str, good))]


def measure():
    use_real_time_priority()
    clean_up_on_sigterm()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    trials = [(case, seed) for seed in range(1, REAL_TRIALS + 1) for case in REAL_CASES]
    rows = []
    for first in range(0, len(trials), TRIALS_AT_ONCE):
        batch = trials[first:first + TRIALS_AT_ONCE]
        all_ready = threading.Barrier(len(batch))
        with prepared_database() as database, concurrent.futures.ThreadPoolExecutor(len(batch)) as pool:
            futures = [pool.submit(run_trial, *trial, database, all_ready) for trial in batch]
        futures.sort(key=lambda future: isinstance(future.exception(), threading.BrokenBarrierError))
        for future in futures:
            rows.append(future.result())
            print(*rows[-1], sep=',', flush=True)
    postgres = subprocess.check_output(['postgres', '--version'], text=True).split()[2]
    nginx = subprocess.check_output(['nginx', '-v'], stderr=subprocess.STDOUT, text=True).split()[2]
    save(MEASURED, f'{nginx} and PostgreSQL {postgres} on Linux {os.uname().release.partition("-")[0]} with '
         f'{os.cpu_count()} cores at real-time priority. The load average was {os.getloadavg()[0]:.0f}.',
         ['lateness_ms_p99', 'lateness_ms_max', 'requests_in_each_second', 'successes_in_each_second'], sorted(rows))


def recovers(trials):
    return 2 * sum(trials) > len(trials)


def recovery_limit(results):
    cases = sorted(case for case in results if case.fix == 'none')
    recovering = list(itertools.takewhile(lambda case: recovers(results[case]), cases))
    assert 0 < len(recovering) < len(cases), 'the limit is outside the tested rates'
    return recovering[-1].requests_per_s


def compare(simulated=None):
    simulated, real = simulated or load(PREDICTED), load(MEASURED)
    ours, theirs = recovery_limit(simulated), recovery_limit(real)
    for case in real:
        text = (f'{case.requests_per_s} requests per second, fix {case.fix}: {sum(simulated[case])} of '
                f'{len(simulated[case])} simulated runs and {sum(real[case])} of {len(real[case])} real trials recover')
        if case.fix == 'none':
            print(text)
        else:
            report.measured(recovers(simulated[case]) == recovers(real[case]), text)
    report.measured(abs(ours - theirs) <= TOLERANCE * theirs,
                    f'recovery limit: {ours} requests per second simulated, {theirs} real')
    sys.exit(report.finish())


def check(squall):
    try:
        compare(by_case(simulate_all(squall, REAL_CASES)))
    except FileNotFoundError as error:
        report.skip('the simulated web stack', str(error))
        sys.exit(report.finish())


def main():
    commands = {('predict', 1): predict, ('measure', 0): measure, ('compare', 0): compare, ('check', 1): check}
    command = commands.get((''.join(sys.argv[1:2]), len(sys.argv) - 2))
    if command is None:
        sys.exit(__doc__)
    command(*sys.argv[2:])


if __name__ == '__main__':
    main()
