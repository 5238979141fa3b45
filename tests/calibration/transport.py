#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares squall's TCP with Linux's, by running tests/process/transport.c on both.

    transport.py measure       Runs all cases on Linux, and writes transport-measured.csv.
    transport.py check SQUALL  Simulates all cases, and compares them with the measurements.

`measure` needs root, iproute2 and vde2, and takes 2 minutes. Two network namespaces use CUBIC over a
link with wirefilter's delay and tbf's rate. A simulation agrees if it is within 25% of the median.
"""
import csv
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402
from cluster import Cluster, clean_up_on_sigterm, use_real_time_priority  # noqa: E402

HERE = os.path.dirname(os.path.abspath(__file__))
MEASURED = f'{HERE}/transport-measured.csv'
TRIALS = 3
TOLERANCE = 0.25
SCENARIO = '''squall: 2
name: transport
time: {{warmup: 0s, limit: 60s}}
system:
  groups:
    - name: server
      model: process
      nodes: 1
      options: {{protocol: none, command: [./transport, serve], ready: {{port: 7000}}}}
    - name: client
      model: process
      nodes: 1
      options: {{protocol: none, command: [./transport, server-1, {0.name}, "{0.number}"], oneShot: true}}
network: {{default: {{bandwidth: {0.mbit_per_s}mbit, latency: {0.delay_ms}ms, jitter: 0s}}}}
'''


class Case(NamedTuple):
    name: str
    number: int
    mbit_per_s: int
    delay_ms: int  # in each direction


CASES = [Case('bulk', 4_000_000, 10, 5), Case('bulk', 10_000_000, 50, 20), Case('bulk', 20_000_000, 100, 40),
         Case('bulk', 100_000, 100, 40), Case('bulk', 1_000_000, 100, 100), Case('fixed', 8_000_000, 100, 40),
         *(Case(name, 20, 100, 5) for name in ('nagle', 'nodelay', 'quickack', 'cork', 'more', 'vector')),
         Case('corked', 5, 100, 5)]


def build(directory):
    subprocess.run([os.environ.get('CC', 'cc'), '-O2', '-D_GNU_SOURCE', '-o', f'{directory}/transport',
                    f'{HERE}/../process/transport.c'], check=True)


def result_of(text):
    return int(re.search(r'result: (\d+)', text)[1])


def run_on_linux(directory, case):
    with Cluster(['server', 'client']) as cluster:
        cluster.delay_link('server', 'client', case.delay_ms)
        for node in cluster.nodes:
            cluster.limit_rate(node, case.mbit_per_s * 1_000_000, queue_ms=200)
            cluster.output(node, ['ip', 'route', 'change', '10.0.0.0/24', 'dev', 'eth0', 'congctl', 'cubic'])
        cluster.start('server', [f'{directory}/transport', 'serve'])
        time.sleep(0.5)
        return result_of(cluster.output('client', [f'{directory}/transport', 'server', case.name, str(case.number)]))


def simulate(squall, directory, case):
    with open(f'{directory}/transport.yaml', 'w', encoding='ascii') as file:
        file.write(SCENARIO.format(case))
    return result_of(subprocess.run([squall, 'replay', f'{directory}/transport.yaml', '--seed=1', '--allow-processes',
                                     '--program-log'], check=False, stdout=subprocess.PIPE, text=True).stdout)


def measure(directory):
    use_real_time_priority()
    clean_up_on_sigterm()
    rows = [[*case, ' '.join(str(run_on_linux(directory, case)) for _ in range(TRIALS))] for case in CASES]
    with open(MEASURED, 'w', encoding='ascii') as file:
        version = '.'.join(os.uname().release.split('.')[:2])
        print(f'# Linux {version}. Milliseconds for a transfer, else microseconds for each request.', file=file)
        csv.writer(file, lineterminator='\n').writerows([[*Case._fields, 'results'], *rows])


def check(directory, squall):
    with open(MEASURED, encoding='ascii') as file:
        for name, number, rate, delay, results in list(csv.reader(file))[2:]:
            case = Case(name, int(number), int(rate), int(delay))
            real = statistics.median(map(int, results.split()))
            simulated = simulate(squall, directory, case)
            report.measured(abs(simulated - real) <= TOLERANCE * real,
                            f'{name} {number} at {rate} Mbit/s and {2 * case.delay_ms} ms: '
                            f'{simulated} ({simulated / real - 1:+.0%}); Linux: {results}')
    sys.exit(report.finish())


def main():
    command = {('measure', 0): measure, ('check', 1): check}.get((''.join(sys.argv[1:2]), len(sys.argv) - 2))
    if command is None:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as directory:
        build(directory)
        command(directory, *sys.argv[2:])


if __name__ == '__main__':
    main()
