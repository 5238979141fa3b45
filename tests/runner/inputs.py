# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the source files that a test may read (its inputs), so that it runs again when one of them changes.

The search starts with the files in the test's command, and follows the paths that they mention. A script or scenario
also brings in the files in its directory that are not tests themselves. A script that lists or builds the whole tree
depends on all of it. Uncertain files are included, because one too many costs only a rerun.

For example, tests/cli/kernel/tcp.sh mentions ../lib.sh, so that library is an input. The neighboring udp.sh is not,
because it is another test. Nor are squall's own sources, because programs.py covers the built binary."""
import collections
import functools
import os
import re
from collections.abc import Iterable, Iterator

from runner.item import ROOT, Item

SNAPSHOTS = 'tests/cli/snapshots/'
SCENARIO_SUFFIXES = ('.yaml', '.yml')
C_SUFFIXES = ('.c', '.h', '.def')
# These hold text about files, and make no program open one.
PASSIVE_SUFFIXES = ('.md', '.txt', '.expected', '.csv')
C_STRING = re.compile(r'"(?:[^"\\\n]|\\.)*"')
C_INCLUDE = re.compile(r'^# *include.*', re.M)
COMMENT = re.compile(r'(?:\A(?:#.*\n)*|:\n +)"{3}(?s:.*?)"{3}|^[ \t]*(?:#|//)(?: .*)?$', re.M)  # or a docstring
REMOVED_PREFIX = re.compile(r'(?<=\w)#[\w/]+(?=\})')  # as in the shell's ${path#scenarios/}
PATTERN_STARTS = '*?[{$%'
WORD = re.compile(f'[\\w.+/-]+(?:"?[{PATTERN_STARTS}])?')
# In these commands, a word without a slash may be a directory.
FILE_COMMAND = re.compile(r'\b(?:cp|ln|tar|find|ls|cd|grep -\w*[rR]\w*) (.*)')
PYTHON_IMPORT = re.compile(r'^ *(?:from ([\w.]+) )?import ([\w., ]*)', re.M)
PYTHON_PATH_LINE = re.compile(r'\b(ROOT|HERE|TESTS|__file__)\b')
# It lists, clones or builds the checkout, or computes a path from its top.
READS_WHOLE_TREE = re.compile(r'ls-files|file://\$|\bmake [^\n]*[A-Z]=|\$root"?/"?[$*]|source_files\(')


def source_files() -> Iterator[str]:
    """Yields the relative path of each file and link of the source tree, whether or not git tracks it."""
    for directory, directories, files in os.walk(ROOT):
        prefix = f'{directory}/'[len(f'{ROOT}/'):]
        generated = {'__pycache__', 'out'} if prefix else {'.git', 'build', 'out'}
        directories[:] = sorted(set(directories) - generated)
        links = [name for name in directories if os.path.islink(f'{directory}/{name}')]
        yield from (prefix + name for name in sorted({*files, *links} - generated))


def ancestors(path: str) -> Iterator[str]:
    """Yields the directories above a relative path. The last is the top, ''."""
    while path:
        path = path.rpartition('/')[0]
        yield path


def code_of(path: str) -> str:
    """Returns the text of a file that can name other files, without its comments."""
    if path.endswith(PASSIVE_SUFFIXES) or not (ROOT / path).is_file():
        return ''
    text = (ROOT / path).read_text(errors='replace')
    if path.endswith(C_SUFFIXES):
        return '\n'.join(C_INCLUDE.findall(text) + (C_STRING.findall(text) if path.startswith('tests/') else []))
    return '' if '\0' in text else REMOVED_PREFIX.sub('', COMMENT.sub('', text))


