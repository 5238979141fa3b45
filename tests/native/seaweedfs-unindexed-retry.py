#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""After its disk was full for a moment, SeaweedFS acknowledges an upload that a restart loses.

Version: 4.18 (conda-forge's package seaweedfs).
Cause:   NeedleMap.Put updates memory before it appends to the .idx file. If the append fails, isFileUnchanged lets a
         retry succeed without writing anything.
Bug:     An upload fails because the .idx file cannot grow. The space comes back, and the client repeats the upload.
Control: The second upload has other content."""
import shutil
import signal
import sys

import harness
import seaweedfs
from harness import report

FILES = 256  # their index entries fill one page
KEY = FILES + 1


def file_after_retry(title, second_content):
    disk = harness.new_directory(title) / 'disk'
    harness.mount_tmpfs(disk, '64M')
    with seaweedfs.volume_server(disk) as server:
        for key in range(1, FILES + 1):
            server.put(key, b'x' * key)
        (disk / 'filler').write_bytes(bytes(shutil.disk_usage(disk).free))
        statuses = [server.put(KEY, b'first')]
        (disk / 'filler').unlink()
        statuses.append(server.put(KEY, second_content))
        print(f'  PUT of "first" on a full disk: {statuses[0]}. PUT of "{second_content.decode()}": {statuses[1]}.')
        report.check(statuses[0] == 500 and statuses[1] in (201, 204), 'the full disk did not hit just the first PUT')
        print(f'  GET: {server.get(KEY)}')
        server.stop(signal.SIGTERM)
    with seaweedfs.volume_server(disk) as server:
        found = server.get(KEY)
    print(f'  GET after a shutdown and a restart: {found}')
    return found


def main():
    if not harness.can_run(*seaweedfs.VERSION):
        return
    harness.isolate()
    report.check(file_after_retry('Bug: a retry', b'first')[0] == 404, 'the file was not lost')
    report.check(file_after_retry('Control: other content', b'other') == (200, b'other'), 'the control lost the file')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
