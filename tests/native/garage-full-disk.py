#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Garage acknowledges an object that its full disk did not store, even with data_fsync.

Version: 2.2.0 (conda-forge's package garage).
Cause:   write_block_inner (manager.rs) calls write_all and sync_all on a Tokio file without flush, so the error of the
         last write is lost.
Bug:     An object of 500,000 random bytes goes to a node whose data directory has room for 300 KiB.
Control: The directory has room for 3 MiB."""
import http.client
import random
import sys

import garage
import harness
from harness import report

OBJECT = random.Random(1).randbytes(500_000)


def put_and_get(title, size):
    """Returns the status of the PUT, and the bytes of the GET."""
    directory = harness.new_directory(title)
    harness.mount_tmpfs(directory / 'data', size)
    with garage.Node(directory) as node:
        node.create_bucket()
        status, _ = node.s3('PUT', 'object', OBJECT)
        print(f'  PUT of {len(OBJECT)} bytes: status {status}')
        print('  sizes of the block files:', *(path.stat().st_size for path in directory.glob('data/*/*/*')))
        harness.run('mount', '-o', 'remount,size=100M', directory / 'data')
        try:
            get_status, body = node.s3('GET', 'object')
            print(f'  GET, after the disk has grown: status {get_status}, {len(body)} bytes')
        except (http.client.IncompleteRead, ConnectionError) as error:
            body = getattr(error, 'partial', b'')
            print(f'  GET, after the disk has grown: the connection ends after {len(body)} bytes')
    return status, body


def main():
    if not harness.can_run(*garage.VERSION):
        return
    harness.isolate()
    report.check(put_and_get('Bug: the disk is too small', '300K') == (200, b''), 'no acknowledged object was lost')
    report.check(put_and_get('Control: the disk has room', '3M') == (200, OBJECT), 'the control lost the object')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
