#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the projects in squall, and compares their facts with those recorded on Docker. It needs no engine.

    differential.py SQUALL [PROJECT...]

A fact must be equal, or differ exactly as differences.yaml says. Without PROJECT, the projects must also use each
applied or harmless key in each of its forms. The variable KEEP names a directory for the scenarios and their output."""
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

import forms
import inputs

sys.path.insert(0, str(inputs.HERE.parent))
import report  # noqa: E402

LIST = inputs.HERE / 'differences.yaml'
ABSENT = '(absent)'
FAULTS = {'kill': {'action': 'kill'}, 'stop': {'action': 'kill'}, 'pause': {'action': 'pause'},
          'recreate': {'action': 'upgrade'}}
ENDS = ('start', 'unpause')
UNKNOWN = 3  # the projects check nothing, and look up unknown names
LOG_LINE = re.compile(r'^ *-?[\d.]+ +(\S+)-(\d+) +(@ .*)', re.M)


def merged(base: dict, changes: dict) -> dict:
    return {**base, **{key: merged(base.get(key, {}), value) if isinstance(value, dict) else value
                       for key, value in changes.items()}}


def faults_of(steps: list[dict]) -> list[dict]:
    """A fault lasts until the step that ends it."""
    faults, latest = [], {}
    for step in steps:
        for service in step['service'].split():
            if step['do'] in ENDS:
                start, fault = latest[service]
                fault['duration'] = f'{step["at"] - start}s'
                continue
            fault = {'name': f'step-{len(faults)}', 'kind': 'NodeChaos', **FAULTS[step['do']],
                     'selector': {'group': service}, 'at': f'{step["at"]}s'}
            if 'timeout' in step:
                fault['gracePeriod'] = f'{step["timeout"]}s'
            latest[service] = step['at'], fault
            faults.append(fault)
    return faults


def scenario_of(project: inputs.Project, images: Path) -> dict:
    own, faults = dict(project.squall), faults_of(project.steps)
    groups = {service: {'nodes': count} for service, count in project.scale.items()}
    for service in (fault['selector']['group'] for fault in faults if fault['action'] == 'upgrade'):
        groups[service] = {'options': {'upgradeImage': project.model['services'][service]['image']}}
    return merged({'squall': 2, 'name': project.name, 'seeds': 1,
                   'time': {'warmup': '0s', 'limit': f'{own.pop("seconds", 30)}s'},
                   'system': {'compose': {'files': './compose.yaml', 'imagePath': str(images)},
                              **({'groups': groups} if groups else {})},
                   **({'faults': faults} if faults else {})}, own)


def start_of(project: inputs.Project, status: int, directory: Path) -> str:
    """The fact `up`."""
    def read(name: str) -> dict:
        return json.loads((directory / name).read_text()) if (directory / name).exists() else {}

    causes = [item['id'] for item in read('diagnostics.json').get('diagnostics', [])]
    causes += [read('run.json').get('reason'), f'status {status}']
    has_run = status in (0, UNKNOWN)
    if project.failure and project.failure['squall'] in causes:
        return 'warning' if has_run else 'fails'
    return 'ok' if has_run else f'an unexpected failure {causes}'


def simulate(squall: str, project: inputs.Project, work: Path) -> inputs.Facts:
    directory = project.write(work)
    (directory / 'scenario.yaml').write_text(json.dumps(scenario_of(project, work / 'images.tar'), indent=1))
    done = subprocess.run(
        [squall, 'replay', 'scenario.yaml', '-s', '1', '--allow-processes', '--program-log', '--format=json=run.json'],
        cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors='replace',
        env={**os.environ, 'XDG_CACHE_HOME': str(work / 'cache'), 'SQUALL_DIAGNOSTICS': 'diagnostics.json'})
    (directory / 'output.txt').write_text(done.stdout)
    outputs: dict[tuple[str, str], str] = {}
    for service, replica, text in LOG_LINE.findall(done.stdout):
        outputs[service, replica] = outputs.get((service, replica), '') + text + '\n'
    facts = {'up': start_of(project, done.returncode, directory)}
    if facts['up'].startswith('an unexpected'):
        print(done.stdout[-2000:])
    return facts if project.failure else {**facts, **inputs.read_facts(outputs)}


def compare(project: inputs.Project, docker: inputs.Facts, squall: inputs.Facts, intended: dict[str, str]) -> None:
    """`intended` has squall's value of each fact that must differ."""
    place = os.path.relpath(project.path, report.ROOT)
    listed = {name.partition('/')[2] for name in intended if name.startswith(f'{project.name}/')}
    for fact in sorted({*docker, *squall, *listed}):
        name, theirs, ours = f'{project.name}/{fact}', docker.get(fact, ABSENT), squall.get(fact, ABSENT)
        text = f'{name} is {theirs!r} on Docker, and {ours!r} in squall'
        if fact in listed:
            report.check(theirs != ours == intended[name], f'{text}, but {LIST.name} has {intended[name]!r} '
                         'as a difference', os.path.relpath(LIST, report.ROOT))
        else:
            report.check(theirs == ours, text, place)


def check_coverage(used: set[forms.Use]) -> None:
    known = json.loads(forms.RECORDING.read_text())['forms']
    keys = list(forms.promised(forms.TABLE.read_text()))
    report.check(len(keys) > 100, f'{forms.TABLE.name} has only {len(keys)} applied and harmless keys')
    for key in keys:
        lacks = forms.missing(key, used, known)
        report.check(not lacks, f'no project in tests/docker/projects uses {", ".join(lacks)}')
    # The check must notice a new key, and a form that is left out.
    table = 'COMPOSE_SECTION("services", "")\nCOMPOSE_KEY("new", APPLIED, "")\nCOMPOSE_KEY("tmpfs", HARMLESS, "")'
    report.check([len(forms.missing(key, used - {('services.tmpfs', 'list')}, known))
                  for key in forms.promised(table)] == [1, 1], 'the check of coverage misses a gap')


def main() -> int:
    squall, names = os.path.abspath(sys.argv[1]), sys.argv[2:]
    if '\nprocess ' not in '\n' + subprocess.check_output([squall, 'list', 'models'], text=True):
        report.skip('containers', 'the build omits the model process')
        return report.finish()
    if os.uname().machine != 'x86_64':
        report.skip('containers', 'the host cannot run x86-64 code, on which they were recorded')
        return report.finish()
    intended = {name: value for entry in yaml.safe_load(LIST.read_text()) for name, value in entry['facts'].items()}
    projects, used = inputs.projects(names), set()
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(os.environ.get('KEEP', temporary)).resolve()
        work.mkdir(exist_ok=True)
        inputs.write_images(work)
        for project in projects:
            recorded = json.loads(project.recording.read_text()) if project.recording.exists() else {}
            is_current = recorded.get('project') == project.digest()
            report.check(is_current, f'{project.name} has changed: run `make record-docker P={project.name}`')
            if is_current:
                compare(project, recorded['facts'], simulate(squall, project, work), intended)
                used |= forms.uses_of(project.model, recorded['facts'])
    if not names:
        check_coverage(used)
        strays = {name.partition('/')[0] for name in intended} - {project.name for project in projects}
        report.check(not strays, f'{LIST.name} names projects that do not exist: {strays}')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
