# Does NATS JetStream keep my writes?
squall: 2
name: nats
summary: A replicated JetStream stream survives the crash of its leader
description: >
  Does a replicated JetStream stream keep acknowledged writes when its leader crashes? Yes, because a
  majority has each of them. One server also restarts gracefully. This file is the recipe that the
  other NATS scenarios extend.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 20s}

system:
  groups:
    - name: nats
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {nats-server: nats-server}
        files:
          nats.conf: |
            server_name: ${{name}}
            debug: true  # logs the changes of role
            jetstream { store_dir: data }
            cluster { name: squall, port: 6222, routes: [${{others "nats://{name}:6222"}}] }
        command:
          - sh
          - -ec
          - |
            # NATS refuses a cluster of one server.
            [ ${{size}} = 1 ] || exec nats-server --config nats.conf
            echo single server
            grep -v ^cluster nats.conf >/tmp/nats.conf
            exec nats-server --config /tmp/nats.conf
        ready: {log: Server is ready}
        probes:
          snapshot.installed: Catchup for stream .* complete
          log.truncated: Truncating and repairing WAL
          # The last alternative is an entry of another term at the same index.
          nats.log-conflict: ' - S-.*(pindex less than(/equal to)? ours|Truncating and repairing WAL|did not match [0-9]+ ([0-9]+) with [0-9]+ \3$)'
          nats.raft-reset: Resetting stream cluster state
          nats.snapshot-sent: ' - S-.*Snapshot sent'
        roles:  # in the stream's Raft group, whose name starts with S-
          leader: [' - S-.*Switching to leader', ^single server]
          candidate: ' - S-.*Switching to candidate'
          follower: [' - S-.*Switching to follower', Listening for route connections]
        # Lists the stored messages. It needs `valueFormat: text`, and 2 to 5 servers, so that each holds the stream.
        compare: echo KV; grep -aohE 'key\.[0-9]+(-xq|deleted)' $(ls -v data/jetstream/*/streams/KV/msgs/*.blk) || true
        stopSignal: SIGINT  # after SIGTERM, nats-server exits with status 1
        commands:
          step-down: |
            bash -c 'exec 3<>/dev/tcp/127.0.0.1/4222
              printf "CONNECT {}\r\nSUB reply 1\r\nPUB \$JS.API.STREAM.LEADER.STEPDOWN.KV reply 0\r\n\r\n" >&3
              timeout 2 grep -qm1 success <&3'
      faultModel:  # for `faultMix: true`
        failover: true
        timeout: 3s  # elections start after 4 to 9 s
        actions: [{signal: step-down, every: 3}]

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {cc: gcc, /usr/include/nats/nats.h: libnats-dev}
        # The client is compiled once, and again when its source changes.
        setup: [cc, -o, client, ./nats_client.c, -lnats]
        command: [sh, -c, exec ./client]
        ready: {command: ./client create}  # succeeds once the cluster can create the stream
        copies: 6
        environment:
          SERVERS: ${{nodes nats "nats://{name}:4222"}}
          REPLICAS: ${{size nats}}  # NATS keeps at most 5 copies

# Without jitter, two servers can keep closing each other's routes as duplicates.
network: {default: {latency: 500us, jitter: 200us}}

load:
  writes: {rate: 5/s, target: app, workload: {recordCount: 20, updateProportion: 80%, valueFormat: text}}

faults:
  # Try `action: power-loss`, or `kind: NetworkChaos, action: partition`.
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 5s, duration: 1s}
  - {name: stop, kind: NodeChaos, action: kill, gracePeriod: 2s, selector: {group: nats}, at: 16s, duration: 3s}

checks:
  - always: {invariant: no-lost-acked-write}

thresholds:
  success: ["rate > 50%"]

seeds: 1..5
