# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the latest result and output of each item, for --resume and --failed."""
import dataclasses
import hashlib
import json
import os
import re
import urllib.parse
from pathlib import Path

from runner.item import ROOT, Result, environment

GENERATED = {'.git', 'build', 'out'}
# The directories whose files the tests execute, besides the tested build.
PROGRAMS = ('build/debug', 'build/clang/release', 'build/plain', 'build/servers/bin')
# These items read pages through the modules or programs that they use. Any other item names the page in its source.
PAGE_READERS = re.compile(r'docs/|tidy/|package|soak/|(unit|sanitized)/formats')


def reads_pages(item):
    sources = [ROOT / word for word in (item.source, *item.command) if word.startswith('tests/')]
    return bool(PAGE_READERS.match(item.name)) or any(
        re.search(rb'\.md\b|\bdocs\b|/formats\.py', path.read_bytes()) for path in sources if path.is_file())


def source_files():
    """Yields each file and directory of the source tree."""
    for top in sorted(set(os.listdir(ROOT)) - GENERATED):
        yield f'{ROOT}/{top}'
        for directory, directories, files in os.walk(ROOT / top):
            directories.sort()
            yield from (f'{directory}/{name}' for name in sorted(directories + files))


def state_key(build, has_pages, *settings):
    """Returns a key that changes with the sources, the executables, the installed packages and the environment.

    It hashes the times of change and not the contents. An edit during a run therefore invalidates that run's results,
    even if the edit is reverted later."""
    programs = [path for directory in (build, *PROGRAMS) for path in sorted((ROOT / directory).glob('*'))
                if path.is_file()]
    key = hashlib.sha256(repr((build, settings, os.getuid(), sorted(environment().items()))).encode())
    sources = [path for path in source_files()
               if has_pages or not (path.endswith('.md') or f'{path}/'.startswith(f'{ROOT}/docs/'))]
    for path in (*sources, *programs, '/var/lib/dpkg/status'):
        status = os.stat(path) if os.path.exists(path) else None
        key.update(repr((str(path), status and (status.st_ino, status.st_size, status.st_ctime_ns))).encode())
    return key.hexdigest()


class Records:
    def __init__(self, directory):
        self.directory = Path(directory)
        self.directory.mkdir(parents=True, exist_ok=True)

    def path(self, name, suffix):
        return self.directory / (urllib.parse.quote(name, safe='/')[-240:].replace('/', '+') + suffix)

    def load(self, name):
        """Returns None if the item has no complete record."""
        return self.load_file(self.path(name, '.json'))

    @staticmethod
    def load_file(path):
        try:
            return Result(**json.loads(path.read_text()))
        except (OSError, ValueError, TypeError):
            return None

    def save(self, result):
        self.path(result.name, '.json').write_text(json.dumps(dataclasses.asdict(result)))

    def has_failed(self, name):
        result = self.load(name)
        return result is not None and bool(result.failures)

    def failed_names(self):
        """Returns the items and single cases, such as cli/run:42, that failed when they last ran."""
        results = (self.load_file(path) for path in sorted(self.directory.glob('*.json')))
        return [result.name for result in results if result and result.failures]
