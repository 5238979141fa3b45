#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs cases.yaml on squall, and compares the pods' events with those that record.py saw on Kubernetes.

    differential.py SQUALL [CASE...]

Each pod must have the same events, at the same times within the case's slack. The scripted delays are longer than the
slack, so another order of the pods fails."""
import collections
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import yaml

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))
import report  # noqa: E402

EVENT = re.compile(r'^ *(-?[\d.]+) +\S+ +pod (\S+) \(revision (\d+)(, upgraded)?\) is (\w+)', re.M)
Json = dict[str, Any]
Events = dict[str, list[float]]


def fault(index: int, step: Json) -> Json:
    keys: Json = {'name': f'step-{index}', 'kind': 'NodeChaos', 'action': step['action'],
                  'at': f'{step["at"]}s', 'mode': 'all'}
    if 'pods' in step:
        keys['selector'] = {'node': [f'app-{pod}' for pod in step['pods']]}
    if 'duration' in step:
        keys['duration'] = f'{step["duration"]}s'
    if step['action'] == 'drain':  # kubectl drains one machine after the other
        keys |= {'mode': 'rolling', 'interval': '0s'}
    return keys


def scenario(case: Json) -> Json:
    """A pod is ready when its hook `postStart` has ended. A broken pod's hook outlasts the case."""
    options: Json = {'pod': 'app', 'protocol': 'none', 'controller': case['controller']}
    faults = [fault(index, step) for index, step in enumerate(case['steps'])]
    if case['controller']['kind'] == 'Job':  # the kubelet adds about 1 s to each pod
        options |= {'command': ['sh', '-c', f'sleep 5; exit {int("broken" in case)}'],
                    'restartPolicy': 'Never', 'oneShot': True}
    else:
        options |= {'command': ['sh', '-c', 'trap exit TERM; sleep 9999 & wait'], 'postStart': {'hook.sleep': '12s'},
                    'preStop': {'hook.sleep': '6s'}}
    if 'broken' in case and case['steps']:
        options |= {'upgrade': ['sh', '-c', 'trap exit TERM; sleep 9999 & wait', 'broken'],
                    'postStart': {'hook': ['sh', '-c', 'sleep 12; test ! -e broken || sleep 9999']}}
        options['upgrade'][2] = f'touch broken; {options["upgrade"][2]}'
        faults[0]['to'] = 'upgrade'
    system: Json = {'groups': [{'name': 'app', 'model': 'process', 'nodes': case['replicas'], 'options': options}]}
    if 'budget' in case:
        system['disruptionBudgets'] = [{'name': 'app'} | case['budget']]
    return {'squall': 2, 'name': 'case', 'time': {'warmup': '0s', 'limit': f'{case["seconds"]}s'}, 'system': system,
            'faults': faults, 'checks': [{'always': 'process.runs'}], 'seeds': 1}


def simulate(squall: str, case: Json) -> Events:
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, 'case.yaml').write_text(json.dumps(scenario(case)))
        run = subprocess.run([squall, 'replay', 'case.yaml', '--allow-processes', '--out=none', '--program-log'],
                             cwd=directory, env=os.environ | {'XDG_CACHE_HOME': directory},
                             capture_output=True, text=True, check=False)
    events: Events = collections.defaultdict(list)
    for seconds, name, revision, upgraded, event in EVENT.findall(run.stdout):
        label = name if case['controller']['kind'] == 'StatefulSet' else 'app'
        is_scripted = case['controller']['kind'] != 'Job' or event not in ('ready', 'unready')
        if float(seconds) < case['seconds'] and is_scripted:
            events[f'{label}@{int(revision) - 1 + bool(upgraded)} {event}'].append(round(float(seconds), 1))
    return events


def recorded(lines: list[str]) -> Events:
    events: Events = collections.defaultdict(list)
    for line in lines:
        seconds, event = line.split(' ', 1)
        events[event].append(float(seconds))
    return events


def main() -> int:
    cases = yaml.safe_load((HERE / 'cases.yaml').read_text())
    recording = json.loads((HERE / 'recorded.json').read_text())['cases']
    for name in sys.argv[2:] or cases:
        ours, theirs = simulate(os.path.abspath(sys.argv[1]), cases[name]), recorded(recording[name])
        slack = cases[name].get('slack', 3)
        wrong = [f'{event}: squall {ours[event]}, Kubernetes {theirs[event]}' for event in sorted({*ours, *theirs})
                 if len(ours[event]) != len(theirs[event]) or
                 any(abs(a - b) > slack for a, b in zip(ours[event], theirs[event]))]
        report.check(not wrong, '\n  '.join([name, *wrong]))
    return int(report.finish())


if __name__ == '__main__':
    sys.exit(main())
