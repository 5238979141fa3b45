#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the tipping loads of scenarios/servers/cold-cache.yaml and jvm-gc-spiral.yaml with those on Linux.

    tipping.py predict SQUALL  Simulates the services with measured CPU time, and writes tipping-predicted.csv.
    tipping.py real            Runs the services on Linux, and writes tipping-measured.csv. Commit the prediction first.
    tipping.py compare         Compares both files.

The tipping load is the lowest steady request rate from which a service does not recover after the scenario's fault.
A trial has recovered if 95% of the requests of its last 2 s succeed within the client's timeout. Each seed bisects
the rate to within 5%, and the median of the seeds counts. Its prediction must be within 15% of the real value. Each
fix is tried at the scenario's own rate, and must recover in both systems.

Run both on the same idle machine. `predict` and `real` need python3-yaml, and `real` also needs root and two CPUs.
The real service runs on one CPU. The load generator runs on the other, in another network namespace.
"""
import argparse
import asyncio
import contextlib
import csv
import functools
import math
import os
import random
import resource
import shutil
import socket
import sqlite3
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

sys.dont_write_bytecode = True
sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402
from cluster import Cluster, clean_up_on_sigterm  # noqa: E402

HERE = os.path.dirname(os.path.abspath(__file__))
SERVERS = os.path.normpath(f'{HERE}/../../scenarios/servers')
PREDICTED = f'{HERE}/tipping-predicted.csv'
MEASURED = f'{HERE}/tipping-measured.csv'
LENGTHS_S = {'cold-cache': 8, 'jvm-gc-spiral': 11}
BRACKET = (110, 450)  # five steps of the bisection
RESOLUTION = 1.05
TOLERANCE = 0.15
JUDGED_S = 2
GOODPUT_MIN = 0.95


class Trial(NamedTuple):
    service: str
    seed: int
    requests_per_s: int
    is_fixed: bool = False


class Counts(NamedTuple):
    """The requests that started in each second of a trial, and the successes that ended in it."""
    requests: list[int]
    successes: list[int]
    lateness_ms_max: int = 0  # of the real load generator

    def has_recovered(self) -> bool:
        return sum(self.successes[-JUDGED_S:]) >= GOODPUT_MIN * sum(self.requests[-JUDGED_S:])


@functools.cache
def read_scenario(service: str) -> dict[str, Any]:
    import yaml
    with open(f'{SERVERS}/{service}.yaml', encoding='utf-8') as file:
        return yaml.safe_load(file)


def swept_setting(trial: Trial) -> tuple[str, str]:
    """The scenario sweeps one environment variable, whose second value is the fix."""
    [(path, values)] = read_scenario(trial.service)['sweep'].items()
    return path, str(values[trial.is_fixed])


def seconds(duration: str) -> float:
    return int(duration[:-2]) / 1000 if duration.endswith('ms') else int(duration.removesuffix('s'))


def simulate(squall: str, trial: Trial) -> Counts:
    """Runs at the host's own speed, without the recovery test's further arms."""
    length_s = LENGTHS_S[trial.service]
    settings = ['expect=null', 'metastability=null', 'time.window=1s', f'time.limit={length_s}s',
                f'load.users.rate={trial.requests_per_s}/s', '='.join(swept_setting(trial))]
    if 'cpuReference' in read_scenario(trial.service)['system']:
        settings.append('system.cpuReference=null')
    with tempfile.TemporaryDirectory() as out:
        subprocess.run([squall, 'run', f'{SERVERS}/{trial.service}.yaml', '--allow-processes', f'--seed={trial.seed}',
                        '--jobs=1', '--recheck=0%', '--record-only', '--keep-series=all', f'--out={out}',
                        *(f'--set={each}' for each in settings)], check=True, stdout=subprocess.DEVNULL)
        with contextlib.closing(sqlite3.connect(f'{out}/results.sqlite')) as results:
            [outcome] = results.execute('SELECT verdict, reason FROM run').fetchall()
            windows = results.execute('SELECT offered, ok FROM window ORDER BY t_ns').fetchall()
    assert outcome[0] == 'pass' and len(windows) == length_s, (outcome, windows)
    return Counts(*map(list, zip(*windows)))


async def succeeds(address: tuple[str, int], path: str) -> bool:
    loop = asyncio.get_running_loop()
    with socket.socket() as connection:
        connection.setblocking(False)
        await loop.sock_connect(connection, address)
        connection.send(f'GET {path} HTTP/1.1\r\nHost: web-1\r\n\r\n'.encode())
        return (await loop.sock_recv(connection, 4096)).startswith(b'HTTP/1.1 200')


async def inject(cluster: Cluster, scenario: dict[str, Any]) -> None:
    [fault] = scenario['faults']
    await asyncio.sleep(seconds(fault['at']))
    if fault['kind'] == 'AppChaos':
        command = scenario['system']['groups'][0]['options']['commands'][fault['signal']]
        await asyncio.to_thread(cluster.output, 'web-1', ['sh', '-c', command])
    else:
        assert fault['action'] == 'pause'
        cluster.pause('web-1')
        await asyncio.sleep(seconds(fault['duration']))
        cluster.resume('web-1')


async def generate(cluster: Cluster, trial: Trial) -> Counts:
    """Sends the scenario's open-loop load, and injects its fault. A timeout closes the connection."""
    scenario, length_s = read_scenario(trial.service), LENGTHS_S[trial.service]
    load, client = scenario['load']['users'], scenario['client']
    assert load['arrivals'] == 'uniform' and client['retry'] == {'maxAttempts': 1}
    address = cluster.address('web-1'), scenario['system']['groups'][0]['options']['port']
    keys, key_count = random.Random(trial.seed), load.get('workload', {}).get('recordCount', 1)
    loop = asyncio.get_running_loop()
    successes, lateness_s = [0] * length_s, []

    async def request(due_s: float) -> None:
        lateness_s.append(loop.time() - due_s)
        path = load['requests'][0]['path'].format(key=keys.randrange(key_count))
        with contextlib.suppress(asyncio.TimeoutError, ConnectionResetError):
            is_good = await asyncio.wait_for(succeeds(address, path), seconds(client['timeout']))
            if (second := int(loop.time() - started_s)) < length_s:
                successes[second] += is_good

    started_s = loop.time()
    tasks = [asyncio.create_task(inject(cluster, scenario))]
    for number in range(length_s * trial.requests_per_s):
        due_s = started_s + number / trial.requests_per_s
        await asyncio.sleep(due_s - loop.time())
        tasks.append(asyncio.create_task(request(due_s)))
    await asyncio.gather(*tasks)
    return Counts([trial.requests_per_s] * length_s, successes, round(1000 * max(lateness_s)))


