squall: 2
extends: redis-cluster.yaml
name: redis-cluster-new-addresses
summary: Redis Cluster stays down after all its nodes restart with new addresses
description: >
  Does Redis Cluster recover when all its pods are rescheduled at once? No. Each node knows its peers
  only by the addresses in nodes.conf, so no node reaches another (Redis issues 4645 and 15136). The
  usual fix is a start script that looks up the peers' names and sends CLUSTER MEET for each.
labels: {class: replication, tier: server}
time: {limit: 8s}
client: {callers: count}
system:
  groups:
    redis:
      options:
        environment: {APPENDONLY: "yes", MEET: "no"}
        command:
          - sh
          - -c
          - |
            if [ -e nodes.conf ]; then
              [ $MEET = no ] || (sleep 0.5; for peer in ${{others "{name}" " "}}; do
                redis-cli cluster meet $(getent ahostsv4 $peer | sed 's/ .*//; q') 6379
              done) &
            elif [ ${{index}} = 1 ]; then
              (sleep 0.1; redis-cli --cluster create ${{nodes "{address}:6379" " "}} --cluster-replicas 1 --cluster-yes) &
            fi
            exec redis-server redis.conf --appendonly $APPENDONLY
load:
  writes: {workload: {valueFormat: number}}
faults:
  - {name: reschedule, kind: NodeChaos, action: kill, mode: all, newAddress: true, at: 1s, duration: 500ms}
checks:
  - always: {name: cluster-is-up, command: redis-cli cluster info | grep state:ok}
sweep:
  meet=system.groups.redis.options.environment.MEET: ["no", "yes"]
thresholds:
  success: ["rate > 5%"]
expect: {violated: [cluster-is-up], cells: [meet=no]}
seeds: 1..10
seedsPerBoot: 1
captions:
  meet=no: no CLUSTER MEET
  meet=yes: CLUSTER MEET at the start
  cluster-is-up: a node reported that the cluster was down
