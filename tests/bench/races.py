#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how soon the template `storage-server` finds races in small servers.

    races.py SQUALL [PATTERN...]

Each server gets $TRIALS trials (5) of at most $LIMIT CPU seconds (30). Its repaired version must then pass $SEEDS seeds
(200). 0 trials or seeds omit that part. A pattern selects servers by file name, such as '*.go'. The template is
unedited, apart from the server's command. CPU time includes squall and all programs."""
import fnmatch
import json
import math
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SOURCES = ROOT / 'tests/bench/races'
TRIALS = int(os.environ.get('TRIALS', '5'))
LIMIT_S = float(os.environ.get('LIMIT', '30'))
SEEDS = int(os.environ.get('SEEDS', '200'))
TRIAL_SEEDS = 1000  # between the first seeds of two trials
BATCH_SEEDS = 10

# These were written after the fault mix and the template were final.
HELD_OUT = {'lost_wakeup', 'lock_upgrade', 'pooled_buffer', 'write_under_read_lock', 'moved_key'}


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def build(source: Path) -> None:
    shared = source.with_stem('server')
    commands = {
        '.c': [os.environ.get('CC', 'cc'), '-O2', '-g', '-pthread', '-iquote', ROOT, '-o', source.stem, source, shared],
        '.go': ['env', 'CGO_ENABLED=0', 'go', 'build', '-o', source.stem, source, shared],
        '.rs': ['rustc', '--edition=2021', '-O', '-o', source.stem, source],
    }
    subprocess.run(commands[source.suffix], check=True)


def run(squall: str, command: str, seeds: str, *options: str) -> dict:
    """Returns the outcome of a campaign."""
    with tempfile.TemporaryDirectory() as out:
        done = subprocess.run(
            [squall, 'run', 'storage-server.yaml', '--allow-processes', '--format=json', '--recheck=0%', '--jobs=1',
             f'--set=system.groups.db.options.command=[./{command}]', f'--out={out}', f'--seed={seeds}', *options],
            capture_output=True, text=True)
    if done.returncode not in (0, 1, 3):
        sys.exit(done.stderr)
    return json.loads(done.stdout)['outcomes'][0]


def trial(squall: str, source: Path, first: int) -> tuple[float, str]:
    """Returns the CPU seconds until the first failure, and its check. A miss takes infinitely long.

    squall's time budget counts real time, so a trial runs its seeds in batches."""
    start = cpu_seconds()
    for seed in range(first, first + TRIAL_SEEDS, BATCH_SEEDS):
        findings = run(squall, source.stem, f'{seed}..{seed + BATCH_SEEDS - 1}', '--fail-fast')['findings']
        if cpu_seconds() - start > LIMIT_S:
            break
        if findings:
            return cpu_seconds() - start, findings[0]['check']
    return math.inf, ''


def is_found(squall: str, source: Path) -> bool:
    trials = [trial(squall, source, 1 + number * TRIAL_SEEDS) for number in range(TRIALS)]
    median = statistics.median(seconds for seconds, _ in trials)
    checks = [check for _, check in trials if check]
    print(f'{source.name:28} {median:6.1f} s  {len(checks)} of {TRIALS}  {", ".join(sorted(set(checks)))}', flush=True)
    return median <= LIMIT_S


def passes_repaired(squall: str, source: Path) -> bool:
    outcome = run(squall, f'{source.stem}, repaired', f'1..{SEEDS}')
    print(f'{source.name:28} repaired: {outcome["result"]}, {outcome["runs"] - outcome["failing"]} of {SEEDS} seeds',
          *(failure['seed'] for failure in outcome['failures'][:3]), flush=True)
    return outcome['status'] == 0


def main() -> int:
    squall = os.path.abspath(sys.argv[1])
    sources = [source for source in sorted(SOURCES.iterdir()) if source.stem != 'server' and
               any(fnmatch.fnmatch(source.name, pattern) for pattern in sys.argv[2:] or ['*'])]
    if not sources:
        sys.exit(f'No file in {SOURCES} matches.')
    found: dict[bool, list[bool]] = {False: [], True: []}
    are_repaired = True
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        subprocess.run([squall, 'new', 'storage-server'], check=True, capture_output=True)
        for source in sources:
            build(source)
            if TRIALS > 0:
                found[source.stem in HELD_OUT].append(is_found(squall, source))
            are_repaired &= SEEDS == 0 or passes_repaired(squall, source)
    print(f'Found within {LIMIT_S:g} CPU seconds: {sum(found[False])} of {len(found[False])} races, '
          f'and {sum(found[True])} of {len(found[True])} held-out races')
    return 0 if are_repaired else 1


if __name__ == '__main__':
    sys.exit(main())
