#!/usr/bin/env python3
"""Every key takes effect or is reported.

    keys.py SQUALL [PATTERN...]

For each key of the schema, each model option and each kind of campaign, this sets a value other than the default.
The results must change, or squall must warn of the key or refuse it. It also checks that a key reported as having no
effect has none, and that every key changes the results somewhere. cases.yaml holds the scenarios and the exceptions.
With patterns, only the matching keys are tested and every case is printed. $KINDS selects kinds of campaign.
The runner passes squall-bounded (bounded.c), whose decompositions take much less time.
"""

import functools
import itertools
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

from schema import DISK, Key, option_keys, scenario_keys
from trial import Lab, Scenario, Trial

sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

HERE = Path(__file__).resolve().parent
CASES: dict[str, Any] = yaml.safe_load((HERE / 'cases.yaml').read_text())
# The key is the first quoted name of the message, or the subject that `accept` takes.
NO_EFFECT = re.compile(r"no-effect: [^']*'([^']+)'|ignored-key: ignored-key: ([\w.]+):")
ANYWHERE = 'anywhere'  # in an exception: the key changes the results in no kind of campaign


@dataclass
class Case:
    """One key in one scenario. The verdict is changed, reported, refused or silent."""
    kind: str
    key: Key
    path: str  # where the key is in this scenario
    scenario: Scenario
    values: list[Any]
    verdict: str = 'refused'
    detail: str = ''
    trials: list[Trial] = field(default_factory=list)  # without the key, and with the latest value


@functools.cache
def expression(patterns: str) -> re.Pattern[str]:
    """Patterns are separated by spaces. '*' matches anything, and {a,b} either word."""
    text = '|'.join(re.escape(pattern) for pattern in patterns.split())
    return re.compile(text.replace(r'\*', '.*').replace(r'\{', '(').replace(r'\}', ')').replace(',', '|'))


def matches(patterns: str, text: str) -> bool:
    return expression(patterns).fullmatch(text) is not None


def clone(value: Any) -> Any:
    return json.loads(json.dumps(value)) if isinstance(value, (dict, list)) else value


def put(tree: Any, path: str, value: Any) -> Any:
    """Sets a path and returns the old value. "[]" is the first item and "*" the first name. None removes the key."""
    steps = path.replace('[]', '.[]').split('.')
    for index, step in enumerate(steps):
        is_last = index + 1 == len(steps)
        fresh: Any = value if is_last else [] if steps[index + 1] == '[]' else {}
        if step == '[]':
            tree.extend([] if tree else [None])
        name: Any = 0 if step == '[]' else [*tree, 'first'][0] if step == '*' else step
        old = tree[name] if step == '[]' else tree.get(name)
        if is_last or type(old) is not type(fresh):
            tree[name] = clone(fresh)
        if is_last and value is None:
            del tree[name]
        tree = None if is_last else tree[name]
    return old


def build(*layers: dict[str, Any]) -> Scenario:
    scenario: Scenario = {}
    for layer in layers:
        for path, value in layer.items():
            put(scenario, path, value)
    return scenario


def cases_of(key: Key, kind: str) -> list[Case]:
    rows = [row for row in CASES['contexts'] if matches(row['keys'], key.path) and matches(row.get('kinds', '*'), kind)]
    values = next((row['values'] for row in reversed(rows) if 'values' in row), key.values)
    layers = [row['with'] for row in rows if 'with' in row]
    switches = [row['switch'] for row in rows if 'switch' in row]
    own = CASES['kinds'][kind]
    if own.get('estimate') and not key.path.startswith('availability.'):
        layers, switches = layers + switches, []  # the key is ignored with or without its switch
    first = [CASES['simulation'], own['with']]
    if own.get('estimate') and not layers and not re.search(r'\[\]|\*', key.path):
        first[0] = CASES['estimate']
    cases = []
    for more in [[], switches] if switches else [[]]:
        scenario = build(*first, *layers, *more, own.get('finally', {}))
        path = key.path
        if path.startswith('model.'):
            _, model, option = path.split('.', 2)
            owner = 'system.groups[]' if 'groups' in scenario['system'] else 'system'
            put(scenario, f'{owner}.model', model)
            path = 'disk.default' if option == DISK else f'{owner}.options.{option}'
        current = put(clone(scenario), path, None)
        others = [value for value in values if str(value) != str(key.default if current is None else current)]
        cases.append(Case(kind, key, path, scenario, others))
    return cases


def names_key(warning: str, path: str) -> bool:
    """Does the warning say that the key, or a key above or below it, has no effect?"""
    def plain(text: str) -> str:
        return re.sub(r'\[\d*\]|\.(\*|web|front|blow)(?=\.)', '', text) + '.'
    named = NO_EFFECT.match(warning)
    return named is not None and any(one.startswith(other) for one, other in
                                     itertools.permutations([plain(path), plain(named[1] or named[2])]))


def report_of(case: Case) -> str:
    before, after = case.trials
    return min((text for text in after.warnings if names_key(text, case.path)), default='')


