squall: 2
extends: host.yaml
name: failover-etcd
description: Three etcd members and a client that writes continuously. failover.py sets the fault and its time.
system:
  groups:
    - name: etcd
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {etcd: etcd-server}
        command: [./node.sh, '${{name}}']
        ready: {log: ready to serve client requests}
        roles: {leader: became leader at term, follower: became follower at term}
    - name: app
      model: process
      nodes: 1
      options:
        protocol: none
        command: [/usr/bin/python3, -IS, ./writer.py, etcd]
        ready: {log: write ok}
faults:
  - {name: fault, kind: NodeChaos, action: kill, selector: {role: leader}, at: 3s, duration: forever}
