# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
name: pysyncobj-healthy
summary: Three voters elect a new leader, and restarted nodes catch up
labels: {form: healthy}
time: {warmup: 0s, limit: 30s}
system:
  groups:
    - name: db
      model: process
      nodes: 3
      options:
        protocol: http
        replicas: {hold: all}  # a read waits for the leader, but comes from the own copy
        port: 8080
        requires: {/usr/lib/python3/dist-packages/pysyncobj: python3-pysyncobj}
        command: [sh, -c, 'exec /usr/bin/python3 "$0" ${{name}} ${{others db "{name}" " "}} $RETIRED', ./server.py]
        ready: {port: 8080, log: caught up}
        roles: {leader: became leader, candidate: became candidate, follower: became follower}
      faultModel:
        tolerates: [kill]
        timeout: 2s
        aimsAtStorage: false
        failover: true
load:
  writes:
    rate: 8/s
    target: db
    workload: {recordCount: 60, requestDistribution: uniform}
    requests:
      - {operation: write, method: PUT, path: "/{key}", body: "{value}", weight: 4}
      - {operation: read, path: "/{key}"}
client: {timeout: 1s}
faultMix: true
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 3..3