def run_on_linux(server_cpu: int, prepared: dict[str, str], trial: Trial) -> Counts:
    options = read_scenario(trial.service)['system']['groups'][0]['options']
    path, value = swept_setting(trial)
    with Cluster(['web-1', 'users-1']) as cluster:
        shutil.copytree(prepared[trial.service], cluster.directory('web-1'), dirs_exist_ok=True)
        cluster.start('web-1', ['taskset', '-c', str(server_cpu), *with_host_paths(options['command'])],
                      {path.rpartition('.')[2]: value})
        cluster.wait_for_log('web-1', 'listening')
        with cluster.inside('users-1'):
            counts = asyncio.run(generate(cluster, trial))
        assert cluster.processes['web-1'].poll() is None, cluster.log('web-1')[-2000:]
    return counts


def with_host_paths(command: list[str]) -> list[str]:
    return [f'{SERVERS}/{word}' if word.startswith('./') else word for word in command]


@contextlib.contextmanager
def real_runner() -> Iterator[Callable[[Trial], Counts]]:
    """Runs each scenario's `setup` once, and moves this process to the load generator's CPU."""
    clean_up_on_sigterm()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    server_cpu, generator_cpu = sorted(os.sched_getaffinity(0))[:2]
    os.sched_setaffinity(0, {generator_cpu})
    with tempfile.TemporaryDirectory() as root:
        prepared = {service: tempfile.mkdtemp(dir=root) for service in LENGTHS_S}
        for service, directory in prepared.items():
            if setup := read_scenario(service)['system']['groups'][0]['options'].get('setup'):
                subprocess.run(with_host_paths(setup), cwd=directory, check=True)
        yield functools.partial(run_on_linux, server_cpu, prepared)


