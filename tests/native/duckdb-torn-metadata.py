#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A power cut during a checkpoint leaves a DuckDB database that does not open.

Version: 1.5.1 (conda-forge's package duckdb-cli).
Cause:   MetadataManager::AllocateHandle puts new metadata into free slots of a block that the last checkpoint uses.
         Flush overwrites those 256 KiB in place, and they share one checksum.
Bug:     The disk takes at most 128 KiB in one request. The power fails between the two requests for that block.
Control: The power fails after the second request."""
import os
import sys
from pathlib import Path

import harness
import power_cut
from harness import report

REQUEST_BYTES = 128 << 10
TABLES = 50  # the next checkpoint's metadata then changes both halves of the block


def workload():
    Path('/sys/block/vda/queue/max_sectors_kb').write_text(str(REQUEST_BYTES >> 10))
    database = power_cut.DISK / 'test.db'
    tables = ''.join(f'CREATE TABLE t{number} (id INT, {"c" * 400} INT);' for number in range(TABLES))
    harness.run('duckdb', database, input=f'BEGIN; {tables} CREATE TABLE t AS SELECT 1 id; COMMIT')
    harness.run('duckdb', database, 'PRAGMA disable_checkpoint_on_shutdown; INSERT INTO t VALUES (2)')
    os.sync()
    print('  committed and synced: rows 1 and 2')
    power_cut.mark('before')
    harness.run('duckdb', database, 'CHECKPOINT')


def rows(title, directory):
    found = harness.run('duckdb', '-list', '-noheader', directory / 'test.db', 'FROM t ORDER BY id', check=False)
    print(f'\n{title}\n  the database gives:', *found.split())
    return found


def main():
    if not power_cut.can_run(['duckdb', '--version'], ['1.5.1']):
        return
    harness.isolate(900)
    recording = power_cut.Recording(workload, ['duckdb'])
    writes, before = recording.writes, recording.marks['before']
    earlier = {offset + at for offset, data in writes[:before] for at in range(0, len(data), power_cut.SECTOR)}
    first = next(number for number, (offset, data) in enumerate(writes)
                 if number >= before and len(data) == REQUEST_BYTES and offset in earlier)
    print('  the checkpoint overwrites', ' and '.join(f'{len(data)} bytes at {at}' for at, data in writes[first:][:2]))
    torn, whole = recording.files_after(first + 1, first + 2)
    report.check('Corrupt database file' in rows('Bug: a power cut between them', torn), 'the database was not corrupt')
    report.check(rows('Control: a power cut after both', whole).split() == ['1', '2'], 'the control lost rows')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
