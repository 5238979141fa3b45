#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command that squall prints must work. The scenarios combine drawn keys around one small real program.

A scenario's number decides its keys. The test runs it, then each command of its summary, and then each command that
those print. None may crash, be refused or report another digest."""
import argparse
import os
import random
import re
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402
import verdicts  # noqa: E402

DEPTH = 2
RESTARTED = '[ -e started ] && {0}; : >started; exec ./service store'
PROGRAMS = (
    ('exec ./service store', {}),
    (RESTARTED.format('sleep 10'), {}),
    (RESTARTED.format('exit 7'), {}),
    (RESTARTED.format('export SYMPTOM=error TRIGGER=start'), {}),
    (RESTARTED.format('export SYMPTOM=slow TRIGGER=start SLOW_MS=600'), {}),
    ('exec ./service store', {'WORK_MS': '60'}),
)
NODE = {'name': 'trouble', 'kind': 'NodeChaos', 'at': '3s', 'duration': '1s'}
TROUBLES = (
    {'faultMix': True},
    {'faultMix': True},
    {'faults': [{**NODE, 'action': 'kill'}]},
    {'faults': [{**NODE, 'action': 'power-loss'}]},
    {'faults': [{**NODE, 'action': 'pause', 'duration': '3s'}]},
    {'faults': [{**NODE, 'kind': 'LoadChaos', 'factor': '500%'}]},
)
EXTRAS = (
    {'thresholds': {'success': ['rate > 99%']}},
    {'thresholds': {'success': ['rate > 99%'], 'latency': ['p(99) < 100ms']}},
    {'checks': [{'eventually': {'predicate': 'goodput >= 0.9 * baseline', 'within': '3s'}}]},
    {'client': {'timeout': '500ms', 'retry': {'maxAttempts': 4}}},
    {'sweep': {'system.nodes': [1, 2]}},
    {'knownDefects': [{'signature': 'process.runs *', 'reason': 'it cannot restart'}]},
)
RECOVERY_TEST = {'metastability': {'probe': 'shed'}, 'accept': ['no-cpu-cost']}


def draw(number, service):
    rng = random.Random(number)
    script, environment = rng.choice(PROGRAMS)
    options = {'protocol': 'http', 'ready': {'port': 80}, 'environment': environment,
               'command': ['sh', '-c', script.replace('./service', '$0'), str(service)]}
    scenario = {'squall': 2, 'name': f'drawn-{number}', 'time': {'warmup': '1s', 'limit': '12s'},
                'system': {'model': 'process', 'nodes': 1, 'options': options,
                           'faultModel': {'tolerates': ['kill'], 'timeout': '1s'}},
                'load': {'users': {'rate': '10/s'}}, 'seeds': f'{number}..{number}', **rng.choice(TROUBLES)}
    for extra in EXTRAS:
        if rng.random() < .4:
            scenario.update(extra)
    if 'faults' in scenario and rng.random() < .3:
        scenario.update(RECOVERY_TEST)
    return scenario


class Shell:
    """Runs commands as a user would paste them."""

    def __init__(self, squall, directory):
        names = re.findall(r'^\S+', subprocess.check_output([squall, 'list', 'commands'], text=True), re.M)
        self.pattern = re.compile(rf'(?:^ +|: +|`)(squall (?:{"|".join(names)}) [^`\n]*)', re.M)
        self.directory = directory
        self.environment = {**os.environ, 'PATH': f'{Path(squall).parent}:{os.environ["PATH"]}', 'COLUMNS': '1000',
                            'XDG_CACHE_HOME': str(directory.parent / 'cache')}
        self.failures = {}  # by command; '' if it worked

    def follow(self, command, depth):
        done = subprocess.run(command, shell=True, cwd=self.directory, env=self.environment, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        has_worked = done.returncode in verdicts.VERDICTS
        self.failures[command] = '' if has_worked else f'exit status {done.returncode}\n{done.stdout[-1000:]}'
        shutil.rmtree(self.directory / 'damaged-files', ignore_errors=True)  # a second copy must not replace it
        for printed in self.pattern.findall(done.stdout) if depth > 0 else ():
            if printed not in self.failures:
                self.follow(printed, depth - 1)


def build(work):
    subprocess.run(['cc', '-D_GNU_SOURCE', '-O1', '-o', work / 'service', 'tests/verdicts/service.c'], cwd=report.ROOT,
                   check=True)


def examine(squall, work, number):
    """Returns the failure of each command."""
    shell = Shell(squall, work / str(number))
    report.clear(shell.directory)
    verdicts.write(shell.directory / 'drawn.yaml', draw(number, work / 'service'))
    shell.follow('squall run drawn.yaml --allow-processes --details --jobs 1', DEPTH)
    return shell.failures


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('squall', type=os.path.abspath)
    parser.add_argument('numbers', type=verdicts.parse_numbers, help='such as 1..30 or 7,20..29')
    parser.add_argument('--keep', metavar='DIR', help="keep each scenario's files in DIR/NUMBER")
    arguments = parser.parse_args()
    if not verdicts.has_programs(arguments.squall):
        return report.finish()
    with report.workspace(arguments.keep) as work:
        build(work)
        for number in arguments.numbers:
            failures = examine(arguments.squall, work, number)
            for command, failure in failures.items():
                report.check(not failure, f'{number}: {command}: {failure}')
            report.check(len(failures) > 1, f'{number}: the summary has no command')
            print(number, *failures, sep='\n  ')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
