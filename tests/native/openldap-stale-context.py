#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a kill, an OpenLDAP provider never replicates an acknowledged entry, and later deletes its own copy.

Versions: 2.5.13 (Debian 12's packages slapd and ldap-utils) and 2.6.14 (Debian unstable's).
Cause:    slapd should scan for entries that are newer than the last checkpoint of contextCSN when it starts.
          syncprov_db_open skips that scan, because mdb_db_open always sets SLAP_DBFLAG_CLEAN.
Bug:      A acknowledges an entry while B is shut down, and gets SIGKILL. Both then take further writes.
Control:  A gets SIGTERM."""
import signal
import sys

import harness
import openldap
from harness import report


def entries(title, stop_signal):
    directory = harness.new_directory(title)
    a, b = (openldap.Provider(directory, name) for name in 'AB')
    a.configure([b.port])
    b.configure([a.port])
    a.start()
    a.add('top')
    b.start()
    openldap.wait_until_in_sync(a, b)
    b.add('b1')
    openldap.wait_until_in_sync(a, b)
    b.stop()
    a.stop()  # makes its checkpoint current
    a.start()

    a.add('victim')
    a.stop(stop_signal)
    print(f'  A gets {stop_signal.name} while B is shut down')
    b.start()
    b.add('b2')
    a.start()
    openldap.settle(a, b)  # B must reconnect before A's next write, or it gets the entry with that write
    print(f'  with equal contextCSNs, A has {list(a.entries())}, and B has {list(b.entries())}')

    a.add('a1')
    openldap.wait_until_in_sync(a, b)
    a.stop()
    print('  A is shut down')
    b.add('b3')
    a.start()
    return [set(found) for found in openldap.final_entries(a, b)]


def main():
    if not openldap.can_run():
        return
    harness.isolate()
    others = {'a1', 'b1', 'b2', 'b3'}
    report.check(entries('Bug: a kill', signal.SIGKILL) == [others] * 2, 'the entry was not lost on both providers')
    report.check(entries('Control: a shutdown', signal.SIGTERM) == [others | {'victim'}] * 2, 'the control lost data')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