def try_next_values(lab: Lab, cases: list[Case]) -> None:
    for case in cases:
        changed = clone(case.scenario)
        put(changed, case.path, case.values[0])
        case.trials = [lab.add(case.scenario), lab.add(changed)]
    lab.check()
    lab.run([trial for case in cases if not case.trials[1].errors and not report_of(case) for trial in case.trials])
    for case in cases:
        before, after = case.trials
        if after.errors or before.errors:
            case.detail = case.detail or min(before.errors or after.errors)
        elif report_of(case):
            case.verdict, case.detail = 'reported', report_of(case)
        else:
            case.verdict, case.detail = 'changed' if before.result != after.result else 'silent', str(case.values[0])


def settle(lab: Lab, cases: list[Case]) -> None:
    """Tries the values of each case until one changes the results or is reported."""
    while cases := [case for case in cases if case.values and case.verdict in ('refused', 'silent')]:
        try_next_values(lab, cases)
        for case in cases:
            if case.verdict == 'changed' and case.values[0] in case.key.values:
                others = [value for value in case.key.values if value != case.values[0]]
                case.key.values = [case.values[0], *others]  # the next kind tries this value first
            case.values = case.values[1:]


def false_warnings(lab: Lab, cases: list[Case]) -> list[str]:
    """Runs one case for each distinct warning that a key has no effect."""
    samples = {case.detail: case for case in reversed(cases)
               if case.verdict == 'reported' and case.detail.startswith('no-effect:')}
    lab.run([trial for case in samples.values() for trial in case.trials])
    return [f'{case.key.path} in {case.kind}: the results change, but squall warns: {case.detail}'
            for case in samples.values() if case.trials[0].result != case.trials[1].result
            and case.trials[0].has_idle_cost == case.trials[1].has_idle_cost]  # that report agrees with the warning


def unexplained(keys: list[Key], cases: list[Case], is_whole: bool) -> list[str]:
    """Compares the gaps with the list of exceptions, both ways."""
    gaps = {(case.key.path, case.kind): 'it is ignored silently' for case in cases if case.verdict == 'silent'}
    effective = {case.key.path for case in cases if case.verdict == 'changed'}
    details = {case.key.path: case.detail for case in reversed(cases)}
    for key in keys:
        if key.path not in effective and not key.path.endswith(DISK):
            gaps[key.path, ANYWHERE] = f'no value changes the results ({details.get(key.path) or "no value to try"})'
    failures = []
    excused = set()
    for exception in CASES['exceptions']:
        for pattern in exception['keys'].split():
            covered = {gap for gap in gaps if matches(pattern, gap[0]) and matches(exception.get('kinds', '*'), gap[1])}
            excused |= covered
            if is_whole and not covered:
                failures.append(f'{pattern}: the exception is not needed; remove it')
    return failures + [f'{path} in {kind}: {why}' for (path, kind), why in gaps.items() if (path, kind) not in excused]


def test(lab: Lab, patterns: str) -> int:
    keys = [key for key in scenario_keys(lab.squall, CASES['homes']) + option_keys(lab.squall)
            if matches(patterns or '*', key.path)]
    cases: list[Case] = []
    for kind, own in CASES['kinds'].items():
        if not matches(os.environ.get('KINDS', '*'), kind):
            continue
        wanted = [key for key in keys if not key.path.startswith('model.') or matches(own['options'], key.path)]
        batch = [case for key in wanted for case in cases_of(key, kind)]
        settle(lab, batch)
        cases += batch
    failures = false_warnings(lab, cases) + unexplained(keys, cases, not patterns)
    for case in cases if patterns else []:
        print(f'{case.key.path} in {case.kind}: {case.verdict}: {case.detail}')
    report.check_each([key.path for key in keys], failures)
    count = len({(case.key.path, case.kind) for case in cases})
    verdicts = ', '.join(f'{n} {verdict}' for verdict, n in sorted(Counter(case.verdict for case in cases).items()))
    print(f'{len(keys)} keys, {count} combinations with a kind of campaign, {len(cases)} cases: {verdicts}')
    print(f'{lab.run_count} campaigns run, {len(CASES["exceptions"])} exceptions')
    return report.finish()


def prepare(directory: Path, programs: Path) -> None:
    """Writes the files that scenarios refer to. Programs stay outside, since /dev/shm may forbid execution."""
    root = HERE.parent.parent
    checker = ['-shared', '-fPIC', f'-I{root}/sim/include', f'{root}/models/example/late.c']
    plugin = [*checker[:-1], f'{root}/tests/plugins/two_bugs.c']
    sources = {'node': [f'{HERE}/node.c'], 'late.so': checker, 'copy.so': checker, 'two_bugs.so': plugin,
               'pauses': ['-pthread', f'{root}/tests/process/pauses.c', '-ldl']}
    for name, flags in sources.items():
        subprocess.run([os.environ.get('CC', 'cc'), '-O1', '-o', str(programs / name), *flags], check=True)
        (directory / name).symlink_to(programs / name)
    for name, text in CASES['files'].items():
        (directory / name).write_text(text)


def main() -> int:
    with tempfile.TemporaryDirectory() as programs, tempfile.TemporaryDirectory(dir=report.MEMORY) as directory:
        prepare(Path(directory), Path(programs))
        return test(Lab(str(Path(sys.argv[1]).resolve()), Path(directory)), ' '.join(sys.argv[2:]))


if __name__ == '__main__':
    sys.exit(main())
