#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Garage node does not start after a power cut soon after its first start.

Version: 2.2.0 (conda-forge's package garage).
Cause:   gen_node_key (system.rs) and check_markers (layout.rs) write node_key and garage-marker without fsync, even
         with metadata_fsync and data_fsync.
Bug:     The power fails when the new node has acknowledged its first object.
Control: sync runs before the power fails."""
import re
import sys

import garage
import harness
import power_cut
from harness import report


def workload():
    with garage.Node(power_cut.DISK) as node:
        node.create_bucket()
        status, _ = node.s3('PUT', 'object', b'content')
        power_cut.cut()
    print(f'  PUT: status {status}')
    return status


def restart(directory):
    """Returns the response to a GET, or the server's complaint."""
    print(f'  node_key has {(directory / "meta/node_key").stat().st_size} bytes')
    with garage.Node(directory) as node:
        result = node.s3('GET', 'object') if node.starts(node.port) else re.search('.*node_key.*|$', node.log())[0]
    print(f'  a restart gives: {result}')
    return result


def main():
    if not power_cut.can_run(*garage.VERSION):
        return
    harness.isolate(900)
    recording = power_cut.Recording(workload, ['garage'])
    report.check(recording.result == 200, 'the PUT failed')
    bug, control = map(restart, recording.cases())
    report.check('Corrupt node_key' in bug, 'the node key was not corrupt')
    report.check(control == (200, b'content'), 'the control lost the object')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
