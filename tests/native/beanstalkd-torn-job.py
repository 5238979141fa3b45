#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""beanstalkd replaces the body of an acknowledged job with zeros if it is killed during compaction.

Versions: 1.12 (Debian 12's package beanstalkd) and 1.13 (Debian 13's).
Cause:    filewrjobfull (file.c) writes a record's header and body separately into a file of zeros. Records have no
          checksum, so recovery accepts a header whose body was never written.
Bug:      When compaction copies the job, strace kills the server before the write of the body.
Control:  The kill comes one write later."""
import sys

import beanstalkd
import harness
from harness import report

BODY = b'hello'


def main():
    if not harness.can_run(*beanstalkd.VERSION, tools=['strace']):
        return
    harness.isolate()
    writes = [call for call in beanstalkd.traced_calls(BODY) if call.startswith('write')]
    put, copy, *_ = (number for number, call in enumerate(writes, 1) if BODY.decode() in call)
    print(f'  write {put} stores the body, and write {copy} copies it')

    found = beanstalkd.job_after_kill(harness.new_directory('Bug: a kill between header and body'), BODY, copy)
    report.check(found == bytes(len(BODY)), 'the body did not become zeros')
    found = beanstalkd.job_after_kill(harness.new_directory('Control: a kill after the body'), BODY, copy + 1)
    report.check(found == BODY, 'the control lost the body')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
