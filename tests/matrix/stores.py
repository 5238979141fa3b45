"""The stores of the matrix, and how a list of cases runs on one of them as a single sweep."""

import contextlib
import json
import pathlib
import sqlite3
import subprocess
import tempfile
from typing import Any, NamedTuple

import report

LOAD_MS = 2410  # the last request of the load leaves at 2400 ms
ONSETS_MS = {'start': 0, 'middle': 1200, 'end': 2401}  # only the final reads come after 'end'

# A check runs on the first of these models on which its control passes. It also runs on the programs.
MODELS = ['sqlite-single', 'raft-sqlite', 'crdt', 'mvcc']
COORDINATION = ('watch', 'lock')  # the workloads of mvcc, which no other model supports
PROGRAM = 'program'
CLIENT = 'client'
CLIENT_WORKLOADS = ('compare-and-set', 'list-append')
HANG_SECONDS = 600  # a sweep takes about one

# Some checks need a fault to have anything to compare.
FAULTS = {
    'raft-sqlite': [{'name': 'restart', 'kind': 'NodeChaos', 'action': 'kill', 'mode': 'one',
                     'selector': {'role': 'follower'}, 'at': '500ms', 'duration': '100ms'}],
    'crdt': [{'name': 'partition', 'kind': 'NetworkChaos', 'action': 'partition', 'mode': 'all',
              'selector': {'node': 'n2'}, 'at': '600ms', 'duration': '1700ms'}],
}
CRDT_TYPES = {'append': 'log', 'set': 'grow-only-set', 'counter': 'counter', 'queue': 'queue', 'log': 'log',
              'bank': 'counter', 'list-append': 'log', 'members': 'set'}
MAELSTROM_WORKLOADS = {'register': 'lin-kv', 'compare-and-set': 'lin-kv', 'set': 'g-set', 'counter': 'g-counter',
                       'log': 'kafka', 'unique-ids': 'unique-ids', 'list-append': 'txn', 'rw-register': 'txn'}


class Case(NamedTuple):
    """One run."""
    checks: tuple[str, ...]
    breakage: str = 'none'
    onset: str = 'start'


class Result(NamedTuple):
    verdicts: dict[str, str]  # by check: pass, fail or unknown
    messages: dict[str, str]
    digest: str
    fingerprint: int  # of the responses (witness.c)

    @property
    def has_final_reads(self) -> bool:
        return self.fingerprint % 2 == 1


class Programs(NamedTuple):
    squall: pathlib.Path
    build: pathlib.Path  # has the plugins and matrix-node


def system_of(build: pathlib.Path, store: str, workload: str, case: Case) -> dict[str, Any]:
    onset = ONSETS_MS[case.onset]
    command = [str(build / 'matrix-node'), workload, case.breakage, str(onset)]
    if store == CLIENT:  # the only copy holds the data, so it must not be restarted
        return {'model': 'process', 'nodes': 1,
                'options': {'command': command, 'protocol': 'client', 'copies': 1, 'stuckTimeout': '1h'}}
    if store == PROGRAM:
        return {'model': 'process', 'nodes': 1,
                'options': {'command': command, 'protocol': 'maelstrom', 'workload': MAELSTROM_WORKLOADS[workload]}}
    options = {'breakage': case.breakage, 'onset': f'{onset}ms'}
    if store == 'raft-sqlite':
        options |= {'electionTimeout': '150ms', 'heartbeatTimeout': '50ms', 'preVote': 'true'}
    if store == 'crdt':
        options |= {'type': CRDT_TYPES.get(workload, 'last-writer'), 'interval': '100ms'}
    nodes = {'sqlite-single': 1, 'raft-sqlite': 3, 'crdt': 2, 'mvcc': 1}[store]
    return {'model': str(build / f'broken-{store}.so'), 'nodes': nodes, 'options': options}


