#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests which items and seeds a release gets, and that `budgets/records` fails only for a wrong time."""
import dataclasses
import fnmatch
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])
import report  # noqa: E402
from runner import releases, selection, suites, turns  # noqa: E402
from runner.item import ROOT, Result  # noqa: E402
from runner.records import Records  # noqa: E402

COMMIT = 'git add -A && git -c user.name=a -c user.email=a@b commit -qm a'


def selected(word, number=9, changed=frozenset()):
    items = suites.items('build/release', releases.Release(number, changed))
    return {item.name: item for item in selection.select(items, [word])}


def test_history(work):
    def release(version, script, root=work):
        subprocess.run(script, shell=True, cwd=work, check=True)
        (root / 'sim/worker/machine.h').write_text(f'#define SQUALL_VERSION "{version}"\n')
        number, changed = releases.current(root)
        return number, changed and sorted(path for path in changed if path.endswith('.sh'))

    def dated(version):
        return f'{COMMIT} && echo "| {version} | 2027-01-01 | $(git rev-parse --short HEAD) | 2 |" >>CHANGELOG.md'

    first = release('0.9.0', 'git init -q && mkdir -p sim/worker && touch CHANGELOG.md kept.sh early.sh late.sh')
    report.check(first == (1, None), f'the first release is {first}')
    second = release('0.10.0', f'{dated("0.9.0")} && echo >early.sh && {dated("0.10.0")}')
    report.check(second == (2, ['early.sh']), f'a release that has its own row is {second}')
    third = release('0.10.1', f'touch added.sh && {COMMIT} && echo >late.sh && touch untracked.sh')
    report.check(third == (3, ['added.sh', 'late.sh', 'untracked.sh']), f'the third release is {third}')
    shallow = release('0.10.1', 'git clone -q --depth 1 "file://$PWD" clone', work / 'clone')
    report.check(shallow == (3, None), f'a shallow clone gives {shallow}')
    unpacked = release('0.10.1', 'rm -rf .git')
    report.check(unpacked == (3, None), f'a tree without history gives {unpacked}')


def test_rotation():
    soak = selected('soak')
    checks = [selected('release', number) for number in range(9, 29)]
    names = [item.name for item in suites.items('build/release')]
    for name in (name for name in names if turns.plan_of(name) not in ('', 'whole', 'part')):
        count = sum(name in check for check in checks[:turns.COUNT])
        report.check(count == 1, f'{turns.COUNT} releases run {name} {count} times')
    parts = sorted(check['rotation/collapses/all'].command[1].partition('=')[2] for check in checks[:turns.COUNT])
    cases = []
    for report.PART in parts:
        cases += report.part_of(list(range(26)))
    report.check(cases == list(range(26)) and 'collapses/all' not in checks[0], f'the parts {parts} run {cases}')
    report.check_each(['long.txt'], [f'{row} names no item' for row in turns.PLANS if not fnmatch.filter(names, row)])
    for name, count, total in (('replication/intact-quorum', 20, 10000), ('forks/consul', 4, 20)):
        ranges = [word.split('..') for check in checks[:count] for word in check[f'rotation/{name}'].command
                  if '..' in word]
        seeds = sorted(seed for first, last in ranges for seed in range(int(first), int(last) + 1))
        report.check(seeds == list(range(1, total + 1)), f'{count} releases run the seeds {ranges} of {name}')
        report.check(f'soak/{name}' in soak.keys() - checks[0].keys(), f'soak/{name} is not only in soak')


def test_reworded():
    least, everything = selected('reworded'), selected('reworded', changed=None)
    report.check('cli/run' in least and set(least) < set(selected('check')), 'without changes, it is not `check`')
    added_s = sum(selection.seconds_of(item) for name, item in everything.items() if name not in least)
    report.check(0.9 < added_s / suites.REWORDED_CHANGED_S < 1.01, f'without history, it adds {added_s} seconds')
    changed = frozenset({'tests/cli/verdicts/limits.sh', 'scenarios/storage/every-crash.yaml', 'tests/keys/keys.py'})
    added = set(selected('reworded', changed=changed)) - set(least)
    report.check(added == {'cli/limits', 'scenario/storage/every-crash'}, f'the changes add {added}')
    short, long = (sum(item.seconds for item in selected('soak/reworded', changed=paths).values())
                   for paths in (frozenset(), changed))
    report.check(abs(long - short - sum(selected('all')[name].seconds for name in added)) <= suites.REWORDED_PARTS,
                 f'the changes raise its time from {short} to {long}')


def test_records(work):
    """The two items run once, so that their records have true fingerprints. All times are invented."""
    subprocess.run([ROOT / 'tests/run', '-n0', f'--records={work}', 'excerpt', 'tidy/layers'], capture_output=True)
    records = Records(work)
    real = {name: records.load(name) for name in ('excerpt', 'tidy/layers')}

    def outcome(slowness, name, cpu_s, count=suites.RATIOS_MIN, **fields):
        for seconds, other in suites.rows(suites.TIMES)[:count]:
            records.save(Result(other, passed=1, cpu_s=slowness * float(seconds)))
        for result in real.values():
            records.save(result)
        records.save(dataclasses.replace(real[name], cpu_s=cpu_s, **fields))
        done = subprocess.run([ROOT / 'tests/runner/budgets.py', work], capture_output=True, text=True)
        return done.returncode, [line.split()[2] for line in done.stdout.splitlines() if ' FAIL ' in line]

    report.check(outcome(1, 'excerpt', 100, count=3) == (0, []), 'three records give the speed of a host')
    report.check(outcome(1, 'excerpt', 100) == (1, ['excerpt']), 'a wrong time passes')
    report.check(outcome(10, 'excerpt', 100) == (0, []), 'a slow host fails')
    report.check(outcome(0.1, 'excerpt', 10) == (1, ['excerpt']), 'a fast host hides a wrong time')
    report.check(outcome(1, 'excerpt', 100, key='other') == (0, []), 'an outdated record fails')
    report.check(outcome(1, 'tidy/layers', 100) == (0, []), 'a lint with an empty cache fails')


for test in (test_history, test_records):
    with tempfile.TemporaryDirectory() as directory:
        test(Path(directory))
test_rotation()
test_reworded()
sys.exit(report.finish())
