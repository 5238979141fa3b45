#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how fast squall searches real servers, in CPU time of the whole process tree.

    search.py seeds SQUALL [OLD_SQUALL] [--old-scenarios] [--seeds N] [--pairs N] [--only NAME]...
    search.py bugs SQUALL [--pairs N] [--only NAME]...

`seeds` compares the seeds per CPU minute with 1 and with 20 seeds per boot. With OLD_SQUALL, it compares the two builds
on the same seeds instead. Each build runs the scenarios of its own source tree, or with --old-scenarios those of the
old one. The two sides take turns several times per second, because the speed of a virtual machine drifts.
Every fifth seed of a fault mix is a race seed, so `--seeds 4` measures the cost without pauses.
`bugs` compares the CPU time until a known bug first occurs, with and without shared boots.

Each pair of `bugs` has other seeds. Short runs first fill the cache of `setup`, which has an entry
for each combination of options that the fault mix draws."""
import argparse
import contextlib
import ctypes
import os
import signal
import sqlite3
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

ROOT = Path(__file__).resolve().parents[2]
PR_SET_CHILD_SUBREAPER = 36
PER_BOOT = 20
ROUND_S = 0.5
FINISHED = "run WHERE verdict <> 'error' AND reason <> 'cpu-limit'"
SEEDS_PER_PAIR = 200
SHORT = ['time.warmup=0s', 'time.limit=100ms', 'faults=[]']
# Seeds per boot, and the seeds to run. Without shared boots the cost per seed is constant, so a few seeds suffice.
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


def scenario_of(squall, name):
    return Path(squall).resolve().parents[2] / f'scenarios/servers/{name}.yaml'


def start(out, squall, scenario, seeds, settings):
    with open(f'{out}/log', 'w') as log:
        return subprocess.Popen([squall, 'run', scenario, '--allow-processes', '--seeds', f'{seeds[0]}..{seeds[-1]}',
                                 '--jobs', '1', '--recheck', '0%', '--record-only', '--out', out,
                                 *(f'--set={setting}' for setting in settings)],
                                stdout=log, stderr=log, start_new_session=True)


def require(is_complete, out):
    if not is_complete:
        sys.exit(f'{Path(out, "log").read_text()}Runs or the expected failure are missing.')


def reaped_cpu_s():
    return os.times().children_user + os.times().children_system


def run_in_turns(sides, weights):
    """Returns the CPU seconds of each campaign. A campaign's programs pause soon after squall does."""
    with contextlib.ExitStack() as stack:
        outs = [stack.enter_context(tempfile.TemporaryDirectory()) for _ in sides]
        running = {i: start(outs[i], *side) for i, side in enumerate(sides)}
        cpu_s = [0] * len(sides)
        for child in running.values():
            stack.callback(child.kill)
        while running:
            for i, child in list(running.items()):
                os.killpg(child.pid, signal.SIGCONT)
                time.sleep(ROUND_S * weights[i] / sum(weights))
                os.killpg(child.pid, signal.SIGSTOP)
                before_s = reaped_cpu_s()
                if child.poll() is not None:
                    cpu_s[i] = reaped_cpu_s() - before_s
                    require(count(outs[i], FINISHED) == len(sides[i][2]), outs[i])
                    del running[i]
    orphans_s = reap_orphans()
    if orphans_s > 0.01 * min(cpu_s):
        sys.exit(f'Processes with {orphans_s:.1f} CPU seconds have outlived their campaign.')
    return cpu_s


def reap_orphans():
    before_s = reaped_cpu_s()
    with contextlib.suppress(ChildProcessError):
        while os.wait():
            pass
    return reaped_cpu_s() - before_s


def run_until(condition, *side):
    """Ends the campaign at the first such violation. Returns the CPU seconds and the number of runs."""
    before_s = reaped_cpu_s()
    with tempfile.TemporaryDirectory() as out:
        child = start(out, *side)
        try:
            while child.poll() is None and count(out, f'violation WHERE {condition}') == 0:
                time.sleep(0.3)
        finally:
            child.terminate()
            child.wait()
        reap_orphans()
        require(count(out, f'violation WHERE {condition}') > 0, out)
        return reaped_cpu_s() - before_s, count(out, FINISHED)


