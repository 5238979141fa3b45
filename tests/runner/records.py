# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the latest result and output of each item, for --resume and --failed."""
import dataclasses
import json
import urllib.parse
from pathlib import Path

from runner.item import Result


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
