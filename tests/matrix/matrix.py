#!/usr/bin/env python3
"""Runs every check and workload against stores that are broken in known ways. Run it with `make matrix`.

The checks, workloads and breakages come from check.def, workload.def and breakage.def, so a new row joins by itself.
A breakage begins at the start of the run, in the middle, or just before the final reads. The stores are squall's models
behind a plugin (wrapper.c) and a program (node.c), as a Maelstrom node and with `protocol: client`. Three things must
hold, unless a rule in exceptions.py gives the reason why not:

1. Each pair of a check and a workload passes on an unbroken store: the control.
2. Each breakage changes the responses that clients get, compared with the control (witness.c).
3. No check passes on a broken store.

A rule that excuses nothing fails the test. To save time, checks share a run if their controls have the same digest.
A violation can keep other checks from deciding, so the undecided checks of a failed run are run again without it.
replicas.py covers the invariant process.agrees and checks that are commands, which need no workload.
"""

import argparse
import collections
import concurrent.futures
import fnmatch
import functools
import os
import pathlib
import re
import sys
from typing import NamedTuple

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
import exceptions  # noqa: E402
import replicas  # noqa: E402
import report  # noqa: E402
import stores  # noqa: E402
from stores import Case, Programs  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parents[2]


def table(path: str, macro: str) -> list[str]:
    names = re.findall(rf'^{macro}\(\s*\w+,\s*"([^"]+)"', (ROOT / path).read_text(), re.MULTILINE)
    assert names, f'{path} has no rows'
    return names


CHECKS = table('analysis/check/check.def', 'CHECK')
WORKLOADS = table('sim/spec/workload.def', 'WORKLOAD')
OF_LEASES = 'keeps-leases'  # it takes most of a run to show, and only the workload `lock` has leases
GENERAL = [breakage for breakage in table('tests/matrix/breakage.def', 'BREAKAGE')[1:] if breakage != OF_LEASES]
BREAKAGES = [(breakage, onset) for breakage in GENERAL for onset in stores.ONSETS_MS
             if onset != 'end' or not re.search('writes', breakage)]  # the final reads write nothing

Controls = dict[str, stores.Result]  # by check


class Row(NamedTuple):
    """The verdict of one check in one run."""
    store: str
    workload: str
    check: str
    breakage: str  # NAME@ONSET, or none
    verdict: str
    effect: str  # of the breakage on responses: visible, invisible, or unobserved if no request came after it
    message: str


def evaluate(programs: Programs, store: str, workload: str, cases: list[Case], controls: Controls) -> list[Row]:
    rows = []
    while cases:
        again = []
        for case, result in zip(cases, stores.run(programs, store, workload, cases)):
            failed = [check for check, verdict in result.verdicts.items() if verdict == 'fail']
            # A broken invariant of the model fails the run, whichever checks the scenario has. A signature that
            # starts with a check's name is no such invariant.
            invariant = next((check for check in failed if check.split()[0] not in case.checks), None)
            undecided = [check for check in case.checks if result.verdicts[check] == 'unknown']
            can_pass = any(check not in controls or controls[check].verdicts[check] == 'pass' for check in undecided)
            if failed and can_pass and invariant is None:
                again.append(case._replace(checks=tuple(undecided)))
                case = case._replace(checks=tuple(check for check in case.checks if check not in undecided))
            for check in case.checks:
                is_same = check not in controls or result.fingerprint == controls[check].fingerprint
                is_observed = case.onset != 'end' or result.has_final_reads
                rows.append(Row(store, workload, check,
                                'none' if case.breakage == 'none' else f'{case.breakage}@{case.onset}',
                                result.verdicts[invariant or check],
                                'visible' if not is_same else 'invisible' if is_observed else 'unobserved',
                                result.messages[invariant or check]))
        cases = again
    return rows


def run_controls(programs: Programs, store: str, workload: str, checks: list[str]) -> Controls:
    return dict(zip(checks, stores.run(programs, store, workload, [Case((check,)) for check in checks])))


def choose_stores(programs: Programs, workload: str) -> dict[str, Controls]:
    """Returns the checks that run on each store, with the result of each one's control.

    A check whose control passes nowhere stays on the first model: it must not start to pass when the store breaks."""
    models = [store for store in stores.MODELS if stores.supports(store, workload)]
    first = run_controls(programs, models[0], workload, CHECKS)
    passed = [check for check in CHECKS if first[check].verdicts[check] == 'pass']
    chosen = {models[0]: first}
    for store in models[1:]:
        remaining = tuple(check for check in first if check not in passed)
        if remaining:
            trial = evaluate(programs, store, workload, [Case(remaining)], {})
            found = [row.check for row in trial if row.verdict == 'pass']
            chosen[store] = run_controls(programs, store, workload, found)
            for check in chosen[store]:
                del first[check]
    for store in (stores.PROGRAM, stores.CLIENT):
        if stores.supports(store, workload):
            chosen[store] = run_controls(programs, store, workload, passed)
    return chosen


