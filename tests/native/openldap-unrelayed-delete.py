#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a partition, one of three OpenLDAP providers keeps an entry that the others have deleted. Nothing crashes.

Versions: 2.5.13 (Debian 12's packages slapd and ldap-utils) and 2.6.14 (Debian unstable's).
Cause:    syncrepl_del_nonpresent gives its deletes a CSN from the cookie, which can belong to any provider.
          syncprov_matchops takes that provider for their origin, and sends it only the new contextCSN.
Bug:      B cannot replicate from its peers, nor A from C. A gets an add, and C a delete. B then catches up from C.
Control:  A gets no add."""
import contextlib
import itertools
import select
import socket
import sys
import threading

import harness
import openldap
from harness import report


class Link:
    """A TCP relay, through which one provider replicates from another."""

    def __init__(self, target_port):
        self.port, self.target_port, self.is_up = harness.free_port(), target_port, True
        self.listener = socket.create_server(('127.0.0.1', self.port))
        self.busy = threading.Lock()
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            with self.listener.accept()[0] as consumer, self.busy, contextlib.suppress(OSError):
                with socket.create_connection(('127.0.0.1', self.target_port)) as provider:
                    self.relay(consumer, provider)

    def relay(self, consumer, provider):
        while self.is_up:
            for source in select.select([consumer, provider], [], [], 0.1)[0]:
                if not (data := source.recv(65536)):
                    return
                (provider if source is consumer else consumer).sendall(data)

    def cut(self):
        self.is_up = False
        with self.busy:  # the connection is closed
            pass


def entries(title, adds):
    directory = harness.new_directory(title)
    a, b, c = providers = [openldap.Provider(directory, name) for name in 'ABC']
    links = {(consumer, source): Link(source.port) for consumer, source in itertools.permutations(providers, 2)}
    for provider in providers:
        provider.configure([link.port for (consumer, _), link in links.items() if consumer is provider])
        provider.start()
    for provider, entry in ((a, 'top'), (a, 'victim'), (b, 'b1'), (c, 'c1')):
        provider.add(entry)
        openldap.wait_until_in_sync(a, b, c)

    for pair in ((b, a), (b, c), (a, c)):
        links[pair].cut()
    print('  cut: B from A, B from C, A from C')
    if adds:
        a.add('a1')
        harness.wait_for('the add on C', lambda: 'a1' in c.entries())
    c.delete('victim')
    links[b, c].is_up = True
    print('  restored: B from C')
    openldap.wait_until_in_sync(a, b, c)
    links[b, a].is_up = links[a, c].is_up = True
    print('  restored: all')
    return [set(found) for found in openldap.final_entries(a, b, c)]


def main():
    if not openldap.can_run():
        return
    harness.isolate()
    correct = {'a1', 'b1', 'c1'}
    found = entries('Bug: an add on A and a delete on C', adds=True)
    report.check(found == [correct | {'victim'}, correct, correct], 'A did not keep the deleted entry')
    report.check(entries('Control: only the delete', adds=False) == [{'b1', 'c1'}] * 3, 'the control diverged')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
