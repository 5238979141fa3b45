#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""MinIO deletes an acknowledged object when an overwrite of it fails for lack of a quorum.

Version: RELEASE.2025-01-20T14-49-07Z (conda-forge's package minio-server).
Cause:   DeleteVersionHandler (cmd/storage-rest-server.go) passes an empty DeleteOptions{} instead of p.Opts. A rollback
         on a remote drive therefore deletes xl.meta instead of restoring its backup.
Bug:     Of four servers with four drives each, 1 and 2 cannot write to .minio.sys/tmp. Server 1 gets an overwrite.
Control: Server 3 gets the overwrite, so its own rollback is local."""
import contextlib
import os
import sys

import harness
import s3
from harness import report

SERVERS = DRIVES = (1, 2, 3, 4)
ADDRESS = '192.0.2.1'  # on the namespace's loopback interface, because MinIO rejects 127.0.0.1 in a container
SETTINGS = {'MINIO_ROOT_USER': s3.KEY_ID, 'MINIO_ROOT_PASSWORD': s3.SECRET, 'MINIO_UPDATE': 'off',
            'MINIO_BROWSER': 'off', 'MINIO_CI_CD': 'on'}  # the last allows drives on the root file system
UNPRIVILEGED = ('setpriv', '--ambient-caps=-all')  # permissions must apply to the servers


def holders(directory):
    """Returns the server of each drive that has the object."""
    return sorted(int(path.relative_to(directory).parts[0]) for path in directory.glob('*/*/bucket/object/xl.meta'))


def is_on_all_drives(directory):
    """If a drive still seems offline, MinIO writes more parity, and the object then survives on half of the drives."""
    copies = [path.read_bytes() for path in directory.glob('*/*/bucket/object/xl.meta')]
    return len(copies) == len(SERVERS) * len(DRIVES) and not any(b'erasure-upgraded' in copy for copy in copies)


def object_after_overwrite(title, receiver):
    directory = harness.new_directory(title)
    ports = {server: harness.free_port() for server in SERVERS}
    drives = [f'http://{ADDRESS}:{ports[server]}{directory}/{server}/{drive}' for server in SERVERS for drive in DRIVES]
    with contextlib.ExitStack() as processes:
        for port in ports.values():
            processes.enter_context(harness.Process(*UNPRIVILEGED, 'minio', 'server', '--address', f':{port}',
                                                    *drives, env={**os.environ, **SETTINGS}))
        harness.wait_for('the servers', lambda: all(map(harness.listens, ports.values())))
        harness.wait_for('a bucket', lambda: s3.request(ports[1], 'PUT', '/bucket')[0] in (200, 409))
        for port in ports.values():
            harness.wait_for('all drives', lambda: s3.request(port, 'PUT', '/bucket/object', b'old')[0] == 200 and
                             is_on_all_drives(directory))
        print(f'  acknowledged: "old", on drives of the servers {holders(directory)}')

        blocked = list(directory.glob('[12]/*/.minio.sys/tmp'))
        harness.run('chmod', 'a-w', *blocked)
        status, _ = s3.request(ports[receiver], 'PUT', '/bucket/object', b'new')
        harness.run('chmod', 'u+w', *blocked)
        print(f'  overwrite: status {status}. The object remains on drives of the servers {holders(directory)}')
        report.check(status == 503, 'the overwrite did not fail')
        status, body = s3.request(ports[1], 'GET', '/bucket/object')
        print(f'  GET: {body if status == 200 else status}. The object is now on {len(holders(directory))} drives')
    return status, body


def main():
    if not harness.can_run(['minio', '--version'], ['RELEASE.2025-01-20T14-49-07Z'], tools=['setpriv']):
        return
    harness.isolate()
    harness.run('ip', 'address', 'add', ADDRESS, 'dev', 'lo')
    report.check(object_after_overwrite('Bug: through server 1', 1)[0] == 404, 'the object was not lost')
    report.check(object_after_overwrite('Control: through server 3', 3) == (200, b'old'), 'the control lost the object')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
