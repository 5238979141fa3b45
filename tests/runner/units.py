# SPDX-License-Identifier: GPL-3.0-or-later
"""Items for the CUnit tests in tests/unit/."""
import collections
import dataclasses
import functools
import platform
import re
import subprocess
from typing import NamedTuple

from runner.item import ROOT, Item

DECLARATION = re.compile(r'^(LONG_)?TEST\(\s*(\w+),\s*(\w+)\s*\)', re.M)
# tests/tests.mk builds the tests of only one architecture's instructions.
OTHER_ARCHITECTURE = 'test_aarch64.c' if platform.machine() == 'x86_64' else 'test_instructions.c'


class Test(NamedTuple):
    name: str  # MODULE.NAME
    source: str
    line: int
    is_long: bool


@functools.cache
def modules():
    """Returns the tests of each module. They are read from the sources, because a build may omit some."""
    tests = collections.defaultdict(list)
    for path in sorted(ROOT.glob('tests/unit/*.c')):
        if path.name == OTHER_ARCHITECTURE:
            continue
        text = path.read_text()
        for found in DECLARATION.finditer(text):
            line = text.count('\n', 0, found.start()) + 1
            tests[found[2]].append(Test(f'{found[2]}.{found[3]}', f'tests/unit/{path.name}', line, bool(found[1])))
    return tests


@functools.cache
def built_tests(program):
    return set(subprocess.run([program, '--list'], cwd=ROOT, check=True, capture_output=True, text=True).stdout.split())


@dataclasses.dataclass(frozen=True)
class UnitItem(Item):
    reads: tuple = ('tests/unit',)
    tests: tuple = ()
    absence: str = 'the build omits its model'  # why the program may lack a test

    def home(self) -> str:
        return self.tests[0].source

    def cases(self) -> object:
        return [test.name for test in self.tests]

    def resolve(self):
        built = built_tests(self.command[0])
        names = [test.name for test in self.tests if test.name in built]
        skips = [f'{test.name}: {self.absence}' for test in self.tests if test.name not in built]
        return (*self.command, *names) if names else (), skips

    def only(self, test):
        return dataclasses.replace(self, name=f'{self.name.split("/")[0]}/{test.name}', tests=(test,))

    def single(self, name):
        """Returns an item for the test with this name, or None."""
        return next((self.only(test) for test in self.tests if self.only(test).name == name), None)

    def single_at(self, line):
        """Returns an item for the test around this line of the source, or None."""
        above = [test for tests in modules().values() for test in tests
                 if test.source == self.source and test.line <= line]
        test = max(above, key=lambda test: test.line, default=None)
        return self.only(test) if test in self.tests else None


def release_items(build, extra):
    """One item for each source file of a module. A LONG_TEST, or a test named in `extra`, is an item of its own."""
    for module, tests in modules().items():
        item = UnitItem(f'unit/{module}', (f'{build}/unit',), 'quick', (f'{build}/unit',))
        slow = [test for test in tests if test.is_long or f'unit/{test.name}' in extra]
        yield from (dataclasses.replace(item.only(test), tier='extra', source=test.source) for test in slow)
        sources = sorted({test.source for test in tests if test not in slow}, key=len)
        for source in sources:
            name = item.name if source == sources[0] else f'{item.name}/{source[len("tests/unit/test_"):-2]}'
            own = tuple(test for test in tests if test.source == source and test not in slow)
            yield dataclasses.replace(item, name=name, source=source, tests=own)


def sanitized_items(extra):
    """The build with sanitizers has no LONG_TEST. A module is in `smoke` unless `extra` names one of its tests."""
    for module, tests in modules().items():
        if short := tuple(test for test in tests if not test.is_long):
            yield UnitItem(f'sanitized/{module}', ('build/debug/unit',), 'extra', ('build-debug',), tests=short,
                           absence='it cannot run with sanitizers',
                           is_smoke=not any(f'unit/{test.name}' in extra for test in short))
