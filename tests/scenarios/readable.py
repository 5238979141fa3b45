#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a summary has its whole answer and table, within 100 columns and without raw YAML.

    readable.py SUMMARY OUTCOME.json"""
import collections
import json
import re
import sys
from pathlib import Path

ROWS_MAX = 40
WIDTH = 100


def faults(summary, outcome):
    answer = outcome['answer']
    paragraphs = summary.split('\n\n')
    start = next((i for i, text in enumerate(paragraphs) if text.split() == answer['headline'].split()), None)
    notes = answer['text'][len(answer['headline']):].split()
    if start is None or (notes and notes not in [text.split() for text in paragraphs]):
        yield 'the answer is not whole'
        return
    if re.search(r' \.\.\.$', summary, re.M):
        yield 'a sentence is cut'
    figures = answer['figures']
    names = {figure[part] for figure in figures for part in ('position', 'variant')}
    for text in (answer['text'], *names):
        if re.search(r'=[\[{]|\{"|estimator=', text):
            yield f'raw YAML or an estimator: {text}'
    if len(outcome['cells']) > 1 and not figures:
        yield 'a sweep has no figures'
    lines = [line for text in paragraphs[start:] for line in text.splitlines() if 'squall ' not in line]
    yield from (f'too wide: {line}' for line in lines if len(line) > WIDTH and line.count(' ') > 10)
    if 1 < len({(figure['position'], figure['variant']) for figure in figures}) <= ROWS_MAX:
        shown = collections.Counter(field for line in lines for field in re.split(r'  +(?:[✗x] )?', line))
        for text in collections.Counter(figure['text'] for figure in figures) - shown:
            yield f'the table lacks {text}'


if __name__ == '__main__':
    SUMMARY, OUTCOME = (Path(name).read_text(encoding='utf-8') for name in sys.argv[1:])
    sys.exit('\n'.join(faults(SUMMARY, json.loads(OUTCOME)['outcomes'][0])) or None)
