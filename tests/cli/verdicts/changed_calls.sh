#!/bin/bash
# Calls that change their form after a fault: larger batches are no loss, but missing invalidations are.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || { skip "$topic" 'the build omits the model process' && finish; exit; }
cat >caller.py <<'END'
import os
import socket
import time

has_reconnected = False
while True:
    try:
        with socket.create_connection(('db-1', 6379), timeout=5) as peer:
            change = os.environ['CHANGE'] if has_reconnected else ''
            peer.sendall(b'HELLO 3\r\n' if change == 'deaf' else b'HELLO 3\r\nCLIENT TRACKING ON BCAST NOLOOP\r\n')
            has_reconnected = True
            while peer.recv(65536):
                time.sleep(0.8 if change in ('batches', 'slow') else 0.2)
                peer.sendall(b'RPUSH rows' + b' 12345678' * (8 if change == 'batches' else 2) + b'\r\n')
    except OSError:
        time.sleep(0.2)
END
cat >s.yaml <<'END'
squall: 2
name: s
time: {limit: 40s}
system:
  groups:
    - {name: db, model: process, nodes: 1, options: {command: [redis-server, --protected-mode, 'no'], ready: {port: 6379}}, faultModel: {mayLoseWrites: true}}
    - {name: app, model: process, nodes: 1, options: {protocol: none, after: {db: ready}, command: [/usr/bin/python3, -S, ./caller.py], environment: {CHANGE: none}}}
load: {users: {rate: 5/s, target: db}}
faults: [{name: crash, kind: NodeChaos, action: kill, selector: {group: db}, at: 15s, duration: 1s}]
seeds: 1
END
change=--set=system.groups.app.options.environment.CHANGE
expect_outcome 0 -- run
expect_outcome 0 -- run "$change=batches"
expect_outcome 1 -- run "$change=slow"
expect_outcome 1 -- run "$change=deaf"

finish
