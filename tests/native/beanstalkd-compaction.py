#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""beanstalkd loses an acknowledged job if it is killed during compaction.

Versions: 1.12 (Debian 12's package beanstalkd) and 1.13 (Debian 13's).
Cause:    moveone (walg.c) calls filermjob before walwrite. If the job is the last one in its binlog file, that file is
          unlinked before the job's new record exists.
Bug:      strace kills the server before the first write that follows the unlink.
Control:  The kill comes four writes later, when the new record is complete."""
import sys

import beanstalkd
import harness
from harness import report

BODY = b'hello'


def main():
    if not harness.can_run(*beanstalkd.VERSION, tools=['strace']):
        return
    harness.isolate()
    calls = beanstalkd.traced_calls(BODY)
    # All earlier calls are writes, and strace counts from 1.
    write = 1 + next(index for index, call in enumerate(calls) if call.startswith('unlink'))
    print(f'  write {write} follows {calls[write - 1]}')

    found = beanstalkd.job_after_kill(harness.new_directory('Bug: a kill after the unlink'), BODY, write)
    report.check(found is None, 'the job was not lost')
    found = beanstalkd.job_after_kill(harness.new_directory('Control: a kill after the new record'), BODY, write + 4)
    report.check(found == BODY, 'the control lost the job')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
