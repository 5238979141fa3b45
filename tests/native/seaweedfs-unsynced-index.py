#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A power cut loses a file that SeaweedFS acknowledged with fsync=true.

Version: 4.18 (conda-forge's package seaweedfs).
Cause:   startWorker (volume_write.go) syncs the .dat file but not the .idx file, and no start rebuilds the index.
Bug:     The power fails after an upload.
Control: sync runs before the power fails."""
import os
import sys

import harness
import power_cut
import seaweedfs
from harness import report


def workload():
    with seaweedfs.volume_server(power_cut.DISK) as server:
        server.put(1, b'first')
        os.sync()  # the volume is not new
        status = server.put(2, b'second')
        power_cut.cut()
    print(f'  PUT with fsync=true: status {status}')
    return status


def restart(directory):
    with seaweedfs.volume_server(directory) as server:
        found = server.get(2)
    print(f'  GET after a restart: {found}')
    return found


def main():
    if not power_cut.can_run(*seaweedfs.VERSION):
        return
    harness.isolate(900)
    recording = power_cut.Recording(workload, ['weed'])
    report.check(recording.result == 201, 'the upload failed')
    bug, control = map(restart, recording.cases())
    report.check(bug[0] == 404, 'the file was not lost')
    report.check(control == (200, b'second'), 'the control lost the file')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
