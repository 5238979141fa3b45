#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares scenarios/servers/redis-resync-loop.yaml with a real Redis primary and replica.

    resync.py link            Prints the TCP throughput of the real link, for LINK_BYTES_PER_S.
    resync.py predict SQUALL  Simulates all cases and writes resync-predicted.csv.
    resync.py measure         Runs all cases on real servers and writes resync-measured.csv.
    resync.py chart           Draws docs/img/redis-resync-loop.svg from both files.
    resync.py check SQUALL    Compares simulated Redis and the built-in model `resync` with the
                              measurements.

`link` and `measure` need root. `measure` also needs python3-yaml, and takes 4 minutes.
A simulation agrees with a real trial if both stay down, or if both recover and the simulated
downtime is within 25% of the real one.
"""
import concurrent.futures
import contextlib
import csv
import json
import os
import socket
import sqlite3
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402
from cluster import Cluster, clean_up_on_sigterm, use_real_time_priority  # noqa: E402

HERE = os.path.dirname(os.path.abspath(__file__))
SCENARIO = f'{HERE}/../../scenarios/servers/redis-resync-loop.yaml'
MODEL = f'{HERE}/resync-model.yaml'
PREDICTED = f'{HERE}/resync-predicted.csv'
MEASURED = f'{HERE}/resync-measured.csv'
CHART = f'{HERE}/../../docs/img/redis-resync-loop.svg'
LINK_BITS_PER_S = 8_000_000
LINK_BYTES_PER_S = 959_656  # of TCP payload, measured by `link`
READS_PER_S = 50
VALUE_BYTES = 16000
PARTITION_AT_S = 5
LENGTH_S = 60
TRIALS = 3
TOLERANCE = 0.25


class Case(NamedTuple):
    writes_per_s: int
    partition_s: int = 4
    backlog: str = '256kb'
    buffer_limit: str = '1mb'


CHARTED = [Case(10), Case(25)]
CASES = [*CHARTED, *(Case(rate) for rate in (12, 13, 14, 15, 16, 18)),
         Case(25, partition_s=0), Case(25, backlog='4mb'), Case(25, buffer_limit='4mb')]

# The result of a run is a timeline: the number of failed reads in each second.


def downtime_s(timeline):
    """None if reads still fail in the last 10 s."""
    return None if any(timeline[-10:]) else sum(timeline) / READS_PER_S


def describe(timeline):
    seconds = downtime_s(timeline)
    return 'stays down' if seconds is None else f'down for {seconds:.1f} s'


def agrees(simulated, real):
    ours, theirs = downtime_s(simulated), downtime_s(real)
    if ours is None or theirs is None:
        return ours is theirs
    return abs(ours - theirs) <= TOLERANCE * theirs


def save(path, comment, rows):
    with open(path, 'w', encoding='utf-8') as file:
        print(f'# {comment}', file=file)
        writer = csv.writer(file, lineterminator='\n')
        writer.writerow([*Case._fields, 'result', 'failed_reads_in_each_second'])
        for case, timeline in sorted(rows, key=lambda row: row[0]):
            writer.writerow([*case, describe(timeline), ' '.join(map(str, timeline))])


def load(path):
    timelines = {}
    with open(path, encoding='utf-8') as file:
        for rate, partition_s, backlog, limit, _, failed in list(csv.reader(file))[2:]:
            case = Case(int(rate), int(partition_s), backlog, limit)
            timelines.setdefault(case, []).append([int(count) for count in failed.split()])
    return timelines


def run_squall(squall, scenario, settings, seed):
    with tempfile.TemporaryDirectory() as out:
        done = subprocess.run([squall, 'run', scenario, '--allow-processes', f'--seed={seed}', '--recheck=0%',
                               '--keep-series=all', f'--out={out}', f'--format=json={out}/outcome.json',
                               '--set=accept=[untested-load, untested-request]',  # some replicas never catch up
                               *(f'--set={each}' for each in settings)],
                              check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        with open(f'{out}/outcome.json', encoding='utf-8') as file:
            errors = [diagnostic['id'] for diagnostic in json.load(file)['diagnostics']]
        if 'missing-program' in errors:
            raise FileNotFoundError('redis-server is not installed')
        assert done.returncode == 0, done.stdout
        with contextlib.closing(sqlite3.connect(f'{out}/results.sqlite')) as results:
            timeline = [failed for failed, in results.execute('SELECT failed FROM window ORDER BY t_ns')]
    assert len(timeline) == LENGTH_S
    return timeline


def simulate(squall, case, seed):
    environment = 'system.groups.primary.options.environment'
    settings = ['metastability=null', 'expect=null', f'time.limit={LENGTH_S}s', 'time.window=1s',
                f'network.default.bandwidth={LINK_BYTES_PER_S}B/s',
                f'load.writes.rate={case.writes_per_s}/s', f'{environment}.BACKLOG={case.backlog}',
                f'{environment}.BUFFER_LIMIT={case.buffer_limit}']
    settings += [f'faults.blip.at={PARTITION_AT_S}s', f'faults.blip.duration={case.partition_s}s'
                 ] if case.partition_s else ['faults=null']
    return run_squall(squall, SCENARIO, settings, seed)


def simulate_model(squall, case):
    return run_squall(squall, MODEL, [f'load.writes.rate={case.writes_per_s}/s'], 1)


def predict(squall):
    rows = [(case, simulate(squall, case, seed)) for case in CASES for seed in (1, 2)]
    save(PREDICTED, f'Simulated with seeds 1 and 2 and a link of {LINK_BYTES_PER_S} bytes per second.', rows)


def measure_link():
    """Sends as many bytes as a snapshot has, without Redis and without faults."""
    size = 4_000_000
    with Cluster(['from', 'to']) as cluster:
        cluster.limit_rate('from', LINK_BITS_PER_S)
        with cluster.inside('to'):
            listener = socket.create_server(('', 7000))
        with cluster.inside('from'):
            sender = socket.create_connection((cluster.address('to'), 7000))
        with listener, sender, listener.accept()[0] as receiver, concurrent.futures.ThreadPoolExecutor() as pool:
            started = time.monotonic()
            pool.submit(sender.sendall, bytes(size))
            assert len(receiver.makefile('rb').read(size)) == size
            print(f'{size / (time.monotonic() - started):.0f} bytes per second')


def start_servers(cluster, case):
    """Runs the scenario's own configuration files and commands."""
    import yaml
    with open(SCENARIO, encoding='utf-8') as file:
        options = {f'{group["name"]}-1': group['options'] for group in yaml.safe_load(file)['system']['groups']}
    for node in cluster.nodes:
        with open(f'{cluster.directory(node)}/redis.conf', 'w', encoding='utf-8') as file:
            file.write(options[node]['files']['redis.conf'])
    cluster.limit_rate('primary-1', LINK_BITS_PER_S)
    cluster.output('primary-1', options['primary-1']['setup'])
    cluster.start('primary-1', options['primary-1']['command'],
                  {'BACKLOG': case.backlog, 'BUFFER_LIMIT': case.buffer_limit})
    cluster.wait_for_log('primary-1', 'Ready to accept')
    cluster.start('replica-1', [str(word) for word in options['replica-1']['command']])
    cluster.wait_for_log('replica-1', options['replica-1']['ready']['log'])


