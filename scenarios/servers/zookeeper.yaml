# Does ZooKeeper keep my writes?
squall: 2
name: zookeeper
summary: ZooKeeper with kazoo survives the crash of its leader
description: >
  Does ZooKeeper keep acknowledged writes when its leader crashes? Yes, because a majority has
  logged each of them. This file is the recipe that the other ZooKeeper scenarios extend.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 4s}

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
            tickTime=200
            initLimit=10
            syncLimit=5
            preAllocSize=256
            standaloneEnabled=false
            reconfigEnabled=true
            skipACL=yes
            ${{nodes "server.{index}={name}:2888:3888" "\n"}}
          # These options reduce the CPU time of each start.
          jvm.options: |
            -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
            -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
            -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
            -Dzookeeper.admin.enableServer=false -Dzookeeper.jmx.log4j.disable=true
            -Dorg.slf4j.simpleLogger.showThreadName=false -Dorg.slf4j.simpleLogger.showShortLogName=true
            org.apache.zookeeper.server.quorum.QuorumPeerMain
        # A temporary one-node ensemble records a class-data archive, from which all nodes start.
        setup:
          - sh
          - -c
          - |
            mkdir /tmp/data && echo 1 >/tmp/data/myid
            { grep -v '^server\.' zoo.cfg; echo dataDir=/tmp/data; echo server.1=localhost:2888:3888; } >/tmp/zoo.cfg
            timeout 3 java -XX:ArchiveClassesAtExit=classes.jsa @jvm.options /tmp/zoo.cfg
            test -s classes.jsa
        command: [java, -XX:SharedArchiveFile=classes.jsa, "@jvm.options", zoo.cfg]
        # ZooKeeper does not sync its first snapshot, and cannot start if a power loss discards it.
        ready: {log: 'state changed: .* - broadcast', command: sync data/version-2/snapshot.0}
        probes:
          snapshot.started: Getting a snapshot from leader
          snapshot.installed: Getting a snapshot from leader  # no line marks its end
          log.truncated: Truncating log to get in sync
          zookeeper.log-thread-died: 'unrecoverable error, from thread : SyncThread'
        roles:
          leader: 'state changed: leading - broadcast'
          follower: 'state changed: following - broadcast'
          candidate: 'state changed: looking'
        commands:
          reconfigure: /usr/bin/python3 ./zookeeper_reconfigure.py
      faultModel:  # what `faultMix: true` may do
        tolerates: [kill, power-loss, pause, partition, delay, loss, duplicate, slow-disk, slow-cpu, load, races, new-address, empty-disk]
        failover: true
        timeout: 1s  # syncLimit ticks
        options:  # snapshots every few writes, and followers that catch up from snapshots
          environment.JAVA_TOOL_OPTIONS:
            - -Dzookeeper.snapCount=100000
            - -Dzookeeper.snapCount=20
            - -Dzookeeper.snapCount=20 -Dzookeeper.forceSnapshotSync=true
            - -Dzookeeper.txnLogSizeLimitInKb=1 -Dzookeeper.learner.asyncSending=true
        actions: [{signal: reconfigure}]

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        readsReplicasOf: zk  # at the end, the client reads each member
        requires: {/usr/lib/python3/dist-packages/kazoo: python3-kazoo}
        command: [/usr/bin/python3, ./zookeeper_client.py]
        copies: 2
        environment:
          HOSTS: ${{nodes zk "{name}:2181"}}

load:
  # The client also supports the workload compare-and-set.
  writes: {rate: 20/s, target: app, workload: {recordCount: 20, updateProportion: 80%, valueFormat: text}}

faults:
  # Try `action: power-loss`, or `kind: NetworkChaos, action: partition`.
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 1500ms, duration: 1s}

checks:
  - always: {invariant: no-lost-acked-write}

thresholds:
  success: ["rate > 50%"]

seeds: 1..3
seedsPerBoot: 20  # saves CPU time; set 1 for independent runs