def bisect(recovers: Callable[[int], bool], lowest: int, highest: int) -> None:
    """Tries an end of the bracket only if the search arrives there. If that end is wrong, the search goes beyond it."""
    low, high = lowest, highest
    while high > RESOLUTION * low and high > low + 1:
        middle = round(math.sqrt(low * high))
        low, high = (middle, high) if recovers(middle) else (low, middle)
    if low == lowest and not recovers(low):
        assert low > 10, 'the service recovers at no rate'
        bisect(recovers, low * 2 // 3, low)
    elif high == highest and recovers(high):
        assert high < 2000, 'the service recovers at every rate'
        bisect(recovers, high, high * 3 // 2)


def search(run: Callable[[Trial], Counts], path: str, arguments: argparse.Namespace) -> None:
    services = [arguments.add] if arguments.add else list(LENGTHS_S)
    done = len(summarize(path, arguments.add).tipping_loads) if arguments.add else 0
    with open(path, 'a' if done else 'w', encoding='utf-8', buffering=1) as file:
        writer = csv.writer(file, lineterminator='\n')
        if not done:
            writer.writerow([*Trial._fields, 'recovered', 'load_average', 'lateness_ms_max',
                             'successes_in_each_second'])

        @functools.cache
        def recovers(trial: Trial) -> bool:
            counts = run(trial)
            row = [*trial, counts.has_recovered(), f'{os.getloadavg()[0]:.1f}', counts.lateness_ms_max,
                   ' '.join(map(str, counts.successes))]
            writer.writerow(row)
            print(*row, sep=',', flush=True)
            return counts.has_recovered()

        for service in [] if done else services:
            rate = int(read_scenario(service)['load']['users']['rate'].removesuffix('/s'))
            recovers(Trial(service, 1, rate, is_fixed=True))
        for seed in range(done + 1, done + arguments.seeds + 1):
            for service in services:
                bisect(lambda rate: recovers(Trial(service, seed, rate)), *getattr(arguments, service))
    for service in LENGTHS_S:
        print(f'{service}: {summarize(path, service)}')


class Summary(NamedTuple):
    tipping_loads: list[int]  # one for each seed
    does_fix_recover: bool

    def median(self) -> float:
        return statistics.median(self.tipping_loads)

    def __str__(self) -> str:
        return (f'tips at {self.median():.0f} requests/s ({min(self.tipping_loads)} to {max(self.tipping_loads)}), '
                f'and the fix {"recovers" if self.does_fix_recover else "does not recover"}')


def summarize(path: str, service: str) -> Summary:
    with open(path, encoding='utf-8') as file:
        rows = [row for row in csv.DictReader(file) if row['service'] == service]
    failed = [row for row in rows if row['is_fixed'] == row['recovered'] == 'False']
    return Summary([min(int(row['requests_per_s']) for row in failed if row['seed'] == seed)
                    for seed in sorted({row['seed'] for row in failed})],
                   {row['recovered'] for row in rows if row['is_fixed'] == 'True'} == {'True'})


def compare() -> int:
    for service in LENGTHS_S:
        simulated, real = summarize(PREDICTED, service), summarize(MEASURED, service)
        error = simulated.median() / real.median() - 1
        report.measured(abs(error) <= TOLERANCE and simulated.does_fix_recover and real.does_fix_recover,
                        f'{service} in simulation {simulated}. On Linux it {real}. The error is {error:+.0%}.')
    return report.finish()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(dest='command', required=True)
    predict, real = commands.add_parser('predict'), commands.add_parser('real')
    commands.add_parser('compare')
    predict.add_argument('squall')
    for command in (predict, real):
        command.add_argument('--seeds', type=int, default=3, help='the number of bisections for each service')
        command.add_argument('--add', choices=LENGTHS_S, help='append further seeds of this service to the file')
        for service in LENGTHS_S:
            command.add_argument(f'--{service}', dest=service, type=int, nargs=2, default=BRACKET,
                                 metavar=('LOW', 'HIGH'), help='the request rates between which the search starts')
    arguments = parser.parse_args()
    if arguments.command == 'compare':
        return compare()
    if arguments.command == 'predict':
        search(functools.partial(simulate, arguments.squall), PREDICTED, arguments)
    else:
        with real_runner() as run:
            search(run, MEASURED, arguments)
    return 0


if __name__ == '__main__':
    sys.exit(main())