def connect(cluster, node):
    """Clients use loopback, because they have their own links in the scenario."""
    with cluster.inside(node), socket.create_connection(('127.0.0.1', 6379), timeout=5) as connection:
        return connection.makefile('rwb')


def succeeds(connection, *words):
    connection.write(b'*%d\r\n' % len(words) + b''.join(b'$%d\r\n%s\r\n' % (len(word), word) for word in words))
    connection.flush()
    line = connection.readline()
    assert line, 'Redis closed the connection'
    if line.startswith(b'$') and int(line[1:]) >= 0:
        connection.read(int(line[1:]) + 2)
    return not line.startswith(b'-')


def run_trial(case):
    events = [(i / case.writes_per_s, 'write', i) for i in range(LENGTH_S * case.writes_per_s)]
    events += [(i / READS_PER_S, 'read', i) for i in range(LENGTH_S * READS_PER_S)]
    if case.partition_s:
        events += [(PARTITION_AT_S, 'partition', 0), (PARTITION_AT_S + case.partition_s, 'heal', 0)]
    timeline = [0] * LENGTH_S
    with Cluster(['primary-1', 'replica-1']) as cluster:
        start_servers(cluster, case)
        with connect(cluster, 'primary-1') as primary, connect(cluster, 'replica-1') as replica:
            started = time.monotonic()
            for due_s, action, number in sorted(events):
                wait_s = started + due_s - time.monotonic()
                assert wait_s > -0.5, 'the load generator fell behind; repeat on a less busy host'
                time.sleep(max(wait_s, 0))
                key = b'k%d' % (number % 10)
                if action == 'write':
                    assert succeeds(primary, b'SET', key, b'x' * VALUE_BYTES)
                elif action == 'read':
                    timeline[int(due_s)] += not succeeds(replica, b'GET', key)
                else:
                    getattr(cluster, action)(['replica-1'])
    return timeline


