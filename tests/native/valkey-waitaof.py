#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A power cut loses writes that Valkey's WAITAOF has confirmed as synced.

Version: 9.1.0 (conda-forge's package valkey-server).
Cause:   With `appendfsync everysec`, an empty buffer and no fsync due, flushAppendOnlyFile (aof.c) assumes that all
         data is synced, and advances fsynced_reploff_pending.
Bug:     The power fails after five pairs of SET and WAITAOF 1 0 0.
Control: sync runs before the power fails."""
import sys

import harness
import power_cut
import resp
from harness import report

KEYS = [f'key{number}' for number in range(1, 6)]


def start(directory, port):
    return harness.Process('valkey-server', '--bind', '127.0.0.1', '--port', port, '--dir', directory, '--save', '',
                           '--appendonly', 'yes', '--appendfsync', 'everysec').listening(port)


def workload():
    port = harness.free_port()
    with start(power_cut.DISK, port), resp.Client(port) as client:
        replies = [(client.call('SET', key, 'value'), client.call('WAITAOF', 1, 0, 0)) for key in KEYS]
        power_cut.cut()
    print(f'  replies to SET and WAITAOF for {KEYS}: {replies}')
    return replies


def surviving_keys(directory):
    port = harness.free_port()
    with start(directory, port), resp.Client(port) as client:
        keys = [key for key in KEYS if client.call('GET', key) == 'value']
    print(f'  keys after a restart: {keys}')
    return keys


def main():
    if not power_cut.can_run(['valkey-server', '--version'], ['9.1.0']):
        return
    harness.isolate(900)
    recording = power_cut.Recording(workload, ['valkey-server'])
    report.check(recording.result == [['OK', [1, 0]]] * len(KEYS), 'WAITAOF did not confirm each write')
    bug, control = map(surviving_keys, recording.cases())
    report.check(bug != KEYS, 'no confirmed key was lost')
    report.check(control == KEYS, 'the control lost keys')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
