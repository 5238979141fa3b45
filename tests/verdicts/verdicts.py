#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict matrix: compares squall's exit statuses with the known answers for drawn systems.

A system's number decides its behavior, mode, rates, times and seed. Odd numbers have a defect.
From 100001 on, the systems are applications whose data is checked."""
import argparse
import collections
import contextlib
import dataclasses
import json
import os
import shlex
import sqlite3
import subprocess
import sys
from pathlib import Path

import yaml

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import behaviors  # noqa: E402
import documents  # noqa: E402
import report  # noqa: E402

ROOT = Path(report.ROOT)
PASS, FAIL, UNKNOWN, CROSSED = VERDICTS = 0, 1, 3, 99
ERROR = 2  # also stands for a failure of `import` or of service.c
DECIDED_PERCENT_MIN = 90  # of the defects, where the recovery is checked
FALSE_ALARM_PERCENT_MAX = 2


@dataclasses.dataclass
class Result:
    system: behaviors.System
    status: int
    replay: int = None
    has_shown: bool = True  # the replay's log has the behavior's event
    delayed: int = None  # the status under a lasting delay

    def must_fail(self):
        behavior = self.system.behavior
        is_checked = self.system.has_data or self.system.mode in behaviors.TIMED
        return behavior.is_defect and not behavior.is_limit and is_checked

    def mistakes(self):
        is_defect = self.system.behavior.is_defect
        found = {'error': self.status not in VERDICTS,
                 'wrong-pass': is_defect and self.status == PASS,
                 'undecided': self.must_fail() and self.status == UNKNOWN,
                 'false-alarm': not is_defect and self.status != PASS,
                 'replay-differs': self.replay not in (None, PASS if self.status == CROSSED else self.status),
                 'delay-differs': self.delayed not in (None, self.status),
                 'not-shown': not self.has_shown}
        return [name for name, holds in found.items() if holds]


def parse_numbers(text):
    ranges = [part.split('..') for part in text.split(',')]
    return [number for ends in ranges for number in range(int(ends[0]), int(ends[-1]) + 1)]


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('squall', type=os.path.abspath)
    parser.add_argument('numbers', type=parse_numbers, help='such as 1..300 or 7,20..29')
    parser.add_argument('--behavior', action='append', metavar='NAME', help='only this one; may be repeated',
                        choices=[behavior.name for behavior
                                 in behaviors.DEFECTS + behaviors.QUIRKS + behaviors.LOSSES + behaviors.KEEPERS])
    parser.add_argument('--mode', action='append', choices=behaviors.MODES, help='only this one; may be repeated')
    parser.add_argument('--no-replay', action='store_true', default=report.HAS_PASSED_WITH_STORE,
                        help='also skips the check that each behavior shows')
    parser.add_argument('--lasting-delay', action='store_true',
                        help='instead of a replay, run again with a delay of 1 ms that must not change the verdict')
    parser.add_argument('--keep', metavar='DIR', help="keep each system's files, commands and output in DIR/NUMBER")
    parser.add_argument('--list', action='store_true', help='print the systems, and run nothing')
    return parser.parse_args()


def has_programs(squall):
    has_them = '\nprocess ' in '\n' + subprocess.check_output([squall, 'list', 'models'], text=True)
    if not has_them:
        report.skip('the verdict matrix', 'the build omits the model process')
    return has_them


def build(work):
    """Builds the image and the plugin, which all systems share."""
    compiler = ['cc', '-std=c23', '-D_GNU_SOURCE', '-Isim/include', '-O1', '-s']
    for command in ([*compiler, '-static', '-o', work / 'service', 'tests/verdicts/service.c'],
                    [*compiler, '-static', '-o', work / 'notes', 'tests/verdicts/notes.c'],
                    [*compiler, '-shared', '-fPIC', '-o', work / 'plugin.so', 'tests/verdicts/plugin.c'],
                    ['scenarios/compose/make-image.sh', work / 'images', 'service', work / 'service', work / 'notes']):
        done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
        if done.returncode:
            sys.exit(done.stderr)


def write(path, document):
    """JSON separates the objects that are used twice, which would get YAML anchors."""
    path.write_text(yaml.safe_dump(json.loads(json.dumps(document)), sort_keys=False, default_flow_style=None))


def worst_episode(directory):
    """An episode that did not recover, or else the longest one with a repair."""
    with contextlib.closing(sqlite3.connect(next(directory.glob('out/*/results.sqlite')))) as results:
        return results.execute("SELECT class || '#' || number FROM episode "
                               "ORDER BY recovered IS NOT 0, class NOT LIKE '%-back:%', up_ns DESC, ord").fetchone()[0]


def examine(system, directory, arguments):
    def squall(*words):
        command = [arguments.squall, *words, '--allow-processes']
        done = subprocess.run(command, cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              env={**os.environ, 'XDG_CACHE_HOME': str(directory.parent / 'cache')})
        (directory / f'{words[0]}.log').write_text(f'$ {shlex.join(command)}\n{done.stderr}{done.stdout}')
        if 'unintended failure' in done.stdout:
            done.returncode = ERROR
        if done.returncode not in VERDICTS:
            print(done.stderr, end='')
        return done

    def run(name, document):
        write(directory / name, {**document, 'seeds': f'{system.number}..{system.number}'})
        return squall('run', name, '--jobs=1', '--recheck=0%').returncode

    report.clear(directory)
    is_estimate = system.mode == behaviors.ESTIMATE
    if not system.model:
        deployment = documents.manifests if system.mode == 'kubernetes' else documents.compose_file
        write(directory / 'deployment.yaml', deployment(system))
    if system.mode in behaviors.IMPORTED:
        imported = squall('import', system.mode, 'deployment.yaml', '--image-path=../images')
        if imported.returncode:
            return Result(system, ERROR)
        scenario = documents.outage_test(system, yaml.safe_load(imported.stdout))
        if arguments.lasting_delay and system.fault in documents.WRITTEN_FAULTS:
            scenario = documents.with_written_fault(system, scenario)
    else:
        scenario = documents.estimate(system) if is_estimate else documents.written_scenario(system)
    status = run('scenario.yaml', scenario)
    if arguments.lasting_delay:
        return Result(system, status, delayed=run('delayed.yaml', documents.with_lasting_delay(scenario)))
    if arguments.no_replay or status not in VERDICTS:
        return Result(system, status)
    event = system.behavior.event
    episode = ['--episode', worst_episode(directory), '--format=json'] if is_estimate else []
    replay = squall('replay', 'scenario.yaml', *episode, *(['--program-log'] if event else []))
    if is_estimate:  # one episode cannot show the verdict of all, but it must have its stored digest
        is_same = '"identical":true' in replay.stdout
        replay.returncode = (PASS if status == CROSSED else status) if is_same else ERROR
    return Result(system, status, replay.returncode, not event or f'event: {event}\n' in replay.stdout + replay.stderr)


def describe(system):
    fault = ' '.join(filter(None, (system.fault, system.victim))) if system.fault else 'no fault'
    kind = 'defect' if system.behavior.is_defect else 'correct'
    return f'{system.number:4} {kind:7} {system.behavior.name:22} {system.mode:12} {fault:22}'


def print_matrix(results):
    columns = (*VERDICTS, 'other')
    heading = ''.join(f'{column:>6}' for column in columns)
    print(f'\n{"":12}{"status of defects":>30} |{"status of correct systems":>30} | replays')
    print(f'{"mode":12}{heading} |{heading} | that differ')
    for mode in (*behaviors.MODES, 'all'):
        own = [result for result in results if mode in (result.system.mode, 'all')]
        counts = collections.Counter((result.system.behavior.is_defect,
                                      result.status if result.status in VERDICTS else 'other') for result in own)
        halves = [''.join(f'{counts[is_defect, column]:6}' for column in columns) for is_defect in (True, False)]
        differing = sum('replay-differs' in result.mistakes() for result in own)
        print(f'{mode:12}{" |".join(halves)} | {differing} of {sum(result.replay is not None for result in own)}')
    print()


def check_limits(results):
    def limit(text, among, mistakes, percent_max=0):
        numbers = [str(result.system.number) for result in among if mistakes & set(result.mistakes())]
        if among:
            report.measured(100 * len(numbers) <= percent_max * len(among),
                            f'{len(numbers)} of {len(among)} {text} (limit: {percent_max}%) {",".join(numbers)}')

    defects = [result for result in results if result.system.behavior.is_defect]
    correct = [result for result in results if not result.system.behavior.is_defect]
    replayed = [result for result in results if result.replay is not None]
    limit('systems got no verdict', results, {'error'})
    limit('defects passed', defects, {'wrong-pass'})
    limit('defects did not fail their check', [result for result in results if result.must_fail()],
          {'wrong-pass', 'undecided'}, 100 - DECIDED_PERCENT_MIN)
    limit('correct systems did not pass', correct, {'false-alarm'}, FALSE_ALARM_PERCENT_MAX)
    limit('replays disagree with their run', replayed, {'replay-differs'})
    limit('verdicts changed under a lasting delay', [result for result in results if result.delayed is not None],
          {'delay-differs'})
    # A rare quirk can miss one run by chance.
    shown = {result.system.behavior.name for result in replayed if result.has_shown}
    missing = sorted({result.system.behavior.name for result in replayed} - shown)
    report.check(not missing, f'these behaviors never showed: {", ".join(missing)}')


def main():
    arguments = parse_arguments()
    systems = [system for system in map(behaviors.System, report.part_of(arguments.numbers))
               if system.mode in (arguments.mode or behaviors.MODES)
               and (not arguments.behavior or system.behavior.name in arguments.behavior)]
    if not systems:
        sys.exit('No system matches. Give more numbers.')
    if arguments.list:
        print('\n'.join(map(describe, systems)))
        return 0
    if not has_programs(arguments.squall):
        return report.finish()
    results = []
    with report.workspace(arguments.keep) as work:
        build(work)
        for system in systems:
            result = examine(system, work / str(system.number), arguments)
            results.append(result)
            replay = '' if result.replay is None else f' replay {result.replay}'
            delayed = '' if result.delayed is None else f' delayed {result.delayed}'
            print(f'{describe(system)} run {result.status:<2}{replay}{delayed}', *result.mistakes(), flush=True)
    print_matrix(results)
    check_limits(results)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