def measure():
    cases = CASES * TRIALS
    with concurrent.futures.ThreadPoolExecutor(len(CASES)) as pool:
        rows = list(zip(cases, pool.map(run_trial, cases)))
    version = subprocess.check_output(['redis-server', '--version'], text=True).split()[2][2:]
    save(MEASURED, f'Redis {version} on Linux {os.uname().release.partition("-")[0]} with {os.cpu_count()} cores '
         f'at real-time priority. The load average was {os.getloadavg()[0]:.0f}.', rows)


def chart():
    script = f'''set terminal svg size 860,440 font "sans-serif,13" background "white"
set output "{CHART}"
set multiplot layout 2,2 margins 0.09,0.98,0.16,0.84 spacing 0.08,0.18 \\
    title "Reads on a Redis replica after a 4 s partition (gray)" font ",15"
set object rectangle from {PARTITION_AT_S},graph 0 to {PARTITION_AT_S + CHARTED[0].partition_s},graph 1 \\
    behind fillcolor "#dddddd" fillstyle solid noborder
set xrange [0:{LENGTH_S}]; set yrange [-5:105]; set ytics 0,50,100 format "%g%%" nomirror; set xtics nomirror
set border 3; unset key
'''
    sources = [('Simulated', load(PREDICTED), '#0072b2'), ('Real', load(MEASURED), '#d55e00')]
    for case in CHARTED:
        for name, timelines, color in sources:
            runs = timelines[case]
            script += f'set title "{name}, {case.writes_per_s} writes per second ({len(runs)} runs)" offset 0,-0.5\n'
            script += f'set ylabel "{"success rate" if name == "Simulated" else ""}"\n'
            script += f'set xlabel "{"time (s)" if case == CHARTED[-1] else ""}"\n'
            script += f'plot "-" with lines linewidth 2 linecolor "{color}"\n'
            for timeline in runs:
                script += ''.join(f'{second + 0.5} {100 - 100 * failed / READS_PER_S}\n'
                                  for second, failed in enumerate(timeline)) + '\n'
            script += 'e\n'
    subprocess.run(['gnuplot'], input=script + 'unset multiplot\n', text=True, check=True)


def check(squall):
    measured = load(MEASURED)

    def ends_alike(simulated, real):
        return (downtime_s(simulated) is None) == (downtime_s(real) is None)

    def compare(name, case, simulated, test=agrees):
        report.measured(all(test(simulated, real) for real in measured[case]),
                        f'{case.writes_per_s} writes per second: {name}: '
                        f'{describe(simulated)}; real Redis: {", ".join(map(describe, measured[case]))}')

    # The model's limit is 15.0 writes per second. At that rate it can recover, but real Redis cannot.
    for case in (Case(14), Case(16)):
        compare('the model resync', case, simulate_model(squall, case))
    try:
        for case in (Case(10), Case(15)):
            compare('simulated Redis', case, simulate(squall, case, 1))
        # At the highest rate that recovers, the downtime depends on the seed.
        compare('simulated Redis', Case(14), simulate(squall, Case(14), 1), ends_alike)
    except FileNotFoundError as error:
        report.skip('simulated Redis', str(error))
    sys.exit(report.finish())


def main():
    commands = {('link', 0): measure_link, ('predict', 1): predict, ('measure', 0): measure,
                ('chart', 0): chart, ('check', 1): check}
    command = commands.get((''.join(sys.argv[1:2]), len(sys.argv) - 2))
    if command is None:
        sys.exit(__doc__)
    if command in (measure_link, measure):
        use_real_time_priority()
        clean_up_on_sigterm()
    command(*sys.argv[2:])


if __name__ == '__main__':
    main()
