"""Finds nonstandard terms in messages, help, scenarios, the manual and the comments of C files.

Code spans and strings without a space are not read, because they are keys or names. Neither are
the comments of the files in exempt.txt."""

import os
import re
import subprocess
from collections.abc import Iterable, Iterator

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
# Comments may also not use these. They may name the module `judge`, which is one of the old files.
COMMENT_TERMS = {term: advice for term, advice in TERMS.items() if not term.startswith('judge')} | {
    r'(?:judged|judging)': 'checked, evaluated',
    r'(?:he|his|him|himself)': 'it, they',
    r'(?:anybody|whom)': 'the name of the actor',
    r'who': 'that, or the name of the actor',
    r'so (?:long|often)(?! as| that)': 'this long, this often',
    r'(?:goes|go|going|went) on': 'continue',
    r'at once': 'immediately, simultaneously',
    r'alike': 'identical, both',
    r'beside': 'next to, compared with',
    r'dearer': 'more expensive',
    r'pictures?': 'chart, diagram',
    r'coins?': 'random choice',
    r'by chance': 'at random',
    r'calls? of the system': 'system call',
    r'bucket of tokens': 'token bucket',
}
STRING = re.compile(r'"(?:[^"\\\n]|\\.)*"(?:\s*\\?\s*"(?:[^"\\\n]|\\.)*")*')
C_TOKEN = re.compile(r"/\*.*?\*/|'(?:[^'\\]|\\.)'|" + STRING.pattern, re.S)
# In comments: code spans, quotations, constants, members and calls.
CODE = re.compile(r'`[^`]*`|"[^"]*"|\b[A-Z]{2,}\b|->\w+|\w\([^()]*\)')
SQL = re.compile(r'\b(?:SELECT|INSERT|CREATE|UPDATE|DELETE FROM|WHERE)\b')
SOURCES = [f'{top}/*.{suffix}' for top in ('sim', 'models', 'analysis', 'reports') for suffix in ('c', 'h', 'def')]
READ = ['*.md', 'scenarios/*.yaml', 'models/*.yaml', 'sim/cli/new/*', *SOURCES]
# Text that must stay: it is part of a run's digest, or other programs read it.
KEPT: dict[str, str] = {
    'docs/reference/models.md': r'processor, time|time, processor',  # the values of an option
    'scenarios/merging/bitemporal-query.yaml': r'name: everybody',  # the name of a fault
    'scenarios/metastable/osdi-garbage-collection.yaml': r'gcUses: processor',  # the value of an option
    'sim/process/preload/fs/system_table.c': r'nobody',  # in /etc/passwd
    'sim/process/arch/aarch64/cpu.c': r'processor',  # in /proc/cpuinfo
    'sim/process/arch/x86_64/cpu.c': r'processor',  # the same
    'sim/input/build/build_host.c': r'uses: processor',  # the value of an option
    'models/server/options.c': r'uses:? processor|\(processor\)',  # the value of an option
    'analysis/results/results.c': r'ADD COLUMN judge',  # an SQL column
    'reports/formats.c': r'^"something was judged"$',  # the name of a check in JSON and JUnit
    'reports/html/run_draw.c': r'class=\\"strike',  # a CSS class
    'sim/cli/new/templates.def': r'Will it come back',  # an old name that is still accepted
    'sim/cli/help/synonyms.def': r'\|utilisation\|',  # a search term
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


def comments(text: str) -> Iterator[tuple[int, str]]:
    """The comments of a C file, each on one line and with its offset. Code and quotations are removed."""
    for token in C_TOKEN.finditer(text):
        if token.group().startswith('/*'):
            yield token.start(), CODE.sub('``', re.sub(r'\s*\n\s*\*?\s*', ' ', token.group()))


def tracked(patterns: list[str]) -> Iterator[tuple[str, str]]:
    """The name and text of each matching file of the product."""
    listed = subprocess.run(['git', 'ls-files', *patterns], check=True, capture_output=True, text=True)
    for name in listed.stdout.splitlines():
        if not name.startswith('tests/') and not os.path.islink(name):
            with open(name, encoding='utf-8') as file:
                yield name, file.read()


def search(terms: dict[str, str], name: str, text: str, prose: Iterable[tuple[int, str]]) -> Iterator[str]:
    """One message for each of the terms in the prose of a file."""
    pattern = re.compile(r'(?<![\w/.`-])(?:' + '|'.join(f'({term})' for term in terms) + r')(?![\w/`-]|\.\w)', re.I)
    for offset, passage in prose:
        for found in pattern.finditer(passage):
            line = text.count('\n', 0, offset) + 1
            advice = list(terms.values())[(found.lastindex or 1) - 1]
            yield f'{name}:{line}: "{found.group()}": write {advice}'


def comment_offences() -> Iterator[str]:
    """One message for each nonstandard term in a comment."""
    with open('tests/tidy/exempt.txt', encoding='utf-8') as file:
        exempt = set(file.read().split())
    for name, text in tracked(SOURCES):
        if name not in exempt:
            yield from search(COMMENT_TERMS, name, text, comments(text))


def offences() -> Iterator[str]:
    """One message for each nonstandard term in the text that users read, and in comments."""
    for name, text in tracked(READ):
        prose = [(offset, passage) for offset, passage in passages(name, text)
                 if name not in KEPT or not re.search(KEPT[name], passage)]
        yield from search(TERMS, name, text, prose)
    yield from comment_offences()
