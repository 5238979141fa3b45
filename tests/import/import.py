#!/usr/bin/env python3
"""Tests `squall import` on files of other tools, shaped like public ones.

A case is "=== NAME", the file, "--- expect", and these lines:

  PATH: VALUE        a key of the scenario, or "absent"
  missed: LINES[: DATA]   the line numbers of an entry in the list of settings that were not imported
  note: DATA         any other line of the output
  run: STATUS [--set PATH=VALUE]...   the exit status of one run of the scenario
  error: ID[: DATA]  an error with which the file is refused
  kind: KIND         passed to the command; it can also be an option

DATA are keys, names and numbers, separated by " ... ". They never quote a sentence. snapshots/KIND.txt holds the
wording of the comments and errors, and SQUALL_UPDATE_SNAPSHOTS=1 rewrites it.

Every scenario must be valid, and every omission must be expected. tests/unit/test_import.c mutates the same files."""

import difflib
import json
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


def mentions(text: str, data: str) -> bool:
    """Does one line of the text have the data in their order?"""
    return re.search('.*'.join(map(re.escape, data.split(' ... '))), text) is not None


def meets(expected: str, items: list[tuple[str, str]]) -> list[tuple[str, str]]:
    """The items, each a label and a text, that meet an expectation "LABEL[: DATA]"."""
    label, _, data = expected.partition(': ')
    return [item for item in items if item[0] == label and mentions(item[1], data)]


def omissions(result: 'subprocess.CompletedProcess[str]') -> list[tuple[str, str]]:
    """Line numbers and text of the settings that were not imported. They come first, and stderr counts them."""
    count = re.search(r'(?m)^squall: \D*(\d+)', result.stderr)
    return re.findall(r'(?m)^#   \w+ ([-\d, ]+): (.*)', result.stdout)[:int(count[1]) if count else 0]


def mismatches(squall: str, result: 'subprocess.CompletedProcess[str]',
               expected: list[tuple[str, str]]) -> Iterator[str]:
    """The expectations that the scenario in out.yaml does not meet."""
    tree = yaml.safe_load(result.stdout)
    missed = omissions(result)
    for path, value in expected:
        if path == 'missed':
            if found := meets(value, missed):
                missed.remove(found[0])
            else:
                yield f'not named: {value}; but {missed}'
        elif path == 'note':
            if not mentions(result.stdout, value):
                yield f'no comment "{value}" in\n{result.stdout}'
        elif path == 'run':
            status, *sets = value.split(' --set ')
            run = call(squall, 'run', 'out.yaml', '--seed=1', '-j1', '--restart', *(f'--set={one}' for one in sets))
            if run.returncode != int(status):
                yield f'run: exit {run.returncode}: {run.stdout}{run.stderr}'
        elif path != 'kind' and at(tree, path) != yaml.safe_load(value):
            yield f'{path} is {at(tree, path)}, not {value}'
    if missed:
        yield f'not expected: {missed}'


def problems(squall: str, name: str, lines: list[str], wording: list[str]) -> Iterator[str]:
    """What is wrong with the scenario that the file becomes. Appends squall's comments and messages to `wording`."""
    expected = [(line.split(': ', 1)[0], line.split(': ', 1)[1]) for line in lines]
    kind = [value for path, value in expected if path == 'kind']
    result = call('env', 'SQUALL_DIAGNOSTICS=diagnostics.json', squall, 'import', *kind, name)
    with open('diagnostics.json', encoding='utf-8') as file:
        found = [(item['id'], f"{item['line']}: {item['message']}") for item in json.load(file)['diagnostics']]
    wording += [f'=== {name}', *(line for line in result.stdout.splitlines() if '#' in line)]
    wording += result.stderr.splitlines()
    errors = [value for path, value in expected if path == 'error']
    if result.returncode != (2 if errors else 0) or not all(meets(error, found) for error in errors):
        yield f'exit {result.returncode}: {found}'
    elif not errors:
        with open('out.yaml', 'w', encoding='utf-8') as file:
            file.write(result.stdout)
        check = call(squall, 'check', 'out.yaml')
        if check.returncode != 0 or 'out.yaml' in check.stderr:
            yield check.stderr + result.stdout
        yield from mismatches(squall, result, expected)


def encoding_problems(squall: str, name: str, content: str) -> Iterator[str]:
    """The encodings in which the file gives another scenario."""
    wanted = call(squall, 'import', name).stdout
    for encoding in ('utf-8-sig', 'utf-16'):
        with open(name, 'w', encoding=encoding, newline='\r\n') as file:
            file.write(content)
        if call(squall, 'import', name).stdout != wanted:
            yield f'another result in {encoding}'


def check_snapshot(path: str, wording: list[str]) -> None:
    """Compares the lines with the file, or rewrites it."""
    lines = [line.rstrip() + '\n' for line in wording]
    if os.environ.get('SQUALL_UPDATE_SNAPSHOTS') == '1':
        with open(path, 'w', encoding='utf-8') as file:
            file.writelines(lines)
    with open(path, encoding='utf-8') as file:
        difference = ''.join(difflib.unified_diff(file.readlines(), lines))
    report.check(not difference, f'{path} differs; if that is intended, run `make snapshots`\n{difference}')


def main() -> int:
    """Runs all cases."""
    squall = os.path.abspath(sys.argv[1])
    folder = os.path.dirname(os.path.abspath(__file__))
    with tempfile.TemporaryDirectory() as room:
        os.chdir(room)
        for kind in sorted(kind for kind in os.listdir(folder) if kind.endswith('.txt')):
            wording: list[str] = []
            for index, (name, content, expected) in enumerate(cases(os.path.join(folder, kind))):
                with open(name, 'w', encoding='utf-8') as file:
                    file.write(content)
                wrong = list(problems(squall, name, expected, wording))
                wrong += encoding_problems(squall, name, content) if index == 0 else ()
                with open(os.path.join(folder, kind), encoding='utf-8') as file:
                    line = file.read().split('\n').index(f'=== {name}') + 1
                report.check(not wrong, f'{name}: ' + '\n'.join(wrong), f'tests/import/{kind}:{line}')
            check_snapshot(os.path.join(folder, 'snapshots', kind), wording)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
