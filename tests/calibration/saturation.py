#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the predicted saturation throughput of one Redis and one etcd with the real one.

    saturation.py predict SQUALL  Runs `squall calibrate`, simulates the saturated servers with the
                                  costs, and adds the next prediction to saturation/predicted.csv.
    saturation.py measure         Saturates the real servers, and adds the trials for the latest
                                  prediction to saturation/measured.csv. Commit the prediction first.
    saturation.py check SQUALL    Simulates again with the costs of the latest prediction, and compares
                                  with its trials.

`predict` and `measure` need root and two CPUs. `measure` also needs python3-yaml. The real server
runs on one CPU with its files in memory. The load generator runs on another, and sends the same
requests as squall's clients over loopback. A prediction passes if it is within 25% of the median.
"""
import base64
import contextlib
import csv
import os
import re
import shutil
import sqlite3
import statistics
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402
from cluster import Cluster, clean_up_on_sigterm, use_real_time_priority  # noqa: E402

HERE = f'{os.path.dirname(os.path.abspath(__file__))}/saturation'
PREDICTED = f'{HERE}/predicted.csv'
MEASURED = f'{HERE}/measured.csv'
PROGRAMS = {'redis': 'redis-server', 'etcd': 'etcd'}
PORTS = {'redis': 6379, 'etcd': 2379}
TRIALS = 5
WARMUP_MS = 500
DURATION_MS = 2000
BUSY_MIN = 0.9  # the share of a trial for which the server must use its CPU
TOLERANCE = 0.25


def load(path):
    if not os.path.exists(path):
        return []
    with open(path, encoding='utf-8') as file:
        return list(csv.DictReader(file))


def save(path: str, rows: list[dict]) -> None:
    with open(path, 'w', encoding='utf-8') as file:
        writer = csv.DictWriter(file, list(rows[0]), lineterminator='\n')
        writer.writeheader()
        writer.writerows(rows)


def latest_prediction():
    return max((int(row['prediction']) for row in load(PREDICTED)), default=0)


def simulate(squall, server, costs):
    """Returns the successful requests per second after the warm-up."""
    settings = [f'--set=system.options.{cost}' for cost in costs.split()]
    with tempfile.TemporaryDirectory() as out:
        subprocess.run([squall, 'run', f'{HERE}/{server}.yaml', '--allow-processes', '--recheck=0%',
                        '--keep-series=all', f'--out={out}', *settings], check=True, stdout=subprocess.DEVNULL)
        with contextlib.closing(sqlite3.connect(f'{out}/results.sqlite')) as results:
            windows = results.execute('SELECT dur_ns, ok, failed FROM window ORDER BY t_ns').fetchall()
    windows = windows[1:-1]  # the first is the warm-up, and the last cuts requests short
    assert not any(failed for _, _, failed in windows)
    return round(1e9 * sum(ok for _, ok, _ in windows) / sum(ns for ns, _, _ in windows))


def predict(squall):
    number = latest_prediction() + 1
    rows = []
    for server in PROGRAMS:
        output = subprocess.check_output([squall, 'calibrate', f'{HERE}/{server}.yaml', '--allow-processes'],
                                         text=True)
        print(output)
        costs = ' '.join(map('='.join, re.findall(r'^ +(cpuPer\w+): (\S+)$', output, re.MULTILINE)))
        rows.append({'prediction': number, 'server': server, 'requests_per_s': simulate(squall, server, costs),
                     'load_average': f'{os.getloadavg()[0]:.0f}', 'costs': costs})
    save(PREDICTED, load(PREDICTED) + rows)


def request(server, key, size):
    """A write as sim/process/protocol/ encodes it."""
    value = '1000 '.ljust(size, 'x')
    if server == 'redis':
        return f'*3\r\n$3\r\nSET\r\n${len(str(key)) + 1}\r\nk{key}\r\n${size}\r\n{value}\r\n'
    key_text, value_text = (base64.b64encode(text.encode()).decode() for text in (f'k/{key:016x}', value))
    body = f'{{"key":"{key_text}","value":"{value_text}"}}'
    return f'POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n{body}'


def read_scenario(name: str) -> dict:
    import yaml
    with open(f'{HERE}/{name}.yaml', encoding='utf-8') as file:
        return yaml.safe_load(file)


def build_generator(directory: str) -> str:
    subprocess.run(['cc', '-O2', '-o', f'{directory}/generator', f'{HERE}/generator.c'], check=True)
    return f'{directory}/generator'


def run_trial(server: str, scenario: dict, generator: str, times_ms: tuple[int, int]) -> tuple[int, float]:
    """Runs the scenario's own command for a warm-up and a duration. Returns the requests per second and the
    server's CPU share."""
    options, clients = scenario['system']['options'], scenario['load']['clients']
    requests = 'GET / HTTP/1.1\r\nHost: localhost\r\n\r\n\0'
    if 'workload' in clients:
        size = int(clients['workload']['valueSize'].rstrip('B'))
        requests = ''.join(request(server, key, size) + '\0' for key in range(clients['workload']['recordCount']))
    server_cpu, generator_cpu = map(str, sorted(os.sched_getaffinity(0))[:2])
    with Cluster(['server']) as cluster:
        pid = cluster.start('server', ['taskset', '-c', server_cpu, *options['command']])
        cluster.wait_for_log('server', options['ready']['log'])
        numbers = (options.get('port') or PORTS[server], clients['vus'], *times_ms, pid)
        with cluster.popen('server', ['taskset', '-c', generator_cpu, generator, *map(str, numbers)],
                           stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
            per_s, busy = process.communicate(requests.encode())[0].split()
    return int(per_s), float(busy)


def measure():
    rows = []
    with tempfile.TemporaryDirectory() as directory:
        generator = build_generator(directory)
        for server in list(PROGRAMS) * TRIALS:
            per_s, busy = run_trial(server, read_scenario(server), generator, (WARMUP_MS, DURATION_MS))
            version = subprocess.check_output([PROGRAMS[server], '--version'], text=True)
            rows.append({'prediction': latest_prediction(), 'server': server,
                         'version': re.search(r'\d+\.\d+\.\d+', version)[0], 'requests_per_s': per_s,
                         'server_cpu_share': busy, 'load_average': f'{os.getloadavg()[0]:.0f}'})
    save(MEASURED, load(MEASURED) + rows)


def check(squall):
    """Compares with all trials, and again without those in which the server was idle or lost its CPU."""
    for row in load(PREDICTED)[-len(PROGRAMS):]:
        server = row['server']
        if shutil.which(PROGRAMS[server]) is None:
            report.skip('saturation', f'{PROGRAMS[server]} is not installed')
            continue
        trials = [trial for trial in load(MEASURED)
                  if (trial['prediction'], trial['server']) == (row['prediction'], server)]
        saturated = [trial for trial in trials if float(trial['server_cpu_share']) >= BUSY_MIN]
        assert len(saturated) >= 3, f'{server} has too few saturated trials; run `saturation.py measure`'
        simulated = simulate(squall, server, row['costs'])
        for name, chosen in (('trials', trials), ('saturated trials', saturated)):
            real = statistics.median(int(trial['requests_per_s']) for trial in chosen)
            report.measured(abs(simulated / real - 1) <= TOLERANCE,
                            f'{server} serves {simulated} requests/s in simulation and {real:.0f}/s in reality, '
                            f'the median of {len(chosen)} {name} ({simulated / real - 1:+.0%})')
    return report.finish()


def main(words):
    if len(words) == 2 and words[0] == 'check':
        return check(words[1])
    if words != ['measure'] and (len(words) != 2 or words[0] != 'predict'):
        print(__doc__, file=sys.stderr)
        return 2
    clean_up_on_sigterm()
    use_real_time_priority()
    return measure() if words == ['measure'] else predict(words[1])


if __name__ == '__main__':
    sys.exit(main(sys.argv[1:]))