def run_workload(programs: Programs, workload: str) -> list[Row]:
    rows = []
    for store, controls in choose_stores(programs, workload).items():
        groups = collections.defaultdict(list)
        for check, result in controls.items():
            groups[result.digest].append(check)
            rows.append(Row(store, workload, check, 'none', result.verdicts[check], 'invisible',
                            result.messages[check]))
        breakages = BREAKAGES + ([(OF_LEASES, 'start')] if workload == 'lock' else [])
        cases = [Case(tuple(group), breakage, onset) for group in groups.values() for breakage, onset in breakages]
        rows += evaluate(programs, store, workload, cases, controls)
    return rows


@functools.cache
def matches(patterns: str, name: str) -> bool:
    """A pattern without an onset matches every onset."""
    return any(fnmatch.fnmatchcase(name, pattern) or fnmatch.fnmatchcase(name, f'{pattern}@*')
               for pattern in patterns.split())


def applies(rule: exceptions.Rule, row: Row) -> bool:
    return (matches(rule.checks, row.check) and matches(rule.workloads, row.workload) and
            matches(rule.breakages, row.breakage) and matches(rule.stores, row.store))


def complaint(row: Row) -> tuple[str, list[exceptions.Rule]] | None:
    """Returns what is wrong with a row, and the rules that may excuse it."""
    if row.breakage == 'none':
        return None if row.verdict == 'pass' else (f'the control is {row.verdict}', exceptions.INAPPLICABLE)
    if row.effect == 'invisible':
        return 'the breakage had no effect', exceptions.HARMLESS
    return ('passed on a broken store', exceptions.PERMITTED) if row.verdict == 'pass' else None


def find_failures(rows: list[Row], is_whole: bool) -> list[str]:
    failures = []
    used = set()
    for row in rows:
        if (found := complaint(row)) is None:
            continue
        rule = next((rule for rule in found[1] if applies(rule, row)), None)
        used.add(rule)
        if rule is None:
            failures.append(f'{row.check}, {row.workload}, {row.breakage} on {row.store}: {found[0]}: {row.message}')
    if is_whole:
        failures += [f'exceptions.py: a rule excuses nothing: {rule.reason}'
                     for rule in exceptions.ALL if rule not in used]
        controls = [row for row in rows if row.breakage == 'none' and row.verdict == 'pass']
        failures += [f'{name}: no control passes for this check'
                     for name in sorted(set(CHECKS) - {row.check for row in controls} - exceptions.NEVER_PASS)]
        failures += [f'{name}: no control passes for this workload'
                     for name in sorted(set(WORKLOADS) - {row.workload for row in controls})]
    return failures


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('squall', type=pathlib.Path)
    parser.add_argument('workloads', nargs='*', metavar='WORKLOAD', help='default: all')
    parser.add_argument('--build', type=pathlib.Path, help='directory of the plugins (default: that of squall)')
    parser.add_argument('--jobs', type=int, default=os.cpu_count())
    parser.add_argument('--table', type=pathlib.Path, help='write every verdict to this tab-separated file')
    arguments = parser.parse_args()
    programs = Programs(arguments.squall.resolve(), (arguments.build or arguments.squall.parent).resolve())
    with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
        parts = pool.map(lambda workload: run_workload(programs, workload), arguments.workloads or WORKLOADS)
        rows = [row for part in parts for row in part]
    if arguments.table:
        arguments.table.write_text(''.join('\t'.join(row) + '\n' for row in [Row._fields, *rows]))
    failures = find_failures(rows, not arguments.workloads)
    if not arguments.workloads:
        failures += replicas.find_failures(programs.squall, GENERAL)
    report.check_each(sorted({row.check for row in rows}), failures)
    broken = collections.Counter(row.verdict for row in rows if row.breakage != 'none')
    print(f'{len(rows) - broken.total()} controls and {broken.total()} broken combinations: {broken["fail"]} fail, '
          f'{broken["unknown"]} unknown, {broken["pass"]} pass; {len(exceptions.ALL)} rules')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
