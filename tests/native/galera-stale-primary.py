#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Galera cluster loses commits that two of its three nodes had flushed to disk.

Version: MariaDB 10.11.19 with Galera 26.4.23 (Debian 12's packages mariadb-server and galera-4).
Cause:   pc::Proto::is_prim (pc_proto.cpp) ignores the primary component that restarted nodes have saved. A node that
         stayed up can therefore restore an older one, whose data then replaces theirs.
Bug:     Node 3 is paused. Nodes 1 and 2 commit rows, and are killed. Node 3 resumes before they restart.
Control: Node 3 resumes after they have restarted.

The outcome depends on the order in which nodes 1 and 2 then abort. If they leave together, the cluster has no primary
component and waits for an operator. The script therefore makes several attempts, and prints each."""
import re
import shutil
import signal
import sys
from pathlib import Path

import harness
from harness import report

ATTEMPTS = 8
CONFIGURATION = '''[mariadbd]
basedir={base}
datadir={directory}/data
socket={directory}/socket
bind_address=127.0.0.1
port={client_port}
innodb_flush_log_at_trx_commit=1
innodb_buffer_pool_size=16M
innodb_log_file_size=4M
binlog_format=ROW
wsrep_provider={base}/lib/galera/libgalera_smm.so
wsrep_cluster_address=gcomm://{members}
wsrep_node_name=node{number}
wsrep_node_address=127.0.0.1:{port}
wsrep_sst_receive_address=127.0.0.1:{sst_port}
wsrep_provider_options="gcache.size=4M;gmcast.listen_addr=tcp://127.0.0.1:{port};ist.recv_addr=127.0.0.1:{ist_port}"
'''


class Node:
    def __init__(self, parent, number, ports):
        self.number, self.directory, self.process = number, parent / str(number), None
        self.base = Path(shutil.which('mariadbd')).resolve().parents[1]
        self.defaults = f'--defaults-file={self.directory}/my.cnf'
        self.directory.mkdir()
        (self.directory / 'my.cnf').write_text(CONFIGURATION.format(
            base=self.base, directory=self.directory, number=number, port=ports[number - 1],
            members=','.join(f'127.0.0.1:{port}' for port in ports),
            client_port=harness.free_port(), sst_port=harness.free_port(), ist_port=harness.free_port()))
        (self.directory / 'data').mkdir()

    def start(self, *options):
        self.process = harness.Process('mariadbd', self.defaults, '--wsrep-on', *options)

    def restart(self):
        """Does what Debian's service does, with galera_recovery."""
        log = harness.run('mariadbd', self.defaults, '--wsrep-on', '--wsrep-recover')
        self.start('--wsrep-start-position=' + re.search(r'Recovered position: (\S+)', log)[1])

    def sql(self, statement, check=True):
        return harness.run('mariadb', '--no-defaults', '-S', self.directory / 'socket', '-u', 'root', '-Nse',
                           statement, check=check).split()

    def has(self, variable, value):
        return self.sql(f"SHOW STATUS LIKE 'wsrep_{variable}'", check=False)[1:] == [value]

    def wait_for(self, variable, value):
        harness.wait_for(f'{variable} {value} on node {self.number}', lambda: self.has(variable, value))

    def failure(self):
        """Returns why the node has given up, if it has."""
        return re.search('Reversing history[^,]*|Receiving IST failed|Aborting', self.process.log())


def rejoin(nodes):
    """Restarts each node after a failure, as a service manager would. Returns whether all of them join."""
    def are_synced():
        return all(node.has('local_state_comment', 'Synced') for node in nodes)

    for _ in range(10):
        try:
            harness.wait_for('the restarted nodes', lambda: any(node.failure() for node in nodes) or are_synced())
        except TimeoutError:
            return False
        if any('failed to reach primary view' in node.process.log() for node in nodes):
            return False
        failed = [(node, failure[0]) for node in nodes if (failure := node.failure())]
        if not failed:
            return True
        for node, reason in failed:
            print(f'  node {node.number} is restarted after: {reason}')
            node.process.stop(signal.SIGKILL)
            if 'IST' in reason:
                # The cache of write sets still has the lost history, which can spoil each later transfer.
                (node.directory / 'data/galera.cache').unlink()
            node.restart()
    return False


def new_cluster(directory):
    ports = [harness.free_port() for _ in range(3)]
    first, *others = nodes = [Node(directory, number, ports) for number in (1, 2, 3)]
    harness.run('mariadb-install-db', first.defaults, f'--basedir={first.base}', '--skip-test-db',
                '--auth-root-authentication-method=normal')
    first.start('--wsrep-new-cluster')
    first.wait_for('local_state_comment', 'Synced')
    first.sql('CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY); INSERT INTO app.t VALUES (1)')
    for node in others:
        node.start()
        node.wait_for('local_state_comment', 'Synced')
    return nodes


def rows(title, resumes_first):
    one, two, three = nodes = new_cluster(harness.new_directory(title))
    print('  acknowledged by three nodes: row 1')
    three.process.send(signal.SIGSTOP)
    for node in (one, two):
        node.wait_for('cluster_size', '2')
        node.wait_for('local_state_comment', 'Synced')
    one.sql('INSERT INTO app.t VALUES (2)')
    two.sql('INSERT INTO app.t VALUES (3)')
    for node in (one, two):
        print(f'  node 3 is paused, and node {node.number} has the rows', *read(node))
    for number in (signal.SIGSTOP, signal.SIGKILL):  # neither node may see the other fail
        one.process.send(number)
        two.process.send(number)
    harness.wait_for('the kills', lambda: one.process.has_ended() and two.process.has_ended())

    if resumes_first:
        three.process.send(signal.SIGCONT)
        three.wait_for('cluster_status', 'non-Primary')
        three.wait_for('cluster_size', '1')
    one.restart()
    if resumes_first:
        three.wait_for('cluster_size', '2')
    two.restart()
    if not rejoin([one, two]):
        print('  nodes 1 and 2 do not join')
        for node in nodes:
            node.process.stop(signal.SIGKILL)
        return None
    three.process.send(signal.SIGCONT)
    one.wait_for('cluster_size', '3')
    for node in nodes:
        node.wait_for('local_state_comment', 'Synced')

    found = [read(node) for node in nodes]
    for node, own in zip(nodes, found):
        print(f'  in the end, node {node.number} is synced and has the rows', *own)
        node.process.stop(signal.SIGKILL)
    return found


def read(node):
    return [int(word) for word in node.sql('SET wsrep_sync_wait = 1; SELECT id FROM app.t ORDER BY id')]


def main():
    tools = ['mariadb', 'mariadb-install-db', 'wsrep_sst_rsync', 'rsync', 'ss']
    if not harness.can_run(['mariadbd', '--no-defaults', '--version'], ['10.11.19'], tools):
        return
    harness.isolate(1800)
    attempts = (rows(f'Bug, attempt {i + 1}: node 3 resumes first', True) for i in range(ATTEMPTS))
    report.check([[1]] * 3 in attempts, 'rows 2 and 3 were not lost')
    report.check(rows('Control: node 3 resumes last', False) == [[1, 2, 3]] * 3, 'the control lost rows')


if __name__ == '__main__':
    main()
    sys.exit(report.finish())