class Tree:
    """The source tree at one moment. It reads each file at most once."""

    def __init__(self, items: Iterable[Item]) -> None:
        self.files = frozenset(source_files())
        self.tests = {word for item in items for word in (item.source, *item.command)} & self.files
        self.below: dict[str, set[str]] = collections.defaultdict(set)
        self.modules: dict[str, set[str]] = collections.defaultdict(set)
        for path in self.files:
            if path.startswith('tests/') and path.endswith('.py'):
                self.modules[os.path.basename(path).removesuffix('.py')].add(path)
            if not self.counts_only_by_name(path):
                for directory in ancestors(path):
                    self.below[directory].add(path)
        self.code = functools.cache(code_of)
        self.added_by = functools.cache(self.find_added_by)
        self.closure = functools.cache(self.find_closure)

    def counts_only_by_name(self, path: str) -> bool:
        """Every topic names tests/cli, but reads neither the other topics nor their snapshots."""
        is_topic = path.startswith('tests/cli/') and path in self.tests
        return is_topic or path.startswith(SNAPSHOTS) or (path.endswith('/README.md') and not path.startswith('docs/'))

    def meanings(self, word: str, bases: Iterable[str]) -> set[str]:
        """Returns each file or directory that a word can mean, relative to one of the directories `bases`.

        The word may begin with a variable, as root/tests/lib.sh does. If it ends in a pattern or variable, as
        tests/golden/program* does, it means the whole directory."""
        if word[-1] in PATTERN_STARTS:
            word = word.rpartition('/')[0]
        parts = [part for part in word.removeprefix('-I').split('/') if part.strip('.')]
        for first in range(len(parts)):
            paths = ('/'.join([base, *parts[first:]]).lstrip('/') for base in bases)
            if found := {path for path in paths if path in self.files or path in self.below}:
                return found
        return set()

    def named_by_python(self, path: str) -> Iterator[str]:
        """Yields the imported modules, and the paths that are put together, as in ROOT / 'scenarios' / 'start'."""
        for package, names in PYTHON_IMPORT.findall(self.code(path)):
            for module in re.findall(r'(?<![\w.])\w+', package or names):
                yield from {f'{os.path.dirname(path)}/{module}.py'} & self.files or self.modules.get(module, ())
        for line in filter(PYTHON_PATH_LINE.search, self.code(path).splitlines()):
            parts = re.findall(r'''["']([\w./-]+[*{]?)''', line)
            joined = ('/'.join(parts[:count]) for count in range(len(parts), 0, -1))
            yield from next(filter(None, (self.meanings(word, list(ancestors(path))) for word in joined)), ())

    def named_by(self, path: str) -> set[str]:
        named = set(self.named_by_python(path)) if path.endswith('.py') else set()
        bases = [os.path.dirname(path), '', 'sim/include']
        for word in set(WORD.findall(self.code(path))):
            if '/' in word or '.' in word.strip('.'):
                named |= self.meanings(word, list(ancestors(path)) if '../' in word else bases)
        if path.endswith('.sh'):
            named |= self.below.keys() & ' '.join(FILE_COMMAND.findall(self.code(path))).split()
        if path.endswith('.py'):
            # A Python script mentions topics, but runs none.
            return {name for name in named if not (name.startswith('tests/cli/') and name in self.tests)}
        if path.endswith(SCENARIO_SUFFIXES):
            # A scenario mentions pages and topics only in its description.
            return {name for name in named if not name.startswith('docs') and not self.counts_only_by_name(name)}
        return named

    def find_added_by(self, path: str) -> set[str]:
        """Returns the inputs that one file or directory adds directly."""
        if path not in self.files:
            return self.below.get(path, set())
        if (ROOT / path).is_symlink():
            return {os.path.relpath((ROOT / path).resolve(), ROOT)}
        added = self.named_by(path)
        directory = os.path.dirname(path)
        has_fixtures = directory.startswith(('tests/', 'scenarios/'))
        if has_fixtures and not path.endswith(C_SUFFIXES + PASSIVE_SUFFIXES):
            added |= self.below[directory] - self.tests
        if path.startswith('tests/') and path in self.tests:
            added.add(f'{SNAPSHOTS}{os.path.basename(path).removesuffix(".sh")}.txt')
        if path.startswith('tests/') and not path.endswith(C_SUFFIXES) and READS_WHOLE_TREE.search(self.code(path)):
            added.add('')
        return added

    def find_closure(self, start: str) -> frozenset[str]:
        found, pending = {start}, [start]
        while pending and '' not in found:
            new = self.added_by(pending.pop()) - found
            found |= new
            pending += new
        return self.files if '' in found else self.files & found

    def inputs(self, item: Item) -> frozenset[str]:
        starts = {word for word in (item.source, *item.command, *item.reads)
                  if word and (word in self.files or word in self.below)}
        found = frozenset().union(*map(self.closure, starts))
        # An item that builds or copies the whole tree lists the part that it tests in `covers`.
        if item.covers and found == self.files:
            return self.files & starts
        # squall finds the shipped scenarios by their names, so any short test of its commands may read them.
        is_long = item.covers or item.keeps_runs
        tests_commands = item.targets and not is_long and not any(word.endswith(SCENARIO_SUFFIXES) for word in starts)
        return found | self.closure('scenarios') if tests_commands else found
