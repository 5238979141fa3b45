# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
name: pysyncobj-find-bugs
time: {warmup: 0s, limit: 24s}
system:
  model: process
  nodes: 3
  options:
    protocol: http
    port: 8080
    requires: {/usr/lib/python3/dist-packages/pysyncobj: python3-pysyncobj}
    command: [/usr/bin/python3, -S, ./pysyncobj_store.py, '${{name}}:4321', '${{others "{name}:4321"}}']
    environment: {PYTHONPATH: /usr/lib/python3/dist-packages, RESTORE_TERM: ""}
    ready: {port: 8080}
    roles: {leader: role 2, candidate: role 1, follower: role 0}
  settle: 2s
  faultModel: {timeout: 1s, options: {environment.COMPACT: [30, 5000]}}
load:
  kv:
    rate: 10/s
    workload: {recordCount: 100}
    requests:
      - {method: PUT, path: "/{key}/{value}", operation: write, weight: 4}
      - {path: "/{key}", operation: read}
client: {route: random, timeout: 1s}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: {skip: [power-loss]}  # the library does not sync its journal
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
