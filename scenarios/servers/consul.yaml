# Does my Consul cluster stay consistent through crashes and partitions?
squall: 2
name: consul
summary: Consul stays linearizable through a leader crash, a partition and a power loss
description: >
  Does Consul's key-value store stay linearizable when its leader is killed, the next leader is
  partitioned, and then all servers lose power? Yes, if reads use the mode `consistent`. This file is
  the recipe that the other Consul scenarios extend.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 22s}

system:
  groups:
    - name: consul
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {consul: consul}
        files:
          consul.hcl: |
            server = true
            bootstrap_expect = ${{size}}
            data_dir = "data"
            bind_addr = "${{address}}"
            client_addr = "0.0.0.0"
            retry_interval = "1s"
            disable_update_check = true
            performance { raft_multiplier = 1 }  # as HashiCorp recommends for production
        command: [sh, -c, 'exec consul agent -config-file=consul.hcl -hcl="$CONSUL_HCL" ${{nodes "-retry-join={name}" " "}}']
        # Consul does not sync its node ID: see consul-empty-node-id.
        ready: {log: New leader elected, port: 8500, command: sync data/node-id}
        probes:
          snapshot.installed: Installed remote snapshot
          log.truncated: clearing log suffix
          consul.server-removed: 'updating configuration: command=RemoveServer'
        forbiddenLog: {consul.snapshot-restores: failed to restore snapshot}
        roles:
          leader: entering leader state
          candidate: entering candidate state
          follower: entering follower state
        # A server stays in the cluster when it gets SIGTERM, and reports that with status 1.
        expectedExit: {status: [1], log: Graceful shutdown disabled}
        commands:
          snapshot: consul snapshot save /tmp/backup.snap
      faultModel:  # what `faultMix: true` may do
        failover: true
        timeout: 1s
        options:  # frequent snapshots, and followers that catch up from snapshots
          environment.CONSUL_HCL:
            - raft_snapshot_threshold=16384
            - raft_snapshot_threshold=10 raft_snapshot_interval="1s"
            - raft_snapshot_threshold=10 raft_snapshot_interval="1s" raft_trailing_logs=5
        actions: [{signal: snapshot}]

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        readsReplicasOf: consul  # at the end, the client reads each member
        command: [/usr/bin/python3, ./consul_client.py]
        copies: 4
        environment:
          SERVERS: ${{nodes consul "{name}:8500"}}
          READS: consistent  # or stale, or default

network: {default: {latency: 500us, jitter: 200us}}

load:
  clients: {rate: 10/s, target: app, workload: {type: compare-and-set, recordCount: 3, valueFormat: text}}

faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 1s, duration: 2s}
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 8s, duration: 3s}
  - {name: blackout, kind: NodeChaos, action: power-loss, mode: all, at: 16s, duration: 500ms}

checks:
  - always: {consistency: linearizable}

thresholds:
  success: ["rate > 40%"]

seeds: 1..5
