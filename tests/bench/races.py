#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how soon the template `storage-server` finds races in small servers.

    races.py SQUALL [PATTERN...]

Each server gets up to $TRIALS trials (5) of at most $LIMIT CPU seconds (30). The template is unedited, apart from the
server's command. CPU time includes squall and all programs. The repaired version must then pass $SEEDS seeds (200),
with a faster client in C. 0 trials or seeds omit that part. A pattern selects servers by file name, such as '*.go'."""
import fnmatch
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import trials

ROOT = Path(__file__).resolve().parents[2]
SOURCES = ROOT / 'tests/bench/races'
CC = os.environ.get('CC', 'cc')
SEEDS = int(os.environ.get('SEEDS', '200'))

# These were written after the fault mix and the template were final.
HELD_OUT = {'lost_wakeup', 'lock_upgrade', 'pooled_buffer', 'write_under_read_lock', 'moved_key'}


def build(source: Path) -> None:
    shared = source.with_stem('server')
    commands = {
        '.c': [CC, '-O2', '-g', '-pthread', '-iquote', ROOT, '-o', source.stem, source, shared],
        '.go': ['env', 'CGO_ENABLED=0', 'go', 'build', '-o', source.stem, source, shared],
        '.rs': ['rustc', '--edition=2021', '-O', '-o', source.stem, source],
    }
    subprocess.run(commands[source.suffix], check=True)


def run(squall: str, command: str, seeds: str, *options: str) -> dict:
    """Returns the outcome of a campaign."""
    with tempfile.TemporaryDirectory() as out:
        done = subprocess.run(
            [squall, 'run', 'storage-server.yaml', '--allow-processes', '--format=json', '--recheck=0%', '--jobs=1',
             '--set=load.writes.workload.valueFormat=number', '--set=load.writes.workload.deletes=0%',
             f'--set=system.groups.db.options.command=[./{command}]', f'--out={out}', f'--seed={seeds}', *options],
            capture_output=True, text=True)
    if done.returncode not in (0, 1, 3):
        sys.exit(done.stderr)
    return json.loads(done.stdout)['outcomes'][0]


def is_found(squall: str, source: Path) -> bool:
    return trials.is_found(trials.find(source.name, lambda seeds: run(squall, source.stem, seeds, '--fail-fast')))


def passes_repaired(squall: str, source: Path) -> bool:
    client = '--set=system.groups.app.options.command=[./client]'
    outcome = run(squall, f'{source.stem}, repaired', f'1..{SEEDS}', client)
    print(f'{source.name:46} repaired: {outcome["result"]}, {outcome["runs"] - outcome["failing"]} of {SEEDS} seeds',
          *(failure['seed'] for failure in outcome['failures'][:3]), flush=True)
    return outcome['status'] == 0


def main() -> int:
    squall = os.path.abspath(sys.argv[1])
    sources = [source for source in sorted(SOURCES.iterdir()) if source.stem not in ('server', 'client') and
               any(fnmatch.fnmatch(source.name, pattern) for pattern in sys.argv[2:] or ['*'])]
    if not sources:
        sys.exit(f'No file in {SOURCES} matches.')
    found: dict[bool, list[bool]] = {False: [], True: []}
    are_repaired = True
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        subprocess.run([squall, 'new', 'storage-server'], check=True, capture_output=True)
        subprocess.run([CC, '-O2', '-o', 'client', SOURCES / 'client.c'], check=True)
        for source in sources:
            build(source)
            if trials.TRIALS > 0:
                found[source.stem in HELD_OUT].append(is_found(squall, source))
            are_repaired &= SEEDS == 0 or passes_repaired(squall, source)
    print(f'Found within {trials.LIMIT_S:g} CPU seconds: {sum(found[False])} of {len(found[False])} races, '
          f'and {sum(found[True])} of {len(found[True])} held-out races')
    return 0 if are_repaired else 1


if __name__ == '__main__':
    sys.exit(main())
