#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Breaks a scenario's system in ways that need no knowledge of the scenario. No broken form may exit with 0.

    breaks.py SQUALL TEMPLATE|FILE

Each form runs twice: with the scenario's checks and thresholds, and without them. Readiness conditions are removed from
a broken server, because they would end the run before anything else could notice. The control is the unbroken system
without checks, which must pass."""
import copy
import hashlib
import json
import os
import re
import shutil
import sqlite3
import subprocess
import sys
from pathlib import Path

import yaml

sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

VERDICTS = {1, 3, 99}
# (subject, form): why that form passes, or that control does not.
EXCEPTIONS = {
    ('etcd-log-repair', 'control'): 'only the checks see its last fault',
    ('overload-recovery', 'control'): 'the template shows a system that does not recover',
    ('web-stack', 'control'): 'the template shows a system that does not recover',
}
READINESS = ('ready', 'readyAfterRestart', 'healthcheck', 'after')
PROTOCOL_PORTS = {'http': 80, 'redis': 6379, 'etcd': 2379}
OTHER_PORT = 31999
MIX_SEEDS = 8
RESTARTS = {'kill', 'power-loss', 'restart'}
STAYS_DOWN = '[ ! -e .started ] || exec sleep 999999; : >.started; sync; exec "$@"'


class Loader(yaml.SafeLoader):
    """Reads every scalar as text, because squall's `yes` and `010` are not YAML 1.1's."""
    yaml_implicit_resolvers = {}


class Dumper(yaml.SafeDumper):
    """Quotes only the empty text."""
    yaml_implicit_resolvers = {'': yaml.SafeDumper.yaml_implicit_resolvers['']}


def groups_of(scenario):
    return scenario['system'].get('groups') or [scenario['system']]


def programs_of(scenario):
    return [group['options'] for group in groups_of(scenario) if group.get('model') == 'process']


def servers_of(scenario):
    return [options for options in programs_of(scenario)
            if options['protocol'] != 'client' and options['oneShot'] != 'true']


def is_exact(scenario):
    return scenario.get('availability', {}).get('estimator') == 'exact'


def has_fault_mix(scenario):
    return scenario.get('faultMix', 'false') != 'false'


def one_configuration(scenario):
    """Also replaces `utilization`, which squall refuses for a system without capacity."""
    for key in ('sweep', 'zip', 'expect'):
        scenario.pop(key, None)
    thresholds = scenario.get('thresholds', {})
    for name in [name for name in thresholds if re.search('(cell|machines|nodes):', name)]:
        del thresholds[name]
    for load in scenario.get('load', {}).values():
        if load.pop('utilization', None):
            load['rate'] = '10/s'
    if is_exact(scenario):
        scenario['system']['nodes'] = '3'
        scenario['thresholds'] = thresholds or {'downtime{service:majority}': ['value < 1h']}
    return scenario


def without_criteria(scenario):
    """An exact estimate runs no code, so nothing but its threshold can judge it."""
    criteria = () if is_exact(scenario) else ('checks', 'thresholds', 'metastability', 'knownDefects')
    return {key: value for key, value in scenario.items() if key not in criteria}


# ------------------------------------------------------------------------------------------------ the broken forms
# Each takes a copy of the scenario and the facts from an earlier run. It returns false if it does not apply.

def replace_servers(scenario, mode, ports):
    for options in servers_of(scenario):
        for key in (*READINESS, 'setup', 'arguments', 'roleCommand', 'compare'):
            options.pop(key, None)
        options['command'] = ['./impostor', mode, *map(str, ports)]
    for options in programs_of(scenario):
        options.pop('after', None)
    return bool(servers_of(scenario))


def listens_on_another_port(scenario, _facts):
    return replace_servers(scenario, 'silent', [OTHER_PORT])


def never_answers(scenario, facts):
    if programs_of(scenario):
        return replace_servers(scenario, 'silent', facts['ports'])
    scenario.setdefault('network', {})['clients'] = {'loss': '100%'}
    return 'load' in scenario and bool(scenario['load'])


def answers_only_errors(scenario, facts):
    return replace_servers(scenario, 'errors', facts['ports'])


def stays_down(scenario, facts):
    for options in servers_of(scenario):
        options['command'] = ['sh', '-c', STAYS_DOWN, 'sh', *options['command']]
        options['readyAfterRestart'] = {'command': ['true']}
    return bool(servers_of(scenario)) and facts['has_restart']


def workload_never_ends(scenario, _facts):
    workloads = [options for options in programs_of(scenario) if options['oneShot'] == 'true']
    for options in workloads:
        options['command'] = ['sleep', '999999']
    return bool(workloads)


def faults_in_warm_up(scenario, facts):
    """A fault mix begins only after the warm-up."""
    faults = scenario.get('faults', [])
    quiet_ms = facts['quiet_ms']
    are_scheduled = all('at' in fault or 'between' in fault for fault in faults) and not has_fault_mix(scenario)
    if not (scenario.get('thresholds') and quiet_ms and faults and are_scheduled):
        return False
    scenario['time'].update(warmup=f'{quiet_ms + 200}ms', limit=f'{quiet_ms + 3000}ms')
    for fault in faults:
        if 'at' not in fault:
            fault['between'][1] = f'{quiet_ms}ms'
    for key in ('checks', 'knownDefects'):
        scenario.pop(key, None)
    for options in programs_of(scenario):
        options.pop('forbiddenLog', None)
        options.pop('compare', None)
    return True


def repairs_take_a_month(scenario, _facts):
    availability = scenario.get('availability', {})
    availability.pop('repair', None)
    availability['mttr'] = '30d'
    return is_exact(scenario)


def all_in_one_zone(scenario, _facts):
    zones = scenario.get('availability', {}).get('zones', {})
    zones['count'] = '1'
    return is_exact(scenario) and 'mttf' in zones


FORMS = (listens_on_another_port, never_answers, answers_only_errors, stays_down, workload_never_ends,
         faults_in_warm_up, repairs_take_a_month, all_in_one_zone)


# ------------------------------------------------------------------------------------------------ running

class Lab:
    """A directory with the subject's files."""

    def __init__(self, squall, directory):
        self.squall, self.directory, self.seed, self.out = squall, directory, 1, None

    def call(self, *arguments):
        return subprocess.run((self.squall, *arguments), cwd=self.directory, capture_output=True, text=True)

    def load(self, subject):
        name = Path(subject).stem
        if subject.endswith('.yaml'):
            shutil.copytree(Path(subject).parent, self.directory, dirs_exist_ok=True)
        elif not (self.directory / f'{name}.yaml').exists():
            self.call('new', subject).check_returncode()
        source = Path(__file__).with_name('impostor.c')
        subprocess.run((os.environ.get('CC', 'cc'), '-O1', '-o', self.directory / 'impostor', source), check=True)
        text = self.call('check', '--normalise', f'{name}.yaml')
        text.check_returncode()
        return one_configuration(yaml.load(text.stdout, Loader))

    def run(self, scenario):
        """Returns the exit status and the output."""
        text = yaml.dump(scenario, Dumper=Dumper, sort_keys=False)
        (self.directory / 'form.yaml').write_text(text)
        self.out = self.directory / 'out' / f'{hashlib.sha256(text.encode()).hexdigest()[:16]}-{self.seed}'
        result = self.call('run', 'form.yaml', '--allow-processes', '--seed', str(self.seed), '--recheck', '0%',
                           '--jobs', '1', '--out', self.out, '--quiet', '--format', 'json=form.json')
        return result.returncode, result.stdout + result.stderr

    def missing_program(self):
        text = (self.directory / 'form.json').read_text()
        messages = [item['message'] for item in json.loads(text)['diagnostics'] if item['id'] == 'missing-program']
        return re.search(r'requires: (\S+)', messages[0])[1] if messages else None

    def facts(self, scenario):
        """What the latest run showed: the ports that clients used, and the times of the faults."""
        with sqlite3.connect(self.out / 'results.sqlite') as results:
            ports = {port for port, in results.execute('SELECT port FROM hop')}
            rows = results.execute('SELECT name, action, end_ns FROM fault').fetchall()
        # The time limit ends a permanent fault.
        permanent = {fault['name'] for fault in scenario.get('faults', []) if fault.get('duration') == 'forever'}
        faults = [(action, None if name in permanent else end) for name, action, end in rows]
        for options in servers_of(scenario):
            ports.add(int(options['port']) or PROTOCOL_PORTS.get(options['protocol'], OTHER_PORT))
        ends = [end for _, end in faults]
        return {'ports': sorted(ports),
                'has_restart': any(action in RESTARTS and end is not None for action, end in faults),
                'quiet_ms': max(ends) // 1000000 if ends and None not in ends else 0}


def judge(name, title, result, wanted):
    status, output = result
    print(f'{name}: {title}: {status}', flush=True)
    report.check((status in wanted) != ((name, title) in EXCEPTIONS) and status in VERDICTS | {0},
                 f'{name}: {title}: exit status {status}\n{output}')


def run_control(lab, name, scenario):
    """Returns the facts, or None if a server is missing. Of a fault mix, it takes a seed that finds no bug of the
    real server or library, and that restarts a server. Without checks, one that stays unavailable gives UNKNOWN."""
    control = without_criteria(copy.deepcopy(scenario))
    is_long = bool(servers_of(scenario)) and 'estimator' in scenario.get('availability', {})
    if is_long:  # the episodes of an estimate take minutes, so a broken form gives the facts
        listens_on_another_port(control, None)
    for lab.seed in range(1, 1 + MIX_SEEDS):
        result = lab.run(control)
        if program := lab.missing_program():
            report.skip(name, f'{program} is not installed')
            return None
        assert result[0] in VERDICTS | {0}, result[1]
        facts = lab.facts(scenario)
        is_usable = result[0] == 0 and (facts['has_restart'] or not servers_of(scenario))
        if is_usable or not has_fault_mix(scenario):
            break
    if not is_long:
        judge(name, 'control', result, {0})
    return {**facts, 'has_restart': facts['has_restart'] or is_long}


def break_scenario(lab, name, scenario):
    facts = run_control(lab, name, scenario)
    if facts is None:
        return
    applied = 0
    for form in FORMS:
        broken = copy.deepcopy(scenario)
        if not form(broken, facts):
            continue
        applied += 1
        variants = {'': broken}
        if without_criteria(broken) != broken and form is not faults_in_warm_up:
            variants[', unchecked'] = without_criteria(broken)
        for suffix, variant in variants.items():
            judge(name, form.__name__.replace('_', ' ') + suffix, lab.run(variant), VERDICTS)
    report.check(applied > 0, f'{name}: no form applies')


def main():
    squall, subject = os.path.abspath(sys.argv[1]), sys.argv[2]
    with report.workspace() as directory:
        lab = Lab(squall, directory)
        is_recipe = subject.endswith('.yaml') or Path(report.ROOT, f'scenarios/servers/{subject}.yaml').exists()
        if is_recipe and not re.search('^process ', lab.call('list', 'models').stdout, re.M):
            report.skip(subject, 'the build omits the model process')
        else:
            break_scenario(lab, Path(subject).stem, lab.load(subject))
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
