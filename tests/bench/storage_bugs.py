#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how soon the template `storage-server` finds classic storage bugs.

    storage_bugs.py SQUALL [PATTERN...]

Each bug gets up to $TRIALS trials (5) of at most $LIMIT CPU seconds (30). Each repaired server must then pass $SEEDS
seeds (200). A pattern selects servers by name, such as 'log/*' or '*/repaired'. The template is unedited, apart from
the server's command and, for the replicated engine, its number of nodes. CPU time includes squall and all programs.

The first failing seed of each bug is then replayed, and storage_causes.py scores the cause on disk in its story.
STORIES=0 omits that, and SEEDS=0 the repaired servers."""
import collections
import fnmatch
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import storage_causes
import trials

ROOT = Path(__file__).resolve().parents[2]
SEEDS = int(os.environ.get('SEEDS', '200'))
HAS_STORIES = os.environ.get('STORIES') != '0'

BUGS = {
    'log': '''no-fsync acknowledges-before-fsync rename-before-fsync no-directory-fsync unlink-before-rename
        rewrite-in-place leftover-temporary no-checksum keeps-torn-tail torn-tail-is-fatal drops-last-record
        ignores-short-write ignores-write-error ignores-fsync-error retries-fsync continues-after-fsync-error''',
    'snapshot': '''truncates-before-snapshot truncates-before-rename-is-durable recovery-truncates-log
        ignores-snapshot-error''',
    'pages': 'overwrites-only-copy trusts-o-dsync',
    'mirror': 'replicates-corrupt-record skips-corrupt-record truncates-healthy-replica',
    'segments': '''segment-without-directory-fsync manifest-in-place deletes-before-manifest recovery-trusts-page-cache
        appends-after-partial-record''',
}
HELD_OUT = 'segments'  # its bugs were written after the fault mix and the template were final


def settings(engine, bug):
    return ['storage-server.yaml', '--allow-processes', '--format=json',
            '--set=load.writes.workload.valueFormat=number', '--set=load.writes.workload.deletes=0%',
            f'--set=system.groups.db.options.command=[./{engine}, {bug}]',
            *(['--set=system.groups.db.nodes=2'] if engine == 'mirror' else [])]


def run(squall, engine, bug, seeds, *options):
    """Returns the outcome of a campaign."""
    with tempfile.TemporaryDirectory() as out:
        done = subprocess.run(
            [squall, 'run', *settings(engine, bug), '--recheck=0%', f'--out={out}', f'--seed={seeds}', *options],
            capture_output=True, text=True)
    if done.returncode not in (0, 1, 3):
        sys.exit(done.stderr)
    return json.loads(done.stdout)['outcomes'][0]


def explain(squall, engine, bug, seed):
    """Returns the score of the seed's story."""
    start = trials.cpu_seconds()
    done = subprocess.run([squall, 'replay', *settings(engine, bug), f'--seed={seed}'], capture_output=True, text=True)
    if done.returncode != 1:
        sys.exit(done.stderr)
    found = json.loads(done.stdout)['disk_cause'] or {'reruns': 0, 'causes': []}
    score = storage_causes.score(f'{engine}/{bug}', found)
    print(f'  story: {score:9} {found["reruns"]:2} reruns {trials.cpu_seconds() - start:5.1f} s ',
          '; '.join(map(storage_causes.describe, found['causes'])), flush=True)
    return score


def measure(squall, engine, bug, scores):
    hits = trials.find(f'{engine}/{bug}', lambda seeds: run(squall, engine, bug, seeds, '--fail-fast', '--jobs=1'))
    scores.update(explain(squall, engine, bug, hit.seed) for hit in hits[:1] if HAS_STORIES)
    return trials.is_found(hits)


def passes_repaired(squall, engine):
    outcome = run(squall, engine, 'repaired', f'1..{SEEDS}')
    print(f'{engine + "/repaired":46} {outcome["result"]}: {outcome["runs"] - outcome["failing"]} of {SEEDS} seeds',
          *(failure['seed'] for failure in outcome['failures'][:3]), flush=True)
    return outcome['status'] == 0


def is_selected(engine, bug):
    return any(fnmatch.fnmatch(f'{engine}/{bug}', pattern) for pattern in sys.argv[2:] or ['*'])


def main():
    squall = os.path.abspath(sys.argv[1])
    found = {False: [], True: []}
    scores = {False: collections.Counter(), True: collections.Counter()}
    are_repaired = True
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        subprocess.run([squall, 'new', 'storage-server'], check=True, capture_output=True)
        for engine, bugs in BUGS.items():
            subprocess.run([os.environ.get('CC', 'cc'), '-O1', '-iquote', ROOT, '-o', engine,
                            *(ROOT / f'tests/bench/storage/{name}.c' for name in ('server', engine))], check=True)
            found[engine == HELD_OUT] += [measure(squall, engine, bug, scores[engine == HELD_OUT])
                                          for bug in bugs.split() if is_selected(engine, bug)]
            are_repaired &= SEEDS == 0 or not is_selected(engine, 'repaired') or passes_repaired(squall, engine)
    print(f'Found within {trials.LIMIT_S:g} CPU seconds: {sum(found[False])} of {len(found[False])} bugs, '
          f'and {sum(found[True])} of {len(found[True])} held-out bugs')
    print(f'Stories: {dict(scores[False])}, and of the held-out bugs {dict(scores[True])}')
    return 0 if are_repaired and not any(count['WRONG'] for count in scores.values()) else 1


if __name__ == '__main__':
    sys.exit(main())
