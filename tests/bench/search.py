#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how fast squall searches real servers, in CPU time of the whole process tree.

    search.py seeds SQUALL [OLD_SQUALL] [--pairs N] [--only NAME]...
    search.py bugs SQUALL [--pairs N] [--only NAME]...

`seeds` compares the seeds per CPU minute with those of the baseline, which has no shared boots. Each build runs the
scenarios of its own source tree. Without OLD_SQUALL, the baseline's commit is built.
`bugs` compares the CPU time until a known bug first occurs, with and without shared boots.

The two sides alternate. Each pair of `bugs` has other seeds. Short runs first fill the cache of `setup`, which has an
entry for each combination of options that the fault mix draws."""
import argparse
import contextlib
import ctypes
import os
import sqlite3
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

ROOT = Path(__file__).resolve().parents[2]
BASELINE = 'da267035'
PR_SET_CHILD_SUBREAPER = 36
PER_BOOT = 20
SEEDS_PER_PAIR = 200
SHORT = ['time.warmup=0s', 'time.limit=100ms', 'faults=[]']
# Seeds per boot, and the seeds of the baseline. Its cost per seed is constant, so it need not run a boot's 20 seeds.
SEEDS = {'etcd-find-bugs': (1, 6), 'postgres-find-bugs': (1, 6), 'redis-sentinel': (1, 12),
         'zookeeper': (PER_BOOT, 4), 'galera': (PER_BOOT, 4), 'rabbitmq': (PER_BOOT, 2)}
# The scenario, its settings, and an SQL condition on the table `violation`.
BUGS = {
    'zookeeper-2332': ('zookeeper-find-bugs', [], "message LIKE '%EOFException%'"),
    # The recipes avoid these two bugs with a `sync` before time 0.
    'galera-unsynced-snapshot': (
        'galera-find-bugs', ['system.groups.db.options.ready.command=null', 'time.limit=6s',
                             'knownDefects=[{signature: process.runs *, after: galera.damaged-file, reason: wanted}]'],
        'known'),
    'rabbitmq-first-boot': (
        'rabbitmq-find-bugs', ['system.groups.mq.options.ready.command=null', 'system.groups.mq.nodes=1',
                               'time.limit=6s', 'system.groups.mq.options.forbiddenLog={wanted: try_to_read_enabled}'],
        "invariant = 'wanted'"),
}


def count(out, rows):
    with contextlib.suppress(sqlite3.OperationalError):  # the file does not exist yet
        with contextlib.closing(sqlite3.connect(f'file:{out}/results.sqlite?mode=ro', uri=True)) as results:
            return results.execute(f'SELECT count(*) FROM {rows}').fetchone()[0]
    return 0


def run(squall, scenario, seeds, settings, until=None):
    """Returns the CPU seconds and the number of runs. `until` ends the campaign at the first such violation."""
    path = Path(squall).resolve().parents[2] / f'scenarios/servers/{scenario}.yaml'
    before = os.times()
    with tempfile.TemporaryDirectory() as out, open(f'{out}/log', 'w') as log:
        child = subprocess.Popen([squall, 'run', path, '--allow-processes', '--seeds', f'{seeds[0]}..{seeds[-1]}',
                                  '--jobs', '1', '--recheck', '0%', '--record-only', '--out', out,
                                  *(f'--set={setting}' for setting in settings)], stdout=log, stderr=log)
        while until and child.poll() is None and count(out, f'violation WHERE {until}') == 0:
            time.sleep(0.3)
        if until:
            child.terminate()
        child.wait()
        with contextlib.suppress(ChildProcessError):  # orphans count too
            while os.wait():
                pass
        runs = count(out, "run WHERE verdict <> 'error' AND reason <> 'cpu-limit'")
        if count(out, f'violation WHERE {until}') == 0 if until else runs != len(seeds):
            sys.exit(f'{Path(log.name).read_text()}{scenario}: runs or the expected failure are missing')
    after = os.times()
    return after.children_user + after.children_system - before.children_user - before.children_system, runs


def seeds_of(pair, number):
    """Seed 1 is left out, because squall may run it twice to retest a power loss."""
    first = (pair + 1) * SEEDS_PER_PAIR + 1
    return range(first, first + number)


def build_baseline():
    tree = ROOT / f'build/baseline-{BASELINE}'
    tree.mkdir(parents=True, exist_ok=True)
    archive = subprocess.run(['git', '-C', ROOT, 'archive', BASELINE], check=True, stdout=subprocess.PIPE).stdout
    subprocess.run(['tar', '-C', tree, '-x'], input=archive, check=True)
    subprocess.run(['env', '-u', 'MAKEFLAGS', 'make', '-C', tree, f'-j{os.cpu_count()}'], check=True,
                   stdout=subprocess.DEVNULL)
    return tree / 'build/release/squall'


def show(name, unit, pairs, gains):
    before, after = (median(column) for column in zip(*pairs))
    print(f'{name:24} {before:6.1f} -> {after:6.1f} {unit}, gain {median(gains):.2f} '
          f'({min(gains):.2f} to {max(gains):.2f})', flush=True)


def compare_seeds(arguments, name):
    per_boot, number = SEEDS[name]
    sides = [(arguments.old_squall, number, []),
             (arguments.squall, max(number, per_boot), [f'seedsPerBoot={per_boot}'])]
    for squall, _, settings in sides:
        run(squall, name, seeds_of(0, number if name.endswith('-find-bugs') else 1), [*settings, *SHORT])
    pairs = []
    for pair in range(arguments.pairs):
        pairs.append([60 * seeds / run(squall, name, seeds_of(0, seeds), settings)[0]
                      for squall, seeds, settings in sides])
        print(f'  pair {pair + 1}: {pairs[-1][0]:.2f} -> {pairs[-1][1]:.2f}', flush=True)
    show(name, 'seeds per CPU minute', pairs, [new / old for old, new in pairs])


def compare_bugs(arguments, name):
    scenario, settings, condition = BUGS[name]
    run(arguments.squall, scenario, seeds_of(0, 6), [*settings, *SHORT, 'seedsPerBoot=1'])
    pairs = []
    for pair in range(arguments.pairs):
        sides = [run(arguments.squall, scenario, seeds_of(pair, SEEDS_PER_PAIR),
                     [*settings, f'seedsPerBoot={per_boot}'], condition) for per_boot in (1, PER_BOOT)]
        pairs.append([cpu_s for cpu_s, _ in sides])
        print(f'  pair {pair + 1}:', ' -> '.join(f'{cpu_s:.1f} s, {runs} runs' for cpu_s, runs in sides), flush=True)
    show(name, 'CPU seconds to the first failure', pairs, [alone / shared for alone, shared in pairs])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('kind', choices=['seeds', 'bugs'])
    parser.add_argument('squall')
    parser.add_argument('old_squall', nargs='?')
    parser.add_argument('--pairs', type=int, default=5)
    parser.add_argument('--only', action='append', choices=[*SEEDS, *BUGS])
    arguments = parser.parse_args()
    table, compare = (SEEDS, compare_seeds) if arguments.kind == 'seeds' else (BUGS, compare_bugs)
    if arguments.kind == 'seeds' and not arguments.old_squall:
        arguments.old_squall = build_baseline()
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    os.environ['PATH'] += f':{ROOT}/build/servers/bin'
    with tempfile.TemporaryDirectory() as os.environ['XDG_CACHE_HOME']:
        for name in arguments.only or table:
            compare(arguments, name)


if __name__ == '__main__':
    main()
