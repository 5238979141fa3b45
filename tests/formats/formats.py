#!/usr/bin/python3
"""Parses one command's output formats with third-party parsers and compares them with its JSON.

  formats.py JSON JUNIT [TAP]

Prints each difference; the exit status is 0 only when there is none. Needs Debian's python3-junitparser and
python3-yaml, so it runs with Debian's Python."""

import json
import os
import re
import sys
from typing import Any, Iterator

import junitparser
import yaml

TAGS = {1: 'Failure', 99: 'Failure', 0: ''}


def case_name(outcome: Any, claim: Any) -> str:
    label = '' if claim['cell'] is None else outcome['cells'][claim['cell']]['label']
    return f'{label}{", " if label else ""}{claim["kind"]}: {claim["name"]}'


def readable(text: str) -> str:
    """What XML can hold of a text: it forbids control characters and U+FFFE."""
    return re.sub('[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\r\ufffe\uffff]', '\ufffd', text)


def members(value: Any) -> set[str]:
    """The names of all members below a value of JSON, but for the errors in `unanswered`."""
    if isinstance(value, list):
        return set().union(*(members(item) for item in value))
    if isinstance(value, dict):
        return set(value).union(*(members(item) for name, item in value.items() if name != 'unanswered'))
    return set()


def json_differences(document: Any) -> Iterator[str]:
    """The page for users explains every member."""
    with open(os.path.join(os.path.dirname(__file__), '../../docs/reference/output-formats.md'),
              encoding='utf-8') as file:
        page = file.read()
    for name in sorted(members(document)):
        if f'`{name}`' not in page:
            yield f'docs/reference/output-formats.md does not explain `{name}`'


def junit_differences(outcomes: Any, path: str) -> Iterator[str]:
    """Suites are scenarios, cases are claims; results, counts and commands are those of the outcome."""
    suites = list(junitparser.JUnitXml.fromfile(path))
    if len(suites) != len(outcomes):
        yield f'{len(suites)} suites for {len(outcomes)} scenarios'
    for suite, outcome in zip(suites, outcomes):
        claims, cases = outcome['claims'], list(suite)
        tags = [TAGS.get(claim['status'], 'Error') or ('Skipped' if claim['open'] else '') for claim in claims]
        found = [type(case.result[0]).__name__ if case.result else '' for case in cases]
        if suite.name != readable(outcome['scenario']) or found != tags:
            yield f'{suite.name}: results {found}, and not {tags}'
        counts = [suite.tests, suite.failures, suite.errors, suite.skipped]
        if counts != [len(claims), tags.count('Failure'), tags.count('Error'), tags.count('Skipped')]:
            yield f'{suite.name}: counts {counts}'
        properties = {item.name: item.value for item in suite.properties()}
        if properties['status'] != str(outcome['status']) or properties['seeds'] != readable(outcome['seeds']):
            yield f'{suite.name}: properties {properties}'
        for case, claim in zip(cases, claims):
            if case.name != readable(case_name(outcome, claim)):
                yield f'{suite.name}: case {case.name!r}, and not {case_name(outcome, claim)!r}'
            if case.result and not all(readable(claim['replay']) in text
                                       for text in (case.result[0].message, case.result[0].text)):
                yield f'{suite.name}: {case.name}: no command {claim["replay"]!r}'


def tap_differences(outcomes: Any, path: str) -> Iterator[str]:
    """Points are claims; each block is YAML and has the command."""
    with open(path, encoding='utf-8') as file:
        text = file.read()
    points = re.findall(r'^    (not )?ok \d+ - .*\n      ---\n((?:      .*\n)*?)      \.\.\.$', text, re.MULTILINE)
    claims = [claim for outcome in outcomes for claim in outcome['claims']]
    if len(points) != len(claims) or f'\n1..{len(outcomes)}\n' not in text:
        yield f'TAP has {len(points)} points for {len(claims)} claims'
    for (negation, block), claim in zip(points, claims):
        if (claim['status'] != 0) != bool(negation) or yaml.safe_load(block).get('replay', '') != claim['replay']:
            yield f'TAP has another result or command of {claim["name"]!r}'


def main() -> int:
    with open(sys.argv[1], encoding='utf-8') as file:
        document = json.load(file)
    outcomes = document['outcomes']
    found = [*json_differences(document), *junit_differences(outcomes, sys.argv[2])]
    if len(sys.argv) > 3:
        found += tap_differences(outcomes, sys.argv[3])
    for difference in found:
        print(difference)
    return 1 if found or not outcomes else 0


sys.exit(main())
