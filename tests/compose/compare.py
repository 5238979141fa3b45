#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares squall's reading of Compose files with `docker compose config`, which needs no engine.

    tests/compose/compare.py COMPOSE-PRINT [LIST]

Each line of LIST ends with a tab-separated field of arguments: a file or directory, and then any of `-f FILE`,
`--profile NAME`, `--env-file FILE` and `NAME=VALUE`. Without LIST, the projects in tests/compose are compared.
The programs agree if they give the same tree or both refuse. squall must also read Compose's output as the same tree.
"""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from fractions import Fraction
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))
from report import check, finish, skip  # noqa: E402

# Compose prints these in its own units. squall keeps their spelling.
DURATIONS = {'interval', 'timeout', 'start_period', 'start_interval', 'stop_grace_period', 'delay', 'window', 'monitor'}
SIZES = {'mem_limit', 'mem_reservation', 'memswap_limit', 'shm_size', 'memory', 'size'}
NS = {'ns': 1, 'us': 10**3, 'µs': 10**3, 'ms': 10**6, 's': 10**9, 'm': 60 * 10**9, 'h': 3600 * 10**9}
# The keys of these mappings are names, and an empty value differs from an absent one.
NAMED = {'environment', 'labels', 'args', 'sysctls', 'annotations', 'networks', 'options', 'driver_opts'}
# Compose omits other keys whose value is false, 0 or empty.
ALWAYS_PRINTED = {'command', 'entrypoint', 'required', 'init', 'replicas', 'scale', 'retries', 'create_host_path'}


def scalar(key, value):
    text = json.dumps(value) if not isinstance(value, str) else value
    if key in DURATIONS and re.fullmatch(r'([\d.]+(ns|us|µs|ms|s|m|h))+', text):
        return str(sum(Fraction(number) * NS[unit] for number, unit in re.findall(r'([\d.]+)([a-zµ]+)', text)))
    if key in SIZES and (size := re.fullmatch(r'([\d.]+) ?([kmgt]?)i?b?', text.lower())):
        return str(int(Fraction(size[1]) * 1024 ** ' kmgt'.index(size[2] or ' ')))
    if key == 'cpus':
        return str(float(text))
    return {'all': '-1'}.get(text, text) if key == 'count' else text


def comparable(node, key='', is_named=False):
    """Removes the differences that sim/input/compose/compose.h documents."""
    if isinstance(node, list):
        return [comparable(item) for item in node]
    if not isinstance(node, dict):
        return None if node is None else scalar('' if is_named else key, node)
    if key in NAMED and not is_named:
        return {name: comparable(value, name, True) for name, value in node.items()}
    members = {name: comparable(value, name) for name, value in node.items()
               if not name.startswith('x-') and not (name == 'content' and 'environment' in node)}
    return {name: value for name, value in members.items()
            if value is not None and (name in ALWAYS_PRINTED or value not in ('', 'false', '0', [], {}))}


def differences(ours, theirs, path=''):
    if isinstance(ours, dict) and isinstance(theirs, dict):
        for key in sorted({*ours, *theirs}):
            yield from differences(ours.get(key, '(absent)'), theirs.get(key, '(absent)'), f'{path}.{key}')
    elif ours != theirs:
        yield f'{path}: squall has {ours!r} instead of {theirs!r}'


def read(printer, path, arguments):
    """Returns the output of compose-print. Relative arguments start in the project's directory."""
    result = subprocess.run([Path(printer).resolve(), '-f', path, *arguments], capture_output=True, text=True,
                            cwd=path if path.is_dir() else path.parent, check=True)
    return {**json.loads(result.stdout), 'stderr': result.stderr}


def run_compose(command, path, arguments, home):
    directory = path if path.is_dir() else path.parent
    variables = dict(argument.split('=', 1) for argument in arguments if '=' in argument)
    options = ([] if path.is_dir() else ['-f', path]) + [argument for argument in arguments if '=' not in argument]
    return subprocess.run([*command, *options, 'config', '--format', 'json'], capture_output=True, text=True,
                          cwd=directory, env={'PWD': str(directory), 'DOCKER_CONFIG': home, **variables})


def compare(printer, command, path, arguments):
    title = shlex.join([str(path), *arguments])
    ours = read(printer, path, arguments)
    with tempfile.TemporaryDirectory() as scratch:
        theirs = run_compose(command, path, arguments, scratch)
        if theirs.returncode != 0 or ours['project'] is None:
            check(theirs.returncode != 0 and ours['project'] is None,
                  f'{title}: both refuse it\nsquall: {ours["stderr"]}\nCompose: {theirs.stderr}')
            return False
        output = Path(scratch) / 'config.json'
        output.write_text(theirs.stdout)
        again = read(printer, output, [*(argument for argument in arguments if '=' in argument), '--profile', '*'])
    expected = comparable(json.loads(theirs.stdout.replace('$$', '$')))
    found = [*differences(comparable(ours['project']), expected),
             *differences(comparable(again['project']) or again['stderr'], expected, 'after reading the JSON')]
    check(not found, '\n'.join([title, *found[:10]]))
    return True


def find_compose():
    if program := shutil.which('docker-compose'):
        version = subprocess.run([program, 'version', '--short'], capture_output=True, text=True).stdout
        return None if version.startswith('1.') else [program]
    program = shutil.which('docker')
    has_plugin = program and subprocess.run([program, 'compose', 'version'], capture_output=True).returncode == 0
    return [program, 'compose'] if has_plugin else None


def projects(listing):
    """Yields the path, the further arguments and the first field of each line. Paths are relative to the list."""
    for line in listing.read_text().splitlines():
        if line and not line.startswith(('#', 'repo\t')):
            path, *arguments = shlex.split(line.split('\t')[-1])
            yield Path(os.path.abspath(listing.parent / path)), ['HOME=/home/user', *arguments], line.split()[0]


def main():
    command = find_compose()
    if command is None:
        skip('the comparison with Docker Compose', 'docker-compose is not installed')
    else:
        listing = Path(sys.argv[2]) if len(sys.argv) > 2 else HERE / 'projects.tsv'
        results = [compare(sys.argv[1], command, path, arguments) for path, arguments, _ in projects(listing)]
        print(f'{len(results)} projects, of which both programs read {sum(results)}')
    return finish()


if __name__ == '__main__':
    sys.exit(main())
