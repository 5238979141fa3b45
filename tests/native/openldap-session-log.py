#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""An OpenLDAP provider that catches up from its peer's session log permanently misses updates. Nothing crashes.

Versions: 2.5.13 (Debian 12's packages slapd and ldap-utils) and 2.6.14 (Debian unstable's).
Cause:    The peer sends its logged deletes first. syncrepl_del_nonpresent (syncrepl.c) commits them with their CSN,
          which advances the contextCSN. syncrepl_entry then ignores the older changes as "not new enough".
Bug:      While B is shut down, A gets a modify, an add and two deletes. Both have `syncprov-sessionlog 100`.
Control:  They have no session log."""
import sys

import harness
import openldap
from harness import report

CORRECT = {'added': 'old', 'modified': 'new', 'other': 'old'}


def entries(title, setting):
    directory = harness.new_directory(title)
    a, b = (openldap.Provider(directory, name) for name in 'AB')
    a.configure([b.port], setting)
    b.configure([a.port], setting)
    a.start()
    for entry in ('top', 'modified', 'deleted1', 'deleted2'):
        a.add(entry)
    b.start()
    openldap.wait_until_in_sync(a, b)
    b.add('other')
    openldap.wait_until_in_sync(a, b)

    b.stop()
    print('  B is shut down')
    a.modify('modified')
    a.add('added')
    a.delete('deleted1')
    a.delete('deleted2')
    b.start()
    return openldap.final_entries(a, b)


def main():
    if not openldap.can_run():
        return
    harness.isolate()
    found = entries('Bug: with a session log', 'syncprov-sessionlog 100')
    report.check(found == [CORRECT, {'modified': 'old', 'other': 'old'}], 'B did not miss the modify and the add')
    report.check(entries('Control: without a session log', '') == [CORRECT, CORRECT], 'the control lost updates')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
