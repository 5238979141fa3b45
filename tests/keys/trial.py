"""Checks and runs batches of scenarios, and remembers what squall said of each and what came out."""

import hashlib
import json
import os
import re
import shutil
import sqlite3
import subprocess
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Scenario = dict[str, Any]

# These tables and columns hold the scenario's text, identities derived from it, or host CPU time.
UNCOMPARED_TABLES = {'scenario', 'build', 'cell', 'shard', 'shard_plan', 'cell_identity', 'cell_replay', 'run_cost',
                     'computation', 'run_boot', 'run_share', 'outcome', 'outcome_cell', 'claim'}
UNCOMPARED_COLUMNS = re.compile(r'.*_id|cpu_.*|line')
CLAIM_MEMBERS = ('kind', 'name', 'observed', 'status', 'message')
JOBS = int(os.environ.get('JOBS', '2'))
EXIT_USAGE = 2
EXIT_OWN_FAILURE = 5


@dataclass
class Trial:
    file: str
    errors: set[str] = field(default_factory=set)
    warnings: set[str] = field(default_factory=set)
    result: str | None = None  # a hash of everything that the campaign found; None: it was not run
    has_idle_cost: bool = False  # the campaign itself reports a CPU cost without an effect


class Lab:
    def __init__(self, squall: str, directory: Path) -> None:
        self.squall = squall
        self.directory = directory
        self.trials: dict[str, Trial] = {}
        self.unchecked: list[Trial] = []
        self.queries: list[str] = []
        self.run_count = 0

    def add(self, scenario: Scenario) -> Trial:
        text = json.dumps(scenario)
        if text not in self.trials:
            name = f's{len(self.trials)}'
            (self.directory / f'{name}.yaml').write_text(json.dumps({'name': name, **scenario}))
            self.trials[text] = Trial(f'{name}.yaml')
            self.unchecked.append(self.trials[text])
        return self.trials[text]

    def call(self, arguments: list[str], files: list[str]) -> list[subprocess.CompletedProcess[str]]:
        """Deals the files out to JOBS processes."""
        def one(part: list[str]) -> subprocess.CompletedProcess[str]:
            done = subprocess.run([self.squall, *arguments, *part], cwd=self.directory, capture_output=True, text=True)
            if done.returncode < 0 or done.returncode == EXIT_OWN_FAILURE:
                raise RuntimeError(f'squall {arguments[0]} ended with {done.returncode}: {done.stderr[-2000:]}')
            return done
        with ThreadPoolExecutor(JOBS) as pool:
            return list(pool.map(one, [files[first::JOBS] for first in range(min(JOBS, len(files)))]))

    def check(self) -> None:
        """Collects the diagnostics of `squall check`, as "ID: MESSAGE", for the scenarios that were added."""
        files = {trial.file: trial for trial in self.unchecked}
        self.unchecked = []
        for done in self.call(['check', '--format=json'], list(files)):
            for item in json.loads(done.stdout)['diagnostics']:
                if trial := files.get(item['file']):
                    messages = trial.errors if item['severity'] == 'error' else trial.warnings
                    messages.add(f"{item['id']}: {item['message']}")

    def run(self, trials: list[Trial]) -> None:
        files = {trial.file: trial for trial in trials if trial.result is None and not trial.errors}
        self.run_count += len(files)
        calls = self.call(['run', '--allow-processes', '--jobs=1', '--recheck=0%', '--format=json'], list(files))
        for outcome in (outcome for done in calls for outcome in json.loads(done.stdout)['outcomes']):
            trial = files[outcome['file']]
            if outcome['status'] == EXIT_USAGE:
                trial.errors.add('refused by squall run')
                continue
            claims = [[claim[member] for member in CLAIM_MEMBERS] for claim in outcome['claims']]
            trial.has_idle_cost = any(claim['name'].startswith('no-cpu-cost') for claim in outcome['claims'])
            rows = self.rows(self.directory / 'out' / outcome['scenario'] / 'results.sqlite')
            trial.result = hashlib.sha256(repr((claims, rows)).encode()).hexdigest()
        shutil.rmtree(self.directory / 'out', ignore_errors=True)
        assert all(trial.result is not None or trial.errors for trial in files.values())

    def rows(self, file: Path) -> list[list[str]]:
        if not file.exists():  # the scenario was skipped
            return []
        database = sqlite3.connect(f'file:{file}?immutable=1', uri=True)
        if not self.queries:
            for table, in database.execute("SELECT name FROM sqlite_master WHERE type = 'table'").fetchall():
                columns = [f'"{row[1]}"' for row in database.execute(f'PRAGMA table_info("{table}")')
                           if not UNCOMPARED_COLUMNS.fullmatch(row[1])]
                if columns and table not in UNCOMPARED_TABLES:
                    self.queries.append(f'SELECT {", ".join(columns)} FROM "{table}"')
        rows = [sorted(map(repr, database.execute(query))) for query in self.queries]
        database.close()
        return rows
