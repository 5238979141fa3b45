# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/redis-sentinel.yaml
name: redis-sentinel-10146
description: >
  Sentinel resolves a server's name only when it registers that server. Here the primary returns with a new address
  after a failover. The Sentinels keep calling the old address, so they never demote it, and it misses all later writes.
time: {limit: 20s}
system:
  groups:
    redis: {options: {environment: {APPENDONLY: "yes"}}}
    app: {options: {environment: {WAIT: 1}}}
load:
  writes: {rate: 5/s}
faults:
  - {name: move, kind: NodeChaos, action: kill, newAddress: true, selector: {node: redis-1}, at: 2s, duration: 5s}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
