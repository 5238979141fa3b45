#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the Compose reader: the trees of the projects in projects.tsv, and the errors for invalid projects.

    tests/compose/read.py COMPOSE-PRINT

SQUALL_UPDATE_SNAPSHOTS=1 rewrites the trees in expected/. Check them with compare.py afterwards."""
import json
import os
import sys
import tempfile
from pathlib import Path

from compare import HERE, check, differences, finish, projects, read

PRINTER = sys.argv[1]
# The identifier of the error, the third line of the service `a`, and other files.
INVALID = [
    ('missing-value', 'user: ${NONE:?give a user}', {}),
    ('missing-value', 'user: ${EMPTY:?}', {'.env': 'EMPTY='}),
    ('invalid-value', 'user: ${A:=b}', {}),
    ('invalid-value', 'user: ${A', {}),
    ('invalid-value', 'user: ${}', {}),
    ('too-many', 'user: ' + '${A:-' * 40 + '}' * 40, {}),
    ('invalid-value', 'command: echo "a', {}),
    ('invalid-value', 'command: echo (a)', {}),
    ('wrong-type', 'command: {a: b}', {}),
    ('wrong-type', 'command: [[a]]', {}),
    ('wrong-type', 'environment: [{a: b}]', {}),
    ('wrong-type', 'environment: {a: [b]}', {}),
    ('wrong-type', 'volumes: /a', {}),
    ('wrong-type', 'extra_hosts: a', {}),
    ('invalid-value', 'extra_hosts: [a]', {}),
    ('invalid-value', 'ports: ["1-3:1-2"]', {}),
    ('invalid-value', 'ports: [65536]', {}),
    ('invalid-value', 'ports: ["host:1:1"]', {}),
    ('invalid-value', 'volumes: ["/a::ro"]', {}),
    ('invalid-value', 'init: perhaps', {}),
    ('invalid-value', 'healthcheck: {test: [curl]}', {}),
    ('missing-key', 'volumes: [{type: bind, target: /a}]', {}),
    ('missing-key', 'volumes: [{type: volume}]', {}),
    ('unknown-value', 'volumes: ["data:/data"]', {}),
    ('unknown-value', 'networks: [back]', {}),
    ('unknown-value', 'secrets: [key]', {}),
    ('unknown-value', 'depends_on: {b: {condition: healthy}}', {}),
    ('unknown-service', 'depends_on: [none]', {}),
    ('unknown-service', 'depends_on: [off]', {}),
    ('inconsistent-values', 'links: [a]', {}),
    ('conflicting-keys', 'tmpfs: [/a, "/a:ro"]', {}),
    ('conflicting-keys', 'scale: 2\n    container_name: a', {}),
    ('conflicting-keys', 'network_mode: host\n    networks: [default]', {}),
    ('unreadable-file', 'env_file: none.env', {}),
    ('unreadable-file', 'extends: {file: none.yaml, service: a}', {}),
    ('invalid-base', 'extends: none', {}),
    ('invalid-base', 'extends: a', {}),
    ('invalid-base', 'extends: {file: compose.yaml, service: a}', {}),
    ('unsupported-yaml', 'user: !secret a', {}),
    ('invalid-yaml', 'user: *none', {}),
]


def read_files(files):
    with tempfile.TemporaryDirectory() as directory:
        for name, text in files.items():
            (Path(directory) / name).write_text(text)
        return read(PRINTER, Path(directory), [])


def service(line):
    return f'services:\n  a:\n    {line}\n    image: a\n  b: {{image: b}}\n  off: {{image: b, profiles: [off]}}\n'


def places(messages):
    return [(message['id'], Path(message['file']).name, message['line']) for message in messages]


def expect_error(files, identifier, name, line=None):
    result = read_files(files)
    found = places(result['errors'])
    check(result['project'] is None and found[:1] == [(identifier, name, found[0][2] if found and not line else line)],
          f'expected {identifier} in {name}:{line}, but got {found} for {str(files)[:300]}')


def test_trees():
    for path, arguments, name in projects(HERE / 'projects.tsv'):
        result = read(PRINTER, path, arguments)
        text = json.dumps(result['project'], indent=1, sort_keys=True, ensure_ascii=False).replace(str(HERE), '')
        expected = HERE / 'expected' / f'{name}.json'
        if os.environ.get('SQUALL_UPDATE_SNAPSHOTS'):
            expected.write_text(text + '\n')
        found = list(differences(json.loads(text), json.loads(expected.read_text())))
        check(not found, '\n'.join([name, *found, result['stderr']]))


def test_errors():
    for identifier, line, others in INVALID:
        expect_error({'compose.yaml': service(line), **others}, identifier, 'compose.yaml', 3)
    valid = service('user: a')
    expect_error({'compose.yaml': valid, '.env': 'A="1\n2"\n\nB="open'}, 'invalid-value', '.env', 4)
    expect_error({'compose.yaml': valid, '.env': '# a\nA B=1'}, 'invalid-name', '.env', 2)
    expect_error({'compose.yaml': valid, 'compose.override.yaml': '\nservices: {a: {image: !reset null}}'},
                 'missing-key', 'compose.override.yaml', 2)
    expect_error({'compose.yaml': '# empty'}, 'missing-key', 'compose.yaml')
    expect_error({'compose.yaml': '[a]'}, 'wrong-type', 'compose.yaml', 1)
    expect_error({'compose.yaml': 'include: [b.yaml]', 'b.yaml': '\ninclude: [compose.yaml]'},
                 'invalid-base', 'b.yaml', 2)
    expect_error({'compose.yaml': 'include: ["oci://registry.invalid/a"]'}, 'unreadable-file', 'compose.yaml', 1)


def test_limits():
    valid = service('user: a')
    expect_error({'compose.yaml': valid, '.env': 'A=12345678\n' + 'A=$A$A\n' * 40}, 'too-large', '.env', 19)
    expect_error({'compose.yaml': valid + '#' * (5 << 20)}, 'file-too-large', 'compose.yaml')
    doubling = {f'{index}.yaml': f'include: [{index + 1}.yaml, {index + 1}.yaml]' for index in range(20)}
    result = read_files({'compose.yaml': 'include: [0.yaml]', **doubling, '20.yaml': valid})
    check([error['id'] for error in result['errors']] == ['too-many'], f'doubling includes: {result["stderr"]}')
    chain = ''.join(f'  s{index}: {{extends: s{index + 1}}}\n' for index in range(40))
    expect_error({'compose.yaml': f'services:\n{chain}  s40: {{image: a}}'}, 'too-many', 'compose.yaml')


def test_warnings():
    os.environ['FROM_SHELL'] = 'leaked'
    result = read_files({'compose.yaml': service('environment: [FROM_SHELL, A=$FROM_SHELL, B=$FROM_SHELL]')})
    check(result['project']['services']['a']['environment'] == {'FROM_SHELL': None, 'A': '', 'B': ''} and
          places(result['warnings']) == [('missing-value', 'compose.yaml', 3)], f'the shell is not read: {result}')
    result = read_files({'compose.yaml': service('command: a && b\n    novelty: {a: [b]}')})
    check(places(result['warnings']) == [('discarded-value', 'compose.yaml', 3)], f'a cut command warns: {result}')
    check(result['project']['services']['a']['novelty'] == {'a': ['b']}, f'unknown keys pass through: {result}')
    result = read_files({'a.yaml': service('user: a'), 'b.yaml': service('user: b'),
                         '.env': 'COMPOSE_FILE=a.yaml:b.yaml'})
    check(result['project']['services']['a']['user'] == 'b', f'COMPOSE_FILE selects the files: {result}')


test_trees()
test_errors()
test_limits()
test_warnings()
sys.exit(finish())
