#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares this build with the parent commit's, and fails for a different result that the change does not declare.

    compare.py SQUALL PARENT COUNT [PART]

The commit's hash chooses COUNT short scenarios and their seeds, and PART chooses other ones. Both builds run them
(tests/same.sh). Both also evaluate the parent's results, and some that the long tests have stored.

    Difference                             How a change declares it
    The digest of a run                    It raises ENGINE_NUMBER, or adds to "Changed verdicts" in the changelog.
    The verdict or a metric of a run       It raises JUDGE_NUMBER or ENGINE_NUMBER.
    A claim about the same stored runs     It adds to "Changed verdicts".

Declared differences and all others, such as those of sentences and charts, are only listed. For example, a reworded
headline passes, and its lines are in build/parent/differences."""
import contextlib
import json
import os
import random
import re
import shutil
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402
from runner import change, stores, suites  # noqa: E402
from runner.item import ROOT  # noqa: E402

PARENT_TREE = ROOT / 'build/parent'
STORED_COUNT, STORED_BYTES_MAX = 10, 4 << 20
VERDICTS = '"Changed verdicts"'
DECLARATIONS = {
    'ENGINE_NUMBER': ('sim/core/engine.h', r'define ENGINE_NUMBER (\d+)'),
    'JUDGE_NUMBER': ('analysis/run/judge.h', r'define JUDGE_NUMBER (\d+)'),
    VERDICTS: ('CHANGELOG.md', r'(?ms)^### Changed verdicts$(.*?)^#'),
}
DIGESTS = 'SELECT label, seed, trace_hash FROM run JOIN cell USING(cell_id)'
RESULTS = '''SELECT label, seed, 'verdict', verdict || ' ' || reason FROM run JOIN cell USING(cell_id) UNION ALL
    SELECT label, seed, name, printf('%.9g', value) FROM metric JOIN run USING(run_id) JOIN cell USING(cell_id)'''


def is_declared(name):
    path, pattern = DECLARATIONS[name]
    return re.findall(pattern, (ROOT / path).read_text()) != re.findall(pattern, (PARENT_TREE / path).read_text())


def check_same(subject, old, new, declarations):
    """Returns whether the two sets are equal."""
    text = f'{subject}: the parent has {sorted(old - new)[:3]}, and this build {sorted(new - old)[:3]}'
    if old != new and any(map(is_declared, declarations)):
        report.note(text)
    else:
        report.check(old == new, f'{text}. If that is intended, change {" or ".join(declarations)}')
    return old == new


def rows(results, query):
    with contextlib.closing(sqlite3.connect(results)) as database:
        return set(database.execute(query))


def claims(squall, results):
    """Returns the statuses of the campaign and its claims, or None if this build refuses the file."""
    done = subprocess.run([squall, 'gate', results, '--format=json'], capture_output=True, text=True)
    outcomes = json.loads(done.stdout or '{}').get('outcomes')
    return outcomes and {('exit', '', done.returncode),
                         *((claim['kind'], claim['name'], claim['status']) for claim in outcomes[0]['claims'])}


def compare_evaluations(builds, subject, results):
    """The parent may be unable to read a newer format."""
    if old := claims(builds['old'], results):
        check_same(f'the claims of {subject}', old, claims(builds['new'], results) or set(), [VERDICTS])


def compare_runs(scenario, old, new):
    if check_same(f'the digests of {scenario}', rows(old, DIGESTS), rows(new, DIGESTS), ['ENGINE_NUMBER', VERDICTS]):
        check_same(f'the runs of {scenario}', rows(old, RESULTS), rows(new, RESULTS), ['JUDGE_NUMBER', 'ENGINE_NUMBER'])


def record(squall, scenario, seeds, folder):
    """Returns the results file, or None if squall has refused the scenario."""
    folder.mkdir()
    results = folder.with_suffix('.sqlite')
    subprocess.run([ROOT / 'tests/same.sh', 'one', squall, folder, scenario],
                   env={**os.environ, 'SEEDS': seeds, 'KEEP': str(results)})
    return results if results.exists() else None


def compare_scenario(builds, scenario, seeds):
    with tempfile.TemporaryDirectory(dir=report.MEMORY) as work:
        old, new = (record(squall, scenario, seeds, Path(work, side)) for side, squall in builds.items())
        if old:
            report.check(new, f'only the parent runs {scenario}')
            compare_evaluations(builds, f'{scenario} --seed {seeds}', old)
        if old and new:
            compare_runs(scenario, old, new)
        difference = subprocess.run(['diff', '-ru', 'old', 'new'], cwd=work, capture_output=True).stdout
    path = PARENT_TREE / 'differences' / f'{Path(scenario).stem}.diff'
    path.unlink(missing_ok=True)
    if difference:
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(difference)
        report.note(f'the output of {scenario} --seed {seeds} differs. See {os.path.relpath(path, ROOT)}')


def compare_stored(builds, path):
    """A copy has the name that `gate` expects, and no test writes to it meanwhile."""
    with tempfile.TemporaryDirectory(dir=report.MEMORY) as work:
        compare_evaluations(builds, path.relative_to(ROOT), shutil.copy(path, work))


def short_scenarios():
    """They are too short for times.txt. The items of a server's curve or search run only a part of it, and a scenario
    with measured CPU time has other results in each run."""
    return sorted(item.source for item in suites.items('build/release')
                  if re.match('scenario/|server/(?!.*-(availability|find-bugs))', item.name)
                  and item.source.endswith('.yaml') and not item.seconds
                  and 'cpuTime' not in (ROOT / item.source).read_text())


def main(squall, parent, count, part=1):
    def chosen(candidates, wanted):
        random.Random(change.number()).shuffle(candidates)
        return candidates[(int(part) - 1) * wanted:][:wanted]

    builds = {'old': os.path.abspath(parent), 'new': os.path.abspath(squall)}
    first = 1 + change.number() % 1000
    for scenario in chosen(short_scenarios(), int(count)):
        print(scenario, flush=True)
        compare_scenario(builds, scenario, f'{first}..{first + 1}')
    stored = [path for path in sorted(stores.STORES.rglob('results.sqlite')) if path.stat().st_size <= STORED_BYTES_MAX]
    for path in chosen(stored, STORED_COUNT):
        compare_stored(builds, path)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