def scenario_of(build: pathlib.Path, store: str, workload: str, cases: list[Case]) -> dict[str, Any]:
    has_one_key = workload == 'unique-ids' or (store == PROGRAM and workload in ('set', 'counter'))
    updates = 70 if workload == 'mixed' else 50  # its only queue must not be empty at the end
    settings: dict[str, Any] = {'readProportion': f'{100 - updates}%', 'updateProportion': f'{updates}%'}
    if workload == 'lock':
        settings = {'lock': {'contenders': 2, 'ttl': '200ms', 'holdTime': '150ms', 'pauseProportion': '0%'}}
    if workload == 'watch':
        settings |= {'watch': {'watchers': 2, 'duration': '500ms', 'maxDistance': 4}}
    witness = {'plugin': str(build / 'matrix-witness.so'), 'name': 'witness'}
    sweep: dict[str, list[Any]] = {
        'labels.case': [str(index) for index in range(len(cases))],
        'system': [system_of(build, store, workload, case) for case in cases],
        'checks': [[{'always': check} for check in (*case.checks, witness)] for case in cases],
    }
    return {
        'squall': 2,
        'name': 'matrix',
        'time': {'warmup': '0s', 'limit': f'{LOAD_MS}ms', 'window': '200ms'},
        'system': sweep['system'][0],
        'load': {'clients': {'rate': '50/s', 'workload': {
            'type': workload, 'recordCount': 1 if has_one_key else 4, 'requestDistribution': 'uniform',
            **settings}}},
        'client': {'count': 2, 'timeout': '300ms', 'deadline': '300ms', 'retry': {'maxAttempts': 1},
                   'route': 'random' if store == 'crdt' else 'leader'},
        'faults': FAULTS.get(store, []),
        'sweep': sweep,
        'zip': {'case': list(sweep)},
        'seeds': '1..1',
    }


def read_results(path: pathlib.Path) -> list[Result]:
    """Takes the verdicts from the claims of each cell, which decide squall's exit status."""
    verdicts = {0: 'pass', 1: 'fail', 3: 'unknown'}
    with contextlib.closing(sqlite3.connect(path)) as database:
        results = {cell: Result({}, {}, digest, fingerprint) for cell, digest, fingerprint in database.execute(
            'SELECT cell_id, trace_hash, comparisons FROM outcome_cell JOIN run USING(cell_id) '
            "JOIN check_count USING(cell_id) WHERE name = 'witness' ORDER BY ord")}
        for cell, name, status, observed, message in database.execute(
                'SELECT cell_id, name, status, observed, message FROM claim'):
            if cell in results:
                results[cell].verdicts[name] = verdicts[status]
                results[cell].messages[name] = message or observed
    return list(results.values())


def supports(store: str, workload: str) -> bool:
    if store == CLIENT:
        return workload in CLIENT_WORKLOADS
    if store == PROGRAM:
        return workload in MAELSTROM_WORKLOADS
    return (store, workload) != ('crdt', 'unique-ids') and (store == 'mvcc') == (workload in COORDINATION)


def run(programs: Programs, store: str, workload: str, cases: list[Case]) -> list[Result]:
    """Returns a result for each case."""
    if not cases:
        return []
    with tempfile.TemporaryDirectory(dir=report.MEMORY) as directory:
        scenario = pathlib.Path(directory, 'matrix.yaml')
        scenario.write_text(json.dumps(scenario_of(programs.build, store, workload, cases), indent=1))
        done = subprocess.run([programs.squall, 'run', scenario, '--out', directory, '--jobs', '1', '--recheck', '0',
                               '--keep-series', 'none', '--quiet', '--allow-processes'],
                              check=False, capture_output=True, text=True, timeout=HANG_SECONDS)
        if done.returncode not in (0, 1, 3):
            raise RuntimeError(f'{store}, {workload}: exit {done.returncode}\n{done.stderr}{done.stdout}')
        results = read_results(pathlib.Path(directory, 'results.sqlite'))
    if len(results) != len(cases):
        raise RuntimeError(f'{store}, {workload}: {len(results)} of {len(cases)} runs finished\n{done.stdout}')
    return results
