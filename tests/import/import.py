#!/usr/bin/env python3
"""Tests `squall import` on files of other tools, shaped like public ones.

A case is "=== NAME", the file, "--- expect", and lines "PATH: VALUE" about the scenario, "missed: TEXT" about its
remarks, or "error: TEXT". Every scenario must be valid, and every omission must be expected."""

import os
import re
import subprocess
import sys
import tempfile
from typing import Any, Iterator

import yaml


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


def problems(squall: str, name: str, expected: list[str]) -> Iterator[str]:
    """What is wrong with the scenario that the file becomes."""
    result = subprocess.run([squall, 'import', name], capture_output=True, text=True, check=False)
    errors = [line[len('error: '):] for line in expected if line.startswith('error: ')]
    if errors:
        if result.returncode != 2 or errors[0] not in result.stderr:
            yield f'exit {result.returncode}: {result.stderr}'
        return
    if result.returncode != 0:
        yield f'exit {result.returncode}: {result.stderr}'
        return
    with open('out.yaml', 'w', encoding='utf-8') as file:
        file.write(result.stdout)
    check = subprocess.run([squall, 'check', 'out.yaml'], capture_output=True, text=True, check=False)
    if check.returncode != 0:
        yield check.stderr + result.stdout
    tree = yaml.safe_load(result.stdout)
    missed = [line for line in result.stdout.split('\n') if line.startswith('#   line ')]
    for line in expected:
        path, value = line.split(': ', 1)
        if path == 'missed':
            if not any(value in remark for remark in missed):
                yield f'not named: {value}; but {missed}'
            missed = [remark for remark in missed if value not in remark]
        elif at(tree, path) != yaml.safe_load(value):
            yield f'{path} is {at(tree, path)}, not {value}'
    if missed:
        yield f'not expected: {missed}'


def main() -> int:
    """Runs all cases; the last line is the count."""
    squall = os.path.abspath(sys.argv[1])
    folder = os.path.dirname(os.path.abspath(__file__))
    passed = failed = 0
    with tempfile.TemporaryDirectory() as room:
        os.chdir(room)
        for kind in sorted(os.listdir(folder)):
            for name, content, expected in cases(os.path.join(folder, kind)) if kind.endswith('.txt') else ():
                with open(name, 'w', encoding='utf-8') as file:
                    file.write(content)
                wrong = list(problems(squall, name, expected))
                passed += not wrong
                failed += bool(wrong)
                for text in wrong:
                    print(f'FAIL  {kind[:-4]}, {name}: {text}')
    print(f'{passed} passed, {failed} failed')
    return int(failed > 0 or passed == 0)


if __name__ == '__main__':
    sys.exit(main())
