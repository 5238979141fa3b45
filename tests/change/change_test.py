#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests that `make check-change` finds its parent and the related tests, and that it fails only for what is new.

    change_test.py SQUALL

Small scripts around SQUALL stand in for a build with a mistake."""
import os
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import compare  # noqa: E402
import report  # noqa: E402
from runner import change, programs  # noqa: E402
from runner.item import ROOT, Item  # noqa: E402

SCENARIO = 'scenarios/storage/sync-off.yaml'


def test_history(work):
    def commit(script):
        subprocess.run(f'{script} && git add -A && git -c user.name=a -c user.email=a@b commit -qm a', shell=True,
                       cwd=work, check=True)
        return programs.git('rev-parse', 'HEAD').strip()

    def ranking():
        weights = change.related(Item(name, (), source=f'tests/{name}.sh') for name in ('top', 'bottom', 'other'))
        return sorted(weights, key=weights.get, reverse=True)

    programs.ROOT = work
    commit('git init -q && mkdir sim tests && seq 20 >sim/rule.c')
    commit('sed -i 2s/$/a/ sim/rule.c && echo >tests/top.sh')
    before = commit('sed -i 18s/$/a/ sim/rule.c && echo >tests/bottom.sh')
    commit('echo >sim/other.c && echo >tests/other.sh')
    last = commit('echo >README.md')
    report.check(change.parent() == before, 'a commit of the manual hides the last change of the program')
    report.check(ranking() == ['other'], f'an edited test gives {ranking()}')
    for line, wanted in ((2, ['top', 'bottom']), (18, ['bottom', 'top'])):
        subprocess.run(f'git checkout -q . && sed -i {line}d sim/rule.c', shell=True, cwd=work, check=True)
        report.check(change.parent() == last, 'an uncommitted change has another parent than HEAD')
        report.check(ranking() == wanted, f'an edit of line {line} gives {ranking()}')
    programs.ROOT = ROOT


def variant(work, name, script):
    path = work / name
    path.write_text(f'#!/bin/bash\nsquall={SQUALL}\n{script}\nexec $squall "$@"\n')
    path.chmod(0o755)
    return str(path)


def test_draws(work):
    """System 1 has a defect."""
    def outcome(new, old):
        done = subprocess.run([ROOT / 'tests/change/draws.py', new, old, 'verdicts', '1', '1'], capture_output=True,
                              text=True)
        return done.returncode, 'note: ' in done.stdout

    lenient = variant(work, 'lenient', '[[ $1 != run && $1 != replay ]] || { $squall "$@"; exit 0; }')
    report.check(outcome(lenient, SQUALL) == (1, False), 'a new mistake passes')
    report.check(outcome(lenient, lenient) == (0, True), 'an old mistake fails, or is not listed')


def test_comparison(work):
    def outcome(new, changed=None):
        """`changed` is a file of the parent's tree, and a replacement in it."""
        for path, _ in compare.DECLARATIONS.values():
            (work / path).parent.mkdir(parents=True, exist_ok=True)
            text = (ROOT / path).read_text()
            (work / path).write_text(text.replace(*changed[1:]) if changed and path == changed[0] else text)
        cases = []
        record, report.record = report.record, lambda result, *_: cases.append(result)
        compare.compare_scenario({'old': SQUALL, 'new': new}, SCENARIO, '1..2')
        report.record = record
        return 'fail' in cases, 'note' in cases

    compare.PARENT_TREE = work
    reworded = variant(work, 'reworded', '[ "$1" != run ] || echo Welcome')
    other_run = variant(work, 'other-run', '[ "$1" != run ] || set -- "$@" --set time.warmup=123ms')
    other_claim = variant(work, 'other-claim', '[ "$1" != gate ] || { $squall "$@"; exit 3; }')
    report.check(outcome(SQUALL) == (False, False), 'a build differs from itself')
    report.check(outcome(reworded) == (False, True), 'other text fails, or is not listed')
    report.check(outcome(other_run)[0], 'another digest passes')
    report.check(outcome(other_run, ('sim/core/engine.h', 'ENGINE_NUMBER ', 'ENGINE_NUMBER 1')) == (False, True),
                 'a new engine fails')
    report.check(outcome(other_claim)[0], 'another verdict passes')
    declared = ('CHANGELOG.md', '### Changed verdicts\n', '### Changed verdicts\nA row\n')
    report.check(outcome(other_claim, declared) == (False, True), 'a declared verdict fails')


SQUALL = os.path.abspath(sys.argv[1])
for test in (test_history, test_draws, test_comparison):
    with tempfile.TemporaryDirectory() as directory:
        test(Path(directory))
sys.exit(report.finish())
