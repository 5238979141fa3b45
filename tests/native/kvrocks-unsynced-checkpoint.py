#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Kvrocks replica does not start after a power cut that follows a full synchronization.

Version: 2.14.0 (conda-forge's package kvrocks).
Cause:   fetchFile (replication.cc) syncs no SST file, and RestoreFromCheckpoint (storage.cc) deletes the old database.
Bug:     The power fails when the replica has finished its synchronization and serves the primary's key.
Control: sync runs before the power fails."""
import sys

import harness
import power_cut
import resp
from harness import report


def start(directory, port):
    return harness.Process('kvrocks', '--bind', '127.0.0.1', '--port', port, '--dir', directory, '--log-dir', 'stdout',
                           '--workers', 1, '--use-rsid-psync', 'yes', '--rocksdb.write_options.sync', 'yes')


def workload():
    first, second = harness.free_port(), harness.free_port()
    with start(harness.WORK / 'primary', first).listening(first), resp.Client(first) as primary:
        primary.call('SET', 'key', 'value')
        primary.call('FLUSHMEMTABLE')
        with start(power_cut.DISK, second).listening(second) as process, resp.Client(second) as replica:
            replica.call('SET', 'own', 'write')  # rules out a partial synchronization
            replica.call('SLAVEOF', '127.0.0.1', first)
            harness.wait_for('the full synchronization', lambda: 'fullsync was finish' in process.log())
            harness.wait_for('the key', lambda: replica.call('GET', 'key') == 'value')
            print('  after a full synchronization, the replica has the key')
            power_cut.cut()


def restart(directory):
    """Returns the key's value, or the server's last words."""
    print('  sizes of the SST files:', *(path.stat().st_size for path in directory.glob('db/*.sst')))
    port = harness.free_port()
    with start(directory, port) as process:
        if process.starts(port):
            with resp.Client(port) as client:
                result = client.call('GET', 'key')
        else:
            result = process.log().strip().splitlines()[-1]
    print(f'  a restart gives: {result}')
    return result


def main():
    if not power_cut.can_run(['kvrocks', '--version'], ['2.14.0']):
        return
    harness.isolate(900)
    bug, control = map(restart, power_cut.Recording(workload, ['kvrocks']).cases())
    report.check('Corruption' in str(bug), 'the database was not corrupt')
    report.check(control == 'value', 'the control lost the key')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
