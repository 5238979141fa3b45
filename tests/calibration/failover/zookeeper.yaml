squall: 2
extends: host.yaml
name: failover-zookeeper
description: Three ZooKeeper servers and a client that writes continuously. failover.py sets the fault and its time.
system:
  groups:
    - name: zookeeper
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {java: default-jre-headless, /usr/share/java/zookeeper.jar: libzookeeper-java}
        setup: [./node.sh, class-archive]
        command: [./node.sh, '${{name}}']
        ready: {log: 'state changed: .* - broadcast'}
        roles: {leader: 'state changed: leading - broadcast', follower: 'state changed: following - broadcast'}
    - name: app
      model: process
      nodes: 1
      options:
        protocol: none
        command: [/usr/bin/python3, -IS, ./writer.py, zookeeper]
        ready: {log: write ok}
faults:
  - {name: fault, kind: NodeChaos, action: kill, selector: {role: leader}, at: 3s, duration: forever}
