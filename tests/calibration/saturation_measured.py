#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the saturation throughput with `system.cpuTime: measured` with that of five real servers.

    saturation_measured.py SQUALL [SERVER...]

Simulated and real trials alternate, so that both see the same host. The kernel costs come from one run of
`squall calibrate`, which knows none of the servers. The trials replace saturation/alternating.csv.
It needs root, two idle CPUs, python3-yaml, the servers, Go and a JDK. $ROUNDS is the number of trials (5).
"""
import contextlib
import os
import re
import sqlite3
import statistics
import subprocess
import sys
import tempfile

import yaml

sys.dont_write_bytecode = True
import saturation  # noqa: E402
from cluster import clean_up_on_sigterm  # noqa: E402

HERE = saturation.HERE
TRIALS = f'{HERE}/alternating.csv'
SERVERS = ('redis', 'etcd', 'node', 'go', 'java')
ROUNDS = int(os.environ.get('ROUNDS', '5'))
WARMUP_MS = 1500
DURATION_MS = 2000
MEASURED = ['--allow-processes', '--set=system.cpuTime=measured']


def build(server: str, directory: str) -> list[str]:
    """Returns the command of one of our own HTTP services."""
    if server == 'go':
        subprocess.run(['env', 'CGO_ENABLED=0', 'go', 'build', '-o', directory, f'{HERE}/service.go'], check=True)
        return [f'{directory}/service']
    if server == 'java':
        subprocess.run(['javac', '-d', directory, f'{HERE}/Service.java'], check=True)
        return ['java', '-Xms128m', '-Xmx128m', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-cp', directory, 'Service']
    return ['node', f'{HERE}/service.js']


def write_scenario(server: str, directory: str, costs: dict[str, str]) -> dict:
    is_store = server in saturation.PROGRAMS
    scenario = saturation.read_scenario(server if is_store else 'http')
    scenario['time'] = {'warmup': f'{WARMUP_MS}ms', 'limit': f'{WARMUP_MS + DURATION_MS}ms'}
    scenario['system']['options'].update(costs if is_store else {**costs, 'command': build(server, directory)})
    with open(f'{directory}/{server}.yaml', 'w', encoding='utf-8') as file:
        yaml.safe_dump(scenario, file)
    return scenario


def simulate(squall: str, path: str) -> int:
    with tempfile.TemporaryDirectory() as out:
        subprocess.run([squall, 'run', path, *MEASURED, '--recheck=0%', '--record-only', f'--out={out}'],
                       check=True, stdout=subprocess.DEVNULL)
        with contextlib.closing(sqlite3.connect(f'{out}/results.sqlite')) as results:
            verdict, succeeded, failed = results.execute('SELECT verdict, ok, failed FROM run').fetchone()
    assert verdict == 'pass' and failed == 0
    return round(1000 * succeeded / DURATION_MS)


def summarize(server: str, rows: list[dict]) -> str:
    simulated, real = ([row[name] for row in rows if row['server'] == server] for name in ('simulated', 'real'))
    return (f'{server}: simulated {statistics.median(simulated)} ({min(simulated)} to {max(simulated)}), '
            f'real {statistics.median(real)} ({min(real)} to {max(real)}), '
            f'error {statistics.median(simulated) / statistics.median(real) - 1:+.0%}')


def compare(squall: str, servers: list[str], directory: str) -> list[dict]:
    output = subprocess.check_output([squall, 'calibrate', f'{HERE}/redis.yaml', *MEASURED], text=True)
    costs = dict(re.findall(r'^ +(cpuPer\w+): (\S+)$', output, re.MULTILINE))
    generator = saturation.build_generator(directory)
    scenarios = {server: write_scenario(server, directory, costs) for server in servers}
    rows = []
    for server in servers * ROUNDS:
        simulated = simulate(squall, f'{directory}/{server}.yaml')
        real, busy = saturation.run_trial(server, scenarios[server], generator, (WARMUP_MS, DURATION_MS))
        rows.append({'server': server, 'simulated': simulated, 'real': real, 'server_cpu_share': busy,
                     'load_average': f'{os.getloadavg()[0]:.0f}', 'costs': ' '.join(map('='.join, costs.items()))})
    return rows


def main(words: list[str]) -> int:
    if not words or not set(words[1:]) <= set(SERVERS):
        print(__doc__, file=sys.stderr)
        return 2
    servers = words[1:] or list(SERVERS)
    clean_up_on_sigterm()
    with tempfile.TemporaryDirectory(dir='/var/tmp') as directory:
        os.chmod(directory, 0o755)  # simulated programs run as the user nobody
        rows = compare(words[0], servers, directory)
    saturation.save(TRIALS, rows)
    print(*(summarize(server, rows) for server in servers), sep='\n')
    return 0


if __name__ == '__main__':
    sys.exit(main(sys.argv[1:]))
