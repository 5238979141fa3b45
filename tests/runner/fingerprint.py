# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether `tests/run --resume` may skip a test that has passed before.

Each pass is recorded with a fingerprint: a hash of the test's command, the files that it may read (inputs.py), the
programs that it may run (programs.py), and the host's settings. The test is skipped while that hash stays the same.

For example, the test cli/run runs again after an edit of its expected output, or after a build that changes squall's
code. It is still skipped after `touch`, or after a build that changes only the embedded commit ID.

A long test may depend on only a part of squall (covered.py). That also holds for the key of a store (stores.py)."""
import dataclasses
import functools
import hashlib
import json
import os
import platform
import re
import stat
import subprocess
import time
from collections.abc import Iterable
from pathlib import Path

from runner import covered, inputs, programs
from runner.item import NETWORK_VARIABLES, ROOT, Item, environment

# These decide what counts as a pass.
RUNNER = ('tests/conftest.py', 'tests/runner/item.py', 'tests/runner/units.py')
CLOCK_TICK_NS = 2 * 10**9  # two writes within this time may leave the same stamp


def stamp_of(path: str) -> list[int]:
    """Returns numbers that every write changes, or none for what is not a file."""
    try:
        status = os.stat(path if path.startswith('/') else f'{ROOT}/{path}')
    except OSError:
        return []
    return [status.st_ino, status.st_size, status.st_ctime_ns] if stat.S_ISREG(status.st_mode) else []


def hash_of(*values: object) -> str:
    return hashlib.sha256(repr(values).encode()).hexdigest()


class Contents:
    """Hashes each file once. A cache keeps the hashes between runs, for as long as the files keep their stamps."""

    def __init__(self, cache: Path) -> None:
        self.cache = cache
        self.seen: dict[str, tuple[list[int], str]] = {}
        self.is_saved = True
        try:
            self.known = json.loads(cache.read_text())
        except (OSError, ValueError):
            self.known = {}

    def read(self, path: str, is_built: bool) -> tuple[list[int], str]:
        stamp = stamp_of(path)
        if not stamp:
            return stamp, os.readlink(ROOT / path) if os.path.islink(ROOT / path) else 'no file'
        if path in self.known and self.known[path][0] == stamp:
            return stamp, self.known[path][1]
        is_settled = stamp[-1] < time.time_ns() - CLOCK_TICK_NS
        try:
            data = covered.without_debug_information(path) if is_built else (ROOT / path).read_bytes()
        except (OSError, subprocess.CalledProcessError):
            return stamp, f'unreadable {stamp}'
        digest = hashlib.sha256(programs.without_commit(data) if is_built else data).hexdigest()
        digest += ' executable' * os.access(ROOT / path, os.X_OK)
        if is_settled:
            self.known[path], self.is_saved = (stamp, digest), False
        return stamp, digest

    def hash(self, paths: Iterable[str], is_built: bool = False) -> str:
        ordered = sorted(paths)
        self.seen.update({path: self.read(path, is_built) for path in ordered if path not in self.seen})
        return hash_of(ordered, [self.seen[path][1] for path in ordered])

    def was_written(self, paths: Iterable[str]) -> bool:
        """Has one of the files been written since it was hashed?"""
        return any(path in self.seen and stamp_of(path) != self.seen[path][0] for path in paths)

    def save(self) -> None:
        if not self.is_saved:
            partial = self.cache.with_suffix(f'.{os.getpid()}')
            partial.write_text(json.dumps(self.known))
            partial.replace(self.cache)
            self.is_saved = True


class Fingerprints:
    """The fingerprints of all items at one moment. Make a new one if `is_outdated`."""

    def __init__(self, items: list[Item], build: str, cache: Path) -> None:
        self.build = build
        self.tree = inputs.Tree(items)
        self.contents = Contents(cache)
        self.commands = programs.in_path()
        self.commands_in = functools.cache(self.find_commands_in)
        self.files = functools.lru_cache(1)(self.find_files)
        self.covered = functools.cache(lambda covers: covered.files_of(covers, self.tree.files, build))
        self.package_stamp = stamp_of(str(programs.PACKAGE_DATABASE))
        self.packages = programs.packages()
        variables = {name: value for name, value in environment().items() if not re.fullmatch(NETWORK_VARIABLES, name)}
        self.host = hash_of(os.getuid(), platform.release(), sorted(variables.items()), self.packages)

    @functools.cached_property
    def servers(self) -> str:
        return self.contents.hash(programs.servers())

    @functools.cached_property
    def repository(self) -> str:
        """A test of the whole tree may also list the tracked files, or clone the last commit."""
        return hash_of(programs.git('ls-files'), programs.git('rev-parse', 'HEAD^{tree}'))

    def find_commands_in(self, path: str) -> set[str]:
        """This also finds the programs that no package has installed."""
        return {self.commands[word] for word in self.commands.keys() & re.findall(r'[\w.+-]+', self.tree.code(path))}

    def find_files(self, item: Item) -> frozenset[str]:
        sources = self.tree.inputs(item) | self.covered(item.covers).sources
        return sources.union(RUNNER, *map(self.commands_in, sources))

    def built(self, item: Item) -> set[str]:
        """A plugin contains none of squall's objects, so it counts in any case."""
        built = programs.built(item, self.build)
        plugins = {path for path in built if path.endswith('.so')}
        return plugins | self.covered(item.covers).objects if item.covers else built

    def of(self, item: Item) -> str:
        files = self.files(item)
        fingerprint = hash_of(item.command, item.cases(), self.host, self.contents.hash(files),
                              self.contents.hash(self.built(item), is_built=True),
                              self.servers if item.targets else '', self.repository if files >= self.tree.files else '')
        self.contents.save()
        return fingerprint

    def of_runs(self, item: Item) -> str:
        """Returns the key of the item's store."""
        return self.of(dataclasses.replace(item, covers=(covered.RUNS,)))

    def is_outdated(self, item: Item) -> bool:
        """Has a program or input of the item been written since that moment, even if the edit was undone?"""
        has_installed = stamp_of(str(programs.PACKAGE_DATABASE)) != self.package_stamp
        return (self.contents.was_written(self.files(item) | self.built(item))
                or (has_installed and programs.packages() != self.packages))
