squall: 2
extends: host.yaml
name: failover-redis
description: >
  A Redis primary, two replicas, three Sentinels and a client that writes continuously. failover.py
  sets the fault and its time.
system:
  groups:
    - name: redis
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {redis-server: redis-server}
        command: [./node.sh, '${{name}}']
        ready: {log: Ready to accept}
    - name: sentinel
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {redis-server: redis-server}
        command: [./node.sh, '${{name}}']
        ready: {log: '\+sentinel '}
    - name: app
      model: process
      nodes: 1
      options:
        protocol: none
        command: [/usr/bin/python3, -IS, ./writer.py, redis]
        ready: {log: write ok}
faults:
  - {name: fault, kind: NodeChaos, action: kill, selector: {node: redis-1}, at: 3s, duration: forever}
