#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A shrunk scenario is a regression test, whatever the system and the budget.

    shrunk.py SQUALL [PATTERN...]

Each bug is shrunk with a small budget and with the default one. The result must fail with the signature of the
original run, and pass once the bug is gone. It must not pass with a dead store, without its faults, or without its
requests. The bugs are options of the built-in models, the planted bugs of this directory as plugins, and those of the
servers in tests/bench/storage. A pattern selects cases by name, such as 'plugin/*/small'."""
import fnmatch
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

import yaml

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

ROOT = Path(report.ROOT)
SQUALL = os.path.abspath(sys.argv[1])
BUDGETS = {'small': ['--max-runs=12'], 'default': []}

# The scenario, the settings that all runs need, and the option with its bad and its good value.
MODELS = [
    ('consistency/local-reads', [], 'reads', 'local', 'stable'),
    ('consistency/quorum-sessions', [], 'readQuorum', 1, 2),
    ('consistency/write-skew', [], 'isolation', 'snapshot', 'serializable'),
    ('replication/suspended-leader', ['faults[0].action=suspend'], 'reads', 'lease', 'log'),
    ('replication/async-loses-writes', [], 'acks', 'async', 'all'),
    ('storage/sync-off', [], 'synchronous', 'off', 'extra'),
]
PLUGINS = '''acknowledged-before-written all-means-one answered-before-committed apply-skipped follower-reads
    journal-not-synced lease-never-expires log-not-synced lost-counter lost-queue lost-set
    no-tick-after-restart object-not-synced past-reads-latest renewal-forgotten restore-loses-key session-ignored
    token-ignored vote-not-persisted wal-not-synced'''
PROGRAMS = '''log/no-fsync log/acknowledges-before-fsync log/ignores-write-error log/torn-tail-is-fatal
    log/no-directory-fsync snapshot/truncates-before-snapshot'''
# The power loss must come within a millisecond of an acknowledgement, so most reductions fail, each after many seeds.
TOO_SLOW = {'program/acknowledges-before-fsync/default'}
# Their only request before the fault has no time to spare. With the slower fix it fails, so the test must be UNKNOWN.
WITHOUT_ROOM = {'plugin/object-not-synced/default', 'model/local-reads/default'}


class Bug(NamedTuple):
    name: str
    file: str
    settings: list[str]
    fixed: list[str]
    dead: list[str]
    check: str = ''  # the default is the first that fails


def plugin_of(model):
    return f'{os.path.dirname(SQUALL)}/planted-{model}.so'


def dead_model(model):
    return [f'system.model={plugin_of(model)}', 'system.options.plant=dead']


def bugs():
    for name, settings, option, bad, good in MODELS:
        file = ROOT / f'scenarios/{name}.yaml'
        model = yaml.safe_load(file.read_text())['system']['model']
        key = f'system.options.{option}'
        yield Bug(f'model/{file.stem}', str(file), [*settings, f'{key}={bad}'], [f'{key}={good}'], dead_model(model))
    for name in PLUGINS.split():
        file = ROOT / f'tests/bugs/{name}.yaml'
        scenario = yaml.safe_load(file.read_text())
        model = scenario.get('system', {}).get('model', 'raft')
        plant = [f'system.model={plugin_of(model)}', f'system.options.plant={scenario["labels"]["plant"]}']
        yield Bug(f'plugin/{name}', str(file), plant, ['system.options.plant=none'], dead_model(model),
                  scenario['labels']['check'].split()[0])
    for name in PROGRAMS.split():
        engine, bug = name.split('/')
        key = 'system.groups.db.options.command'
        numbers = ['load.writes.workload.valueFormat=number', 'load.writes.workload.deletes=0%']
        yield Bug(f'program/{bug}', 'storage-server.yaml', [*numbers, f'{key}=[./{engine}, {bug}]'],
                  [f'{key}=[./{engine}, repaired]'], [f'{key}=[./{engine}, read-only]'])


def squall(command, file, settings, *options):
    return subprocess.run([SQUALL, command, file, '--allow-processes', '--jobs=1',
                           *(f'--set={setting}' for setting in settings), *options], capture_output=True, text=True)


def run(file, settings, *options):
    """Returns the outcome of a campaign."""
    with tempfile.TemporaryDirectory(dir=report.MEMORY) as out:
        done = squall('run', file, settings, '--format=json', '--recheck=0%', f'--out={out}', *options)
    assert done.returncode in (0, 1, 3, 99), f'{file} {settings}: {done.stderr}'
    return json.loads(done.stdout)['outcomes'][0]


def first_failure(outcome, check):
    return next((finding for finding in outcome['findings'] if check in ('', finding['check'])), None)


def doubts(outcome):
    return [f'{claim["name"]}: {claim["observed"]}: {claim["message"]}' for claim in outcome['claims']
            if claim['status'] != 0]


def test(bug, budgets):
    """Returns the cases, as pairs of a result and a text."""
    settings = [*bug.settings, 'expect=pass']
    failure = first_failure(run(bug.file, settings, '--fail-fast'), bug.check) or \
        first_failure(run(bug.file, settings), bug.check)
    if failure is None:
        return [(False, f'{bug.name}: no seed fails')]
    signature = failure['signature']
    cases = []
    for budget in budgets:
        name = f'{bug.name}/{budget}'
        file = name.replace('/', '-') + '.yaml'
        done = squall('shrink', bug.file, settings, f'--seed={failure["seed"]}', f'--check={failure["check"]}',
                      f'--output={file}', *BUDGETS[budget])
        assert done.returncode == 0, f'{name}: {done.stderr}'
        scenario = yaml.safe_load(Path(file).read_text())
        again = [finding['signature'] for finding in run(file, [])['findings']]
        cases.append((signature in again, f'{name} fails with {again} instead of {signature}'))
        fixed = run(file, bug.fixed)
        cases.append((fixed['status'] == (3 if name in WITHOUT_ROOM else 0),
                      f'{name} exits with {fixed["status"]} after the fix: {doubts(fixed)}'))
        spoiled = {'with a dead store': bug.dead, 'without requests': [*bug.fixed, 'load={}']}
        if scenario['regression'].get('faults'):
            spoiled['without faults'] = [*bug.fixed, 'faults=[]']
        cases += [(squall('run', file, changes, '--recheck=0%', f'--out={file}.out', '--restart').returncode in (1, 3),
                   f'{name} passes or is invalid {how}') for how, changes in spoiled.items()]
    return cases


def is_chosen(name, patterns):
    return name not in TOO_SLOW and any(fnmatch.fnmatch(name, pattern) for pattern in patterns)


def main():
    patterns = sys.argv[2:] or ['*']
    chosen = [(bug, [budget for budget in BUDGETS if is_chosen(f'{bug.name}/{budget}', patterns)]) for bug in bugs()]
    chosen = report.part_of([(bug, budgets) for bug, budgets in chosen if budgets])
    with tempfile.TemporaryDirectory() as directory:
        os.chdir(directory)
        subprocess.run([SQUALL, 'new', 'storage-server'], check=True, capture_output=True)
        for engine in {name.split('/')[0] for name in PROGRAMS.split()}:
            subprocess.run([os.environ.get('CC', 'cc'), '-O1', '-iquote', ROOT, '-o', engine,
                            *(ROOT / f'tests/bench/storage/{name}.c' for name in ('server', engine))], check=True)
        for bug, budgets in chosen:
            for is_ok, text in test(bug, budgets):
                report.check(is_ok, text)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
