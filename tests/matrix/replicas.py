"""Runs the invariant process.agrees against replicas that are broken in each way of breakage.def.

The invariant reads a replica through a shell command, so each breakage is a command with that output.
No breakage of one replica may pass. If all replicas are equally broken, only those that still print data may pass.
A check that is a command compares each replica with the healthy output, so no breakage may pass it.
"""

import contextlib
import json
import pathlib
import sqlite3
import subprocess
import tempfile

import stores

CHECK = 'process.agrees'
COMMAND_CHECK = 'command'
HEALTHY = 'echo k1=5; echo k2=6'
WRONG_DATA = {
    'forgets': 'echo k2=6',
    'rejects-writes': 'echo k1=0; echo k2=0',
    'constant': 'echo k1=9; echo k2=9',
    'other-key': 'echo k1=6; echo k2=5',
    'drops-writes': 'echo k1=5',
    'writes-twice': f'{HEALTHY}; echo k2=6',
    'stale': 'echo k1=5; echo k2=4',
}
OUTAGES = {
    'silent': f'{HEALTHY}; kill -STOP $$',
    'errors': f'{HEALTHY}; exit 1',
    'not-found': 'echo no such key >&2; exit 1',
    'empty': 'true',
}
PLACES = {'first': '1', 'last': '3', 'all': '*'}  # shell patterns for a node's index


def run(squall: pathlib.Path, check: str, commands: list[str]) -> list[int]:
    """Returns the exit status that the check gives each command."""
    is_command = check == COMMAND_CHECK
    key = 'checks[0].always.command' if is_command else 'system.options.compare'
    if is_command:
        commands = [f'seen=$({command}) && test "$seen" = "$({HEALTHY})"' for command in commands]
    scenario = {
        'squall': 2,
        'name': 'replicas',
        'time': {'warmup': '0s', 'limit': '1s'},
        'system': {'model': 'process', 'nodes': 3, 'options': {
            'command': ['sleep', '1000'], 'protocol': 'none', 'commandTimeout': '100ms'}},
        'checks': [{'always': {'command': 'true'} if is_command else check}],
        'sweep': {'labels.case': [str(index) for index in range(len(commands))], key: commands},
        'zip': {'case': ['labels.case', key]},
        'seeds': '1..1',
    }
    with tempfile.TemporaryDirectory() as directory:
        path = pathlib.Path(directory, 'replicas.yaml')
        path.write_text(json.dumps(scenario, indent=1))
        done = subprocess.run([squall, 'run', path, '--out', directory, '--jobs', '1', '--recheck', '0', '--quiet',
                               '--allow-processes'],
                              check=False, capture_output=True, text=True, timeout=stores.HANG_SECONDS)
        if done.returncode not in (0, 1, 3):
            raise RuntimeError(f'{check}: exit {done.returncode}\n{done.stderr}{done.stdout}')
        with contextlib.closing(sqlite3.connect(pathlib.Path(directory, 'results.sqlite'))) as database:
            return [status for status, in database.execute(
                'SELECT claim.status FROM outcome_cell JOIN claim USING(cell_id) WHERE claim.name = ? '
                'ORDER BY outcome_cell.ord', (check,))]


def find_failures(squall: pathlib.Path, breakages: list[str]) -> list[str]:
    known = WRONG_DATA | OUTAGES
    failures = [f'{CHECK} has no command for the breakage {name}' for name in breakages if name not in known]
    cases = [('none', 'all', HEALTHY, 0)]
    for name, command in known.items():
        for place, pattern in PLACES.items():
            is_different = name in WRONG_DATA or name == 'empty'
            expected = (0 if name in WRONG_DATA else 3) if place == 'all' else 1 if is_different else 3
            cases.append((name, place, f'case ${{{{index}}}} in {pattern}) {command};; *) {HEALTHY};; esac', expected))
    for check in CHECK, COMMAND_CHECK:
        statuses = run(squall, check, [case[2] for case in cases])
        for (name, place, _, agreement), status in zip(cases, statuses, strict=True):
            expected = agreement if check == CHECK else int(name != 'none')
            if status != expected:
                failures.append(f'{check}, {name} on {place}: status {status}, expected {expected}')
    return failures
