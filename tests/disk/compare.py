#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the states that squall's power losses leave with those recorded on Linux.

    compare.py SQUALL [LOSSES]

1. squall must produce each recorded state, on its file system and on `posix`.
2. Each other state that squall produces on ext4, xfs or btrfs must have a reason in unrecorded.yml.

For example, Linux left the old file after `rename-then-log` on ext4, so a disk that never does fails rule 1. A disk
that leaves a new head and the old tail after `rewrite` fails rule 2.

Each program gets at least LOSSES power losses after its last step, and more while a recorded state is missing."""
import fnmatch
import json
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

import states

sys.path.append(str(states.HERE.parent))
import report  # noqa: E402

LOSSES = 8
ROUNDS = 10  # each has twice the losses of the one before
REASONS = yaml.safe_load((states.HERE / 'unrecorded.yml').read_text())


def sleep_ms(program):
    return sum(int(step.split()[2]) for step in states.steps_of(program) if step.startswith('sleep'))


def lose_power(squall, work, filesystem, cuts, losses):
    """Each cut is a program and the number of steps that it completes. The programs must sleep equally long."""
    period_ms = sleep_ms(cuts[0][0]) + 130
    scripts = [states.script(program, states.steps_of(program)[:count]) for program, count in cuts]
    (work / 'states.yaml').write_text(json.dumps({
        'squall': 2, 'name': 'states',
        'time': {'warmup': '0s', 'limit': f'{period_ms * (losses * len(cuts) + 1)}ms', 'cpuLimit': '1h'},
        'system': {'model': 'process', 'nodes': 1,
                   'options': {'command': ['./steps', 'boot', *scripts], 'protocol': 'none'}},
        'disk': {'default': {'filesystem': filesystem, 'fsync': '1ms'}},
        'faults': [{'name': 'cut', 'kind': 'NodeChaos', 'action': 'power-loss', 'unsynced': 'partly',
                    'every': f'{period_ms}ms', 'duration': '10ms'}]}))
    done = subprocess.run([squall, 'replay', 'states.yaml', '--allow-processes', f'--seed={losses}', '--program-log',
                           '--reruns=0'], cwd=work, capture_output=True, text=True)
    printed = states.printed(done.stdout)
    assert len(printed) >= losses * len(cuts) - 1, done.stdout[-2000:] + done.stderr
    for number, files in printed:
        program, count = cuts[number]
        if not states.is_idle(program):
            yield states.State(filesystem, program, 'during', files)
        if count == len(states.steps_of(program)):
            yield states.State(filesystem, program, 'after', files)


def cuts_for(state):
    count = len(states.steps_of(state.program))
    return {(state.program, steps) for steps in range(count if state.cut == 'after' else 1, count + 1)}


def simulate(squall, work, filesystem, wanted, losses):
    seen = set()
    cuts = {(program, len(states.steps_of(program))) for program in states.PROGRAMS}
    for doubling in range(ROUNDS):
        for sleep in {sleep_ms(program) for program, _ in cuts}:
            batch = sorted(cut for cut in cuts if sleep_ms(cut[0]) == sleep)
            seen.update(lose_power(squall, work, filesystem, batch, losses << doubling))
        missing = wanted - seen
        # A state after the last step also counts for a cut during it.
        missing -= {state._replace(cut='during') for state in missing if state.cut == 'after'}
        cuts = {cut for state in missing for cut in cuts_for(state)}
    return seen


def has_reason(state):
    return any(state.filesystem in reason['filesystems'] and fnmatch.fnmatchcase(' '.join(state[1:]), pattern)
               for reason in REASONS for pattern in reason['states'])


def main(squall, losses=LOSSES):
    recorded = states.load()
    with tempfile.TemporaryDirectory() as work:
        states.compile_into(Path(work), 'steps')
        for filesystem in (*states.FILESYSTEMS, 'posix'):
            wanted = {state._replace(filesystem=filesystem) for state in recorded
                      if filesystem in (state.filesystem, 'posix')}
            seen = simulate(Path(squall).resolve(), Path(work), filesystem, wanted, int(losses))
            report.check({state.program for state in wanted} == set(states.PROGRAMS),
                         f'{filesystem}: a program has no recording. Run make record-disk')
            for state in sorted(wanted):
                report.check(state in seen, f'squall does not produce: {" ".join(state)}')
            # The last step may have had its effect just before the cut.
            possible = wanted | {state._replace(cut='during') for state in wanted}
            for state in sorted(seen - possible) if filesystem != 'posix' else []:
                report.check(has_reason(state), f'only squall produces: {" ".join(state)}')
            print(f'{filesystem}: {len(wanted & seen)} of {len(wanted)} recorded states, {len(seen - possible)} others')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
