#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""SeaweedFS loses a file's acknowledged content if the fsync of an overwrite fails.

Version: 4.18 (conda-forge's package seaweedfs).
Cause:   After a failed fsync, startWorker (volume_write.go) truncates the .dat file, but keeps the new index entry. The
         next upload takes the place to which that entry points.
Bug:     strace lets the fsync of an overwrite fail with EIO.
Control: Its pwrite64 fails instead."""
import sys

import harness
import seaweedfs
from harness import report


def file_after_error(title, call):
    directory = harness.new_directory(title)
    with seaweedfs.volume_server(directory) as server:
        statuses = [server.put(1, b'old')]
        with harness.injected(server, f'{call}:error=EIO', directory / '1.dat'):
            statuses.append(server.put(1, b'new'))
        statuses.append(server.put(2, b'two'))
        print('  PUT of "old": {}. Overwrite with "new": {}. PUT of another file: {}.'.format(*statuses))
        report.check(statuses == [201, 500, 201], 'the error did not hit just the overwrite')
        print(f'  GET: {server.get(1)}')
    with seaweedfs.volume_server(directory) as server:
        found = server.get(1)
    print(f'  GET after a restart: {found}')
    return found


def main():
    if not harness.can_run(*seaweedfs.VERSION, tools=['strace']):
        return
    harness.isolate()
    report.check(file_after_error('Bug: the fsync fails', 'fsync')[0] == 404, 'the file was not lost')
    report.check(file_after_error('Control: the write fails', 'pwrite64') == (200, b'old'), 'the control lost the file')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
