#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A power cut loses a job that beanstalkd acknowledged with -f0, which promises an fsync for each write.

Versions: 1.12 (Debian 12's package beanstalkd) and 1.13 (Debian 13's).
Cause:    walmaint (walg.c) compacts before it syncs, and walsync syncs only the current file. If compaction switches
          files, the one with the client's record is closed unsynced.
Bug:      The power fails after such a put. Jobs are larger than a block, because ext4 saves a closed file's last one.
Control:  sync runs before the power fails."""
import random
import sys

import beanstalkd
import harness
import power_cut
from harness import report

FILE_BYTES = 16384


def body_of(job, size):
    return b'<%d>' % job + b'x' * size


def workload():
    """Puts and deletes jobs, until the response to a put comes when its record is not in the current file."""
    chance, jobs = random.Random(2), []
    with beanstalkd.server(power_cut.DISK, file_bytes=FILE_BYTES) as client:
        for job in range(1, 301):
            size = chance.randrange(4500, 9000)
            body = body_of(job, size)
            jobs.append(client.put(body))
            if body not in (power_cut.DISK / client.current_file()).read_bytes():
                power_cut.cut()
                print(f'  acknowledged: job {job} of {len(body)} bytes, whose file is already closed')
                return job, size
            while len(jobs) > chance.randrange(1, 8):
                client.delete(jobs.pop(chance.randrange(len(jobs))))
    raise RuntimeError('no compaction switched files after a put')


def is_intact(directory, job, size):
    with beanstalkd.server(directory, file_bytes=FILE_BYTES) as client:
        found = client.peek(job)
    text = f'has {len(found)} bytes, of which {found.count(0)} are zeros' if found else 'is NOT_FOUND'
    print(f'  after a restart, job {job} {text}')
    return found == body_of(job, size)


def main():
    if not power_cut.can_run(*beanstalkd.VERSION):
        return
    harness.isolate(900)
    recording = power_cut.Recording(workload, ['beanstalkd'])
    bug, control = (is_intact(files, *recording.result) for files in recording.cases())
    report.check(not bug, 'the job was not lost')
    report.check(control, 'the control lost the job')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
