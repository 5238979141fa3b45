#!/usr/bin/env python3
"""Tests `squall import` on files of other tools, shaped like public ones.

A case is "=== NAME", the file, "--- expect", and these lines:

  PATH: VALUE        a key of the scenario, or "absent"
  missed: TEXT       part of an entry in the list of settings that were not imported
  note: TEXT         any other part of the output
  run: STATUS [--set PATH=VALUE]...   the exit status of one run of the scenario
  error: TEXT        part of the message with which the file is refused
  kind: KIND         passed to the command

Every scenario must be valid, and every omission must be expected. tests/unit/test_import.c mutates the same files."""

import os
import re
import subprocess
import sys
import tempfile
from typing import Any, Iterator

import yaml

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402


def cases(path: str) -> Iterator[tuple[str, str, list[str]]]:
    """Name, content and expectations of each case of a file."""
    with open(path, encoding='utf-8') as file:
        text = file.read()
    for part in re.split(r'(?m)^=== ', text)[1:]:
        name, rest = part.split('\n', 1)
        content, expected = rest.split('--- expect\n')
        yield name, content, expected.strip().split('\n')


def at(tree: Any, path: str) -> Any:
    """What stands at the path, 'absent' where there is nothing."""
    for key in path.split('.'):
        if isinstance(tree, list) and key.isdigit() and int(key) < len(tree):
            tree = tree[int(key)]
        elif isinstance(tree, dict) and key in tree:
            tree = tree[key]
        else:
            return 'absent'
    return tree


def call(*command: str) -> 'subprocess.CompletedProcess[str]':
    """Runs a command and captures its output."""
    return subprocess.run(command, capture_output=True, text=True, check=False)


def mismatches(squall: str, output: str, expected: list[tuple[str, str]]) -> Iterator[str]:
    """The expectations that the scenario in out.yaml does not meet."""
    tree = yaml.safe_load(output)
    missed = [line for line in output.split('# Not needed for')[0].split('\n') if line.startswith('#   line')]
    for path, value in expected:
        if path == 'missed':
            if not any(value in remark for remark in missed):
                yield f'not named: {value}; but {missed}'
            missed = [remark for remark in missed if value not in remark]
        elif path == 'note':
            if value not in output:
                yield f'no comment "{value}" in\n{output}'
        elif path == 'run':
            status, *sets = value.split(' --set ')
            run = call(squall, 'run', 'out.yaml', '--seed=1', '-j1', '--restart', *(f'--set={one}' for one in sets))
            if run.returncode != int(status):
                yield f'run: exit {run.returncode}: {run.stdout}{run.stderr}'
        elif path != 'kind' and at(tree, path) != yaml.safe_load(value):
            yield f'{path} is {at(tree, path)}, not {value}'
    if missed:
        yield f'not expected: {missed}'


def problems(squall: str, name: str, lines: list[str]) -> Iterator[str]:
    """What is wrong with the scenario that the file becomes."""
    expected = [(line.split(': ', 1)[0], line.split(': ', 1)[1]) for line in lines]
    result = call(squall, 'import', *(value for path, value in expected if path == 'kind'), name)
    errors = [value for path, value in expected if path == 'error']
    if result.returncode != (2 if errors else 0) or any(error not in result.stderr for error in errors):
        yield f'exit {result.returncode}: {result.stderr}'
    elif not errors:
        with open('out.yaml', 'w', encoding='utf-8') as file:
            file.write(result.stdout)
        check = call(squall, 'check', 'out.yaml')
        if check.returncode != 0 or 'out.yaml' in check.stderr:
            yield check.stderr + result.stdout
        yield from mismatches(squall, result.stdout, expected)


def encoding_problems(squall: str, name: str, content: str) -> Iterator[str]:
    """The encodings in which the file gives another scenario."""
    wanted = call(squall, 'import', name).stdout
    for encoding in ('utf-8-sig', 'utf-16', 'utf-16-be'):
        with open(name, 'w', encoding=encoding, newline='\r\n') as file:
            file.write(content)
        if call(squall, 'import', name).stdout != wanted:
            yield f'another result in {encoding}'


def main() -> int:
    """Runs all cases."""
    squall = os.path.abspath(sys.argv[1])
    folder = os.path.dirname(os.path.abspath(__file__))
    with tempfile.TemporaryDirectory() as room:
        os.chdir(room)
        for kind in sorted(os.listdir(folder)):
            samples = cases(os.path.join(folder, kind)) if kind.endswith('.txt') else ()
            for index, (name, content, expected) in enumerate(samples):
                with open(name, 'w', encoding='utf-8') as file:
                    file.write(content)
                wrong = list(problems(squall, name, expected))
                wrong += encoding_problems(squall, name, content) if index == 0 else ()
                with open(os.path.join(folder, kind), encoding='utf-8') as file:
                    line = file.read().split('\n').index(f'=== {name}') + 1
                report.check(not wrong, f'{name}: ' + '\n'.join(wrong), f'tests/import/{kind}:{line}')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
