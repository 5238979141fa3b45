#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""DuckDB loses a commit after a kill during a checkpoint, a successful recovery and a power cut.

Version: 1.5.1 (conda-forge's package duckdb-cli).
Cause:   After a kill between a checkpoint's header write and its fsync, WriteAheadLogReplayer::ReplayLog reads that
         header from the page cache. It removes the WAL without syncing the database.
Bug:     strace kills a checkpoint at that fsync. The database is opened again, and the power fails 7 s later.
Control: sync runs before the power fails."""
import os
import sys

import harness
import power_cut
from harness import report


def rows(directory):
    found = harness.run('duckdb', '-list', '-noheader', directory / 'test.db', 'FROM t ORDER BY id', check=False)
    print('  the database gives:', *found.split())
    return found.split()


def workload():
    database = power_cut.DISK / 'test.db'
    harness.run('duckdb', database, 'CREATE TABLE t (id INT); INSERT INTO t VALUES (1)')
    harness.run('duckdb', database, 'PRAGMA disable_checkpoint_on_shutdown; INSERT INTO t VALUES (2)')
    os.sync()
    print('  committed and synced: rows 1 and 2')
    # A checkpoint syncs the database before and after it writes the header.
    trace = harness.run('strace', '-f', '-P', database, '-e', 'trace=pwrite64,fsync', '-s', 0,
                        '-e', 'inject=fsync:signal=KILL:when=2', 'duckdb', database, 'CHECKPOINT', check=False)
    print('  a checkpoint ends with:', *(line for line in trace.splitlines()[-8:] if '(' in line), sep='\n    ')
    recovered = rows(power_cut.DISK)
    power_cut.cut(after_s=power_cut.JOURNAL_COMMIT_S)
    return recovered


def main():
    if not power_cut.can_run(['duckdb', '--version'], ['1.5.1'], tools=['strace']):
        return
    harness.isolate(900)
    recording = power_cut.Recording(workload, ['duckdb', 'strace'])
    report.check(recording.result == ['1', '2'], 'the recovery from the kill lost rows')
    bug, control = map(rows, recording.cases())
    report.check(bug == ['1'], 'row 2 was not lost')
    report.check(control == ['1', '2'], 'the control lost rows')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