def seeds_of(pair, number):
    """Seed 1 is left out, because squall may run it twice to retest a power loss."""
    first = (pair + 1) * SEEDS_PER_PAIR + 1
    return range(first, first + number)


def show(name, unit, pairs, gains):
    before, after = (median(column) for column in zip(*pairs))
    print(f'{name:24} {before:6.1f} -> {after:6.1f} {unit}, gain {median(gains):.2f} '
          f'({min(gains):.2f} to {max(gains):.2f})', flush=True)


def compare_seeds(arguments, name):
    per_boot, number = SEEDS[name]
    old, new = arguments.old_squall, arguments.squall
    seeds = seeds_of(0, arguments.seeds or number)
    scenario, shared = scenario_of(new, name), [f'seedsPerBoot={per_boot}']
    if old:
        sides = [(old, scenario_of(old, name), seeds, shared),
                 (new, scenario_of(old, name) if arguments.old_scenarios else scenario, seeds, shared)]
    else:
        sides = [(new, scenario, seeds, ['seedsPerBoot=1']),
                 (new, scenario, seeds_of(0, PER_BOOT), [f'seedsPerBoot={PER_BOOT}'])]
    cpu_s = run_in_turns([(squall, scenario, seeds if name.endswith('-find-bugs') else seeds[:1], [*settings, *SHORT])
                          for squall, scenario, seeds, settings in sides], [1, 1])
    pairs = []
    for pair in range(arguments.pairs):
        cpu_s = run_in_turns(sides, cpu_s)  # with these weights, both sides end at about the same time
        pairs.append([60 * len(side[2]) / side_s for side, side_s in zip(sides, cpu_s)])
        print(f'  pair {pair + 1}: {pairs[-1][0]:.2f} -> {pairs[-1][1]:.2f}', flush=True)
    show(name, 'seeds per CPU minute', pairs, [new / old for old, new in pairs])


def compare_bugs(arguments, name):
    scenario, settings, condition = BUGS[name]
    scenario = scenario_of(arguments.squall, scenario)
    run_in_turns([(arguments.squall, scenario, seeds_of(0, 6), [*settings, *SHORT, 'seedsPerBoot=1'])], [1])
    pairs = []
    for pair in range(arguments.pairs):
        sides = [run_until(condition, arguments.squall, scenario, seeds_of(pair, SEEDS_PER_PAIR),
                           [*settings, f'seedsPerBoot={per_boot}']) for per_boot in (1, PER_BOOT)]
        pairs.append([cpu_s for cpu_s, _ in sides])
        print(f'  pair {pair + 1}:', ' -> '.join(f'{cpu_s:.1f} s, {runs} runs' for cpu_s, runs in sides), flush=True)
    show(name, 'CPU seconds to the first failure', pairs, [alone / shared for alone, shared in pairs])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('kind', choices=['seeds', 'bugs'])
    parser.add_argument('squall')
    parser.add_argument('old_squall', nargs='?')
    parser.add_argument('--old-scenarios', action='store_true')
    parser.add_argument('--seeds', type=int)
    parser.add_argument('--pairs', type=int, default=5)
    parser.add_argument('--only', action='append', choices=[*SEEDS, *BUGS])
    arguments = parser.parse_args()
    table, compare = (SEEDS, compare_seeds) if arguments.kind == 'seeds' else (BUGS, compare_bugs)
    if arguments.old_scenarios and not arguments.old_squall:
        parser.error('--old-scenarios needs OLD_SQUALL')
    if arguments.kind == 'seeds' and not arguments.old_squall:
        table = [name for name, (per_boot, _) in SEEDS.items() if per_boot > 1]
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    os.environ['PATH'] += f':{ROOT}/build/servers/bin'
    with tempfile.TemporaryDirectory() as os.environ['XDG_CACHE_HOME']:
        for name in arguments.only or table:
            compare(arguments, name)


if __name__ == '__main__':
    main()
