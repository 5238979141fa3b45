squall: 2
extends: failure-rates.yml
name: zookeeper-availability
summary: Downtime per year of ZooKeeper with 1, 3 and 5 servers
description: >
  How much downtime remains with 5 ZooKeeper servers? Almost all of it is failover, because the
  followers wait for syncLimit ticks (10 s) before they replace a leader that has lost power. The
  timeouts are those of ZooKeeper's sample configuration.
labels: {class: availability, tier: server}

# zookeeper.yaml explains the JVM options, the setup command and the readiness condition.
system:
  groups:
    - name: zk
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {java: default-jre-headless, /usr/share/java/zookeeper.jar: libzookeeper-java}
        files:
          data/myid: ${{index}}
          zoo.cfg: |
            dataDir=data
            clientPort=2181
            tickTime=2000
            initLimit=10
            syncLimit=5
            preAllocSize=256
            standaloneEnabled=false
            ${{nodes "server.{index}={name}:2888:3888" "\n"}}
          jvm.options: |
            -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
            -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
            -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
            -Dzookeeper.admin.enableServer=false -Dzookeeper.jmx.log4j.disable=true
            -Dorg.slf4j.simpleLogger.showThreadName=false -Dorg.slf4j.simpleLogger.showShortLogName=true
            org.apache.zookeeper.server.quorum.QuorumPeerMain
        setup:
          - sh
          - -c
          - |
            mkdir /tmp/data && echo 1 >/tmp/data/myid
            { grep -v '^server\.' zoo.cfg; echo dataDir=/tmp/data; echo server.1=localhost:2888:3888; } >/tmp/zoo.cfg
            timeout 3 java -XX:ArchiveClassesAtExit=classes.jsa @jvm.options /tmp/zoo.cfg
            test -s classes.jsa
        command: [java, -XX:SharedArchiveFile=classes.jsa, "@jvm.options", zoo.cfg]
        ready: {log: 'state changed: .* - broadcast', command: sync data/version-2/snapshot.0}
        roles:
          leader: 'state changed: leading - broadcast'
          follower: 'state changed: following - broadcast'
          candidate: 'state changed: looking'

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {/usr/lib/python3/dist-packages/kazoo: python3-kazoo}
        command: [/usr/bin/python3, ./zookeeper_writer.py]
        copies: 1
        environment:
          HOSTS: ${{nodes zk "{name}:2181"}}

load:
  writes: {executor: constant-arrival-rate, rate: 4/s, target: app, workload: {updateProportion: 100%}}
availability:
  episodes: {settle: 20s, phase: 2s, window: 20s}
sweep:
  system.groups.zk.nodes: [1, 3, 5]
  episodes=availability.episodes.count: [4, 14, 26]
zip: {size: [system.groups.zk.nodes, availability.episodes.count]}

# The leader fails 4 times per year, and a failover takes about 10 s.
thresholds:
  "downtime{service:majority,machines:3}": ["value > 5m", "value < 7m"]
  "downtime{service:majority,machines:5}": ["value > 30s", "value < 70s"]

# tests/scenarios/servers.sh replays only leader-lost:3-2 with system.groups.zk.nodes=3, and expects an outage of 8 to 13 s.
