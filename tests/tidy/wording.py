"""Finds nonstandard terms in the text that users read: messages, help, scenarios and the manual.

Code spans in the manual and strings without a space are not read, because they are keys or names."""

import os
import re
import subprocess
from collections.abc import Iterator

# A pattern, and the term to use.
TERMS = {
    r'anew': 'again, rerun',
    r'(?:strikes?|struck)': 'inject',
    r'mend(?:s|ed)?': 'fix',
    r'processors?': 'CPU',
    r'time-outs?': 'timeout',
    r'fail-overs?': 'failover',
    r'back-offs?': 'backoff',
    r'plug-ins?': 'plugin',
    r'folders?': 'directory',
    r'defects?': 'bug',
    r'under way': 'in flight',
    r'for (?:good|ever)': 'permanently',
    r'(?:nobody|somebody|everybody|whoever)': 'the name of the actor',
    r'held against': 'compared with',
    r'turn(?:s|ed)? away': 'reject',
    r'(?:stands?|stood) still': 'pause, stall',
    r'so (?:many|much)': 'the number of',
    r'when absent': 'default',
    r'whole numbers?': 'integer',
    r'(?:comes?|came|coming) back': 'recover, restart',
    r'judge[sd]?': 'checker, check, evaluate',
    r'its kin': 'similar commands',
    r'utilisation': 'utilization',
}
PATTERN = re.compile('|'.join(rf'(?<![\w/.`-])({term})(?![\w/`-]|\.\w)' for term in TERMS), re.I)
STRING = re.compile(r'"(?:[^"\\\n]|\\.)*"(?:\s*\\?\s*"(?:[^"\\\n]|\\.)*")*')
C_TOKEN = re.compile(r"/\*.*?\*/|'(?:[^'\\]|\\.)'|" + STRING.pattern, re.S)
SQL = re.compile(r'\b(?:SELECT|INSERT|CREATE|UPDATE|DELETE FROM|WHERE)\b')
READ = ['*.md', 'scenarios/*.yaml', 'models/*.yaml', 'sim/cli/new/*'] + [
    f'{top}/*.{suffix}' for top in ('sim', 'models', 'analysis', 'reports') for suffix in ('c', 'h', 'def')]
# Text that must stay: it is part of a run's digest, or other programs read it.
KEPT: dict[str, str] = {
    'docs/reference/models.md': r'processor, time|time, processor',  # the values of an option
    'scenarios/merging/bitemporal-query.yaml': r'name: everybody',  # the name of a fault
    'scenarios/metastable/osdi-garbage-collection.yaml': r'gcUses: processor',  # the value of an option
    'sim/process/preload/fs/system_table.c': r'processor|nobody',  # in /proc/cpuinfo and /etc/passwd
    'sim/input/build/build_host.c': r'uses: processor',  # the value of an option
    'models/server/options.c': r'uses:? processor|\(processor\)',  # the value of an option
    'analysis/results/results.c': r'ADD COLUMN judge',  # an SQL column
    'reports/formats.c': r'^"something was judged"$',  # the name of a check in JSON and JUnit
    'reports/html/run_draw.c': r'class=\\"strike',  # a CSS class
    'sim/cli/new/templates.def': r'Will it come back',  # an old name that is still accepted
    'sim/cli/synonyms.def': r'\|utilisation\|',  # a search term
}


def passages(name: str, text: str) -> Iterator[tuple[int, str]]:
    """The prose of a file, each passage with its offset."""
    if name.endswith(('.c', '.h', '.def')):
        for token in C_TOKEN.finditer(text):
            if token.group().startswith('"') and ' ' in token.group() and not SQL.search(token.group()):
                yield token.start(), re.sub(r'"\s*\\?\s*"', '', token.group()).replace('\\n', ' ')
    else:
        for line in re.finditer(r'^(?!labels:).+', text, re.M):  # programs select scenarios by label
            yield line.start(), re.sub(r'`[^`]*`', '', line.group())


def offences() -> Iterator[str]:
    """One message for each nonstandard term."""
    listed = subprocess.run(['git', 'ls-files', *READ], check=True, capture_output=True, text=True)
    for name in listed.stdout.splitlines():
        if name.startswith('tests/') or os.path.islink(name):
            continue
        with open(name, encoding='utf-8') as file:
            text = file.read()
        for offset, passage in passages(name, text):
            if name in KEPT and re.search(KEPT[name], passage):
                continue
            for found in PATTERN.finditer(passage):
                line = text.count('\n', 0, offset) + 1
                advice = list(TERMS.values())[(found.lastindex or 1) - 1]
                yield f'{name}:{line}: "{found.group()}": write {advice}'
