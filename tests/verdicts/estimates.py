#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares availability estimates with a direct simulation of frequent failures (`availability.validate`).

    estimates.py SQUALL [CONFIGURATION...]

Each has one seed, and the default quorum. Both the downtime and the failed requests must agree."""
import contextlib
import math
import os
import sqlite3
import subprocess
import sys
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import behaviors  # noqa: E402
import documents  # noqa: E402
import report  # noqa: E402
import store_estimates  # noqa: E402
import verdicts  # noqa: E402

CLOSE_PERCENT_MIN = 95


def proxied(system, replicas, route='round-robin', detect_s=0):
    behaviors.add_proxy(system, route)
    system.store.replicas = replicas
    system.services['proxy'].set(members=replicas, detect_ms=1000 * detect_s)


def balanced(system, replicas):
    """The proxy notices a failure only after 12 s."""
    proxied(system, replicas, detect_s=12)


def standby(system, replicas):
    """The failover takes longer than a window."""
    proxied(system, replicas, 'first', detect_s=25)


def direct(system, replicas):
    """The clients do not fail over."""
    system.services, system.front, system.store.replicas = {'store': system.store}, 'store', replicas
    system.client['route'] = 'round-robin'


def slow_start(system, replicas):
    direct(system, replicas)
    system.store.set(start_ms=30000)


def deployment(system, replicas):
    direct(system, replicas)
    system.client.pop('route')
    system.load['requests'] = [{'path': '/', 'headers': {'Connection': 'close'}}]
    system.mode = 'kubernetes'


def raft(system, replicas):
    system.model, system.victim, system.rate = {'model': 'raft', 'nodes': replicas}, None, 5
    system.client = {'timeout': '100ms', 'deadline': '300ms', 'route': 'leader'}


def overloaded(system, replicas):
    """One replica can serve two thirds of the load."""
    system.model = {'model': 'server', 'nodes': replicas,
                    'options': {'serviceTime': '150ms', 'serviceLaw': 'deterministic', 'queueLimit': 3,
                                'uses': 'time'}}
    system.victim, system.rate = None, 10
    system.client.update(behaviors.RETRIES, timeout='1s', deadline='3s')


def partial(system, replicas):
    """The clients do not retry, so each replica takes its share of the requests with it."""
    system.model, system.victim = {'model': 'server', 'nodes': replicas, 'options': {'serviceTime': '100us'}}, None
    system.client = {'route': 'random', 'timeout': '100ms', 'deadline': '1s', 'retry': {'maxAttempts': 1}}


def retrying(system, replicas):
    partial(system, replicas)
    system.client['retry'] = {'maxAttempts': system.between(2, 3), 'backoff': 'none'}


def limited(system, replicas):
    """The load needs all replicas. The clients avoid a lost one."""
    partial(system, replicas)
    busy_us = round((replicas - system.pick(0.4, 0.6)) * 1e6 / system.rate)
    system.model['options'] = {'serviceTime': f'{busy_us}us', 'serviceLaw': 'deterministic', 'queueLimit': 1,
                               'uses': 'time'}
    system.load['arrivals'] = 'uniform'
    system.client = {'route': 'round-robin', 'timeout': f'{3 * busy_us}us', 'deadline': f'{9 * busy_us}us',
                     'retry': {'maxAttempts': replicas, 'backoff': 'none'}}


def slow_boot(system, length):
    """The only server fails many requests for longer than the warm-up, after each start."""
    direct(system, 1)
    system.store.set(trigger='start', symptom='error', permille=system.between(600, 900), lasts_ms=7000 * length)
    return {'episodes': {'count': 4}}


def zoned(system, replicas):
    retrying(system, replicas + 1)
    return {'zones': {'count': system.between(2, 3), 'mttf': '180d', 'mttr': '4h'}}


def drawn(build, number, rate):
    """Both rates get the same system. At the high one, shorter times make as many failures affordable."""
    is_scaled = rate > 2 and build is not slow_boot
    times_s = (200, 10, 30000 if rate == 2 else 4000) if build is slow_boot else (400, 60, 40000)

    def build_at_rate(system, replicas):
        system.random.seed(number)
        system.rate = rate
        keys = build(system, replicas) or {}
        return {**keys, 'episodes': {'settle': '2s', 'window': '4s'}} if is_scaled else keys
    build_at_rate.__name__ = f'{build.__name__}-at-{rate}'
    return build_at_rate, 2 + number, *(s // 5 if is_scaled else s for s in times_s)


# The system, its replicas, and the MTTF, MTTR and length of the simulation in seconds
CONFIGURATIONS = [
    (proxied, 1, 200, 40, 40000), (proxied, 2, 150, 50, 40000), (proxied, 3, 80, 50, 40000),
    (balanced, 2, 2000, 80, 300000), (balanced, 3, 1500, 100, 50000), (balanced, 5, 1500, 100, 30000),
    (standby, 2, 2500, 120, 250000), (standby, 3, 1500, 150, 120000),
    (direct, 2, 400, 60, 40000), (direct, 4, 800, 60, 40000), (slow_start, 1, 600, 20, 50000),
    (deployment, 1, 300, 100, 60000), (deployment, 2, 3000, 200, 220000), (deployment, 3, 2500, 250, 70000),
    (deployment, 5, 2500, 250, 50000),
    (raft, 1, 100, 20, 20000), (raft, 3, 150, 40, 30000), (raft, 5, 600, 15, 50000),
    (overloaded, 2, 400, 60, 40000), (overloaded, 3, 240, 80, 40000),
    *(drawn(build, number, rate) for build in (partial, retrying, limited, slow_boot, zoned)
      for number in (0, 2) for rate in (2, 100))]


def write_files(directory, build, replicas, *times_s):
    system = behaviors.System(2)
    system.mode, system.victim, system.fault, system.rate = behaviors.ESTIMATE, 'store', 'kill', 0.5
    system.client['timeout'] = '2s'
    keys = build(system, replicas) or {}
    scenario = {**documents.estimate(system), 'seeds': 1}
    del scenario['availability']['episodes']
    scenario['availability'].update(keys)
    scenario['availability']['validate'] = {key: f'{s}s' for key, s in zip(('mttf', 'mttr', 'duration'), times_s)}
    if system.mode == 'kubernetes':
        manifests = documents.manifests(system)
        manifests['items'][0]['spec']['template']['spec']['containers'][0]['readinessProbe']['periodSeconds'] = 30
        verdicts.write(directory / 'deployment.yaml', manifests)
        scenario['system']['kubernetes'] = scenario['system'].pop('compose')
        del scenario['system']['groups']['store']['options']['ready']
    elif not system.model:
        verdicts.write(directory / 'deployment.yaml', documents.compose_file(system))
    verdicts.write(directory / 'scenario.yaml', scenario)


def read_figures(path):
    """The quorum, the estimate, and the direct figure with the half-width of its 95% interval. Cycles are samples."""
    with contextlib.closing(sqlite3.connect(path)) as results:
        results.row_factory = sqlite3.Row
        rows = {row['method']: row for row in results.execute("SELECT * FROM estimate WHERE service='majority@fast'")}
        needed, = results.execute('SELECT needed FROM fleet_service').fetchone()
    run = rows['crude']
    share = run['down'] / run['hours']
    squares = run['down2'] - 2 * share * run['cross_sum'] + share**2 * run['hours2']
    return needed, rows['decompose']['down'], share, 1.96 * math.sqrt(squares) / run['hours']


def read_failed(path):
    """The estimated and the direct share of failed requests."""
    with contextlib.closing(sqlite3.connect(path)) as results:
        metrics = dict(results.execute('SELECT name, value FROM metric'))
    return metrics['episodes.validation.predicted'], metrics['episodes.validation.observed']


def compare(squall, directory, configuration):
    """Returns whether the estimate is close to the direct figure."""
    directory.mkdir(exist_ok=True)
    write_files(directory, *configuration)
    done = subprocess.run([squall, 'run', 'scenario.yaml', '--allow-processes', '-j1', '--recheck=0%', '--out=out'],
                          cwd=directory, capture_output=True, text=True,
                          env={**os.environ, 'XDG_CACHE_HOME': str(directory.parent / 'cache')})
    lacks_only_capacity = directory.name.startswith(('limited', 'overloaded'))
    if done.returncode not in verdicts.VERDICTS or (lacks_only_capacity and done.returncode == 1):
        sys.exit(done.stdout + done.stderr)
    needed, estimate, share, half = read_figures(directory / 'out/results.sqlite')
    failed, seen = read_failed(directory / 'out/results.sqlite')
    report.measured(done.returncode != 0 or share / 2 < estimate < 2 * share,
                    f'{directory.name:18} status {done.returncode:2}, quorum {needed}, estimate {estimate:7.3%}, '
                    f'direct {share:7.3%} +/-{half / share:3.0%}, failed {failed:7.3%}, direct {seen:7.3%}')
    return max(abs(estimate / share - 1), abs(failed / seen - 1)) <= max(1 / 4, half / share)


def main():
    squall, names = os.path.abspath(sys.argv[1]), sys.argv[2:]
    named = {f'{row[0].__name__.replace("_", "-")}-{row[1]}': row for row in CONFIGURATIONS}
    if not verdicts.has_programs(squall):
        return report.finish()
    with report.workspace() as work:
        verdicts.build(work)
        close = [compare(squall, work / name, named[name]) for name in names or named if name in named]
        stores = [store_estimates.compare(squall, work, name) for name in names or store_estimates.SYSTEMS
                  if name not in named]
    if stores:
        report.measured(100 * sum(stores) >= CLOSE_PERCENT_MIN * len(stores),
                        f'{sum(stores)} of {len(stores)} estimates of stores are within a factor of 1.5')
    report.measured(100 * sum(close) >= CLOSE_PERCENT_MIN * len(close),
                    f'{sum(close)} of {len(close)} estimates are within 25% of the direct figure, or in its interval')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
