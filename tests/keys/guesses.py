#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice in errors about unknown keys must work.

    guesses.py SQUALL

Each word of sim/input/guesses.def must suggest its key, and the row's example must be accepted. An unknown key in any
mapping of the schema must suggest a `squall explain` that succeeds. So must each such command in the sources."""
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Iterator

import yaml

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
from report import ROOT, check, finish  # noqa: E402

SQUALL = str(Path(sys.argv[1]).resolve())
BASE = {'squall': 2, 'name': 'guess', 'system': {'model': 'raft-sqlite', 'nodes': 3},
        'load': {'users': {'rate': '10/s'}}}
SUGGESTED = re.compile(r"""[`']squall explain ([^`'%"]+)[`']""")
UNKNOWN = 'zzqqzz'


def squall(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([SQUALL, *arguments], capture_output=True, text=True, check=False, cwd=ROOT)


def errors_of(scenario: dict[str, Any], *options: str) -> list[dict[str, Any]]:
    with tempfile.NamedTemporaryFile('w', suffix='.yaml') as file:
        yaml.safe_dump(scenario, file)
        file.flush()
        diagnostics = json.loads(squall('check', file.name, '--format', 'json', *options).stdout)['diagnostics']
    return [diagnostic for diagnostic in diagnostics if diagnostic['severity'] == 'error']


def merged(base: Any, part: Any) -> Any:
    if not (isinstance(base, dict) and isinstance(part, dict)):
        return part
    return base | {key: merged(base.get(key), value) for key, value in part.items()}


def check_guesses() -> None:
    places = {'': lambda words: words, '*': lambda words: {'availability': {'episodes': words}},
              'faults': lambda words: {'faults': [words]}, 'load': lambda words: {'load': {'users': words}}}
    table = Path(ROOT, 'sim/input/guesses.def').read_text(encoding='utf-8')
    rows = re.findall(r'^GUESS\("(.*?)", "(.*?)", "(.*?)", "(.*)"\)$', table, re.M)
    check(len(rows) == table.count('\nGUESS('), 'a row of guesses.def was not read')
    for within, words, key, example in rows:
        parent = within if within == '*' else within.rstrip('*')
        guessed = dict.fromkeys(words.split('|'), 1)
        part = places[parent](guessed) if parent in places else {parent: guessed}
        suggestions = [error['suggestion'] for error in errors_of(merged(BASE, part)) if error['id'] == 'unknown-key']
        check(suggestions == [key] * len(guessed), f'{words} in {within!r} suggest {suggestions} instead of {key}')
        written = yaml.safe_load(example)
        base = merged(BASE, {'availability': {'mttf': '90d', 'mttr': '1h'}}) if 'availability' in written else BASE
        errors = errors_of(base | written if 'load' in written else merged(base, written))
        check(not errors, f'the example {example} is rejected: {errors}')
        check(squall('explain', key).returncode == 0, f'{key} is no key')


def check_other_guesses() -> None:
    cases = [({'timeout': '1s'}, 'client.timeout'), ({'system': {'mttf': '1d'}}, 'availability.mttf'),
             ({'load': {'users': {'partition': 'n1'}}}, 'faults'), ({'thresholds': {'errorRate': ['< 1%']}}, 'success')]
    for part, key in cases:
        suggestions = [error['suggestion'] for error in errors_of(merged(BASE, part))]
        check(suggestions == [key], f'{part} suggests {suggestions} instead of {key}')
    suggestions = [error['suggestion'] for error in errors_of(BASE, '--set', 'system.replicas=3')]
    check(suggestions == ['system.nodes'], f'--set system.replicas suggests {suggestions}')
    mistakes = [{'checks': ['no-lost-acked-write']}, {'checks': ['linearizable']}]
    mistakes += [{'thresholds': {name: ['< 1']}} for name in ('errorRate', 'p99', 'throughput', 'uptime', 'rto')]
    for part in mistakes:
        advice = yaml.safe_load(errors_of(BASE | part)[0]['message'].split("'")[-2])
        corrected = {'checks': [advice]} if 'checks' in part else {'thresholds': advice}
        fault = {'name': 'crash', 'kind': 'NodeChaos', 'action': 'kill', 'at': '2s', 'duration': '1s'}
        errors = errors_of(BASE | {'faults': [fault]} | corrected)
        check(not errors, f'the advice {advice} for {part} is rejected: {errors}')


def unknown_keys(node: Any, schema: dict[str, Any]) -> Iterator[Any]:
    """Yields a value with an unknown key for each mapping at or below this node of the JSON Schema."""
    if isinstance(node, bool):
        return
    if '$ref' in node:
        yield from unknown_keys(schema['$defs'][node['$ref'].split('/')[-1]], schema)
    for option in node.get('allOf', []) + node.get('anyOf', []) + node.get('oneOf', []):
        yield from unknown_keys(option, schema)
    if isinstance(node.get('items'), dict):
        yield from ([value] for value in unknown_keys(node['items'], schema))
    if isinstance(node.get('additionalProperties'), dict):
        yield from ({'users': value} for value in unknown_keys(node['additionalProperties'], schema))
    if node.get('additionalProperties') is False:
        yield {UNKNOWN: 1}
    for name, member in node.get('properties', {}).items():
        yield from ({name: value} for value in unknown_keys(member, schema))


def check_suggested_commands() -> None:
    schema = json.loads(squall('check', '--schema').stdout)
    parts = list({json.dumps(part): part for part in unknown_keys(schema, schema)}.values())
    if 'process ' in squall('list', 'models').stdout:
        for option in re.findall(r'^\s*(\w+): .*mapping', squall('explain', 'model.process').stdout, re.M):
            parts.append({'system': {'model': 'process', 'options': {'command': ['true'], option: {UNKNOWN: 1}}}})
    topics = set()
    for part in parts:
        for error in errors_of(merged(BASE, part)):
            topics.update(SUGGESTED.findall(error['message']))
    check({'load', 'load.client.retry', 'faults.selector'} <= topics, f'the schema gave only {sorted(topics)}')
    for directory in ('sim', 'analysis', 'reports', 'models'):
        for path in Path(ROOT, directory).rglob('*'):
            if path.suffix in ('.c', '.def', '.yaml'):
                spelled = SUGGESTED.findall(path.read_text(encoding='utf-8'))
                topics.update(topic for topic in spelled if re.fullmatch(r'(?!.*[A-Z]{2})[a-z][a-zA-Z.-]*', topic))
    for topic in sorted(topics):
        result = squall('explain', *topic.split())
        check(result.returncode == 0, f'squall explain {topic}: {result.stderr}')


check_guesses()
check_other_guesses()
check_suggested_commands()
sys.exit(finish())
