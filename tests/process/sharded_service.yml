# SPDX-License-Identifier: GPL-3.0-or-later
# Copy this file beside the compiled sharded_service.c.
squall: 2
name: sharded
time: {warmup: 2s, limit: 5s}
system:
  model: process
  nodes: 2
  options:
    protocol: http
    port: 80
    command: [sh, -c, 'echo "copy $(((${{index}} - 1) % COPIES))"; exec "$0" ${{index}} ${{nodes "{address}" " "}}', ./sharded_service]
    environment: {COPIES: 2, DETECT: 9}
    ready: {port: 80}
    roles: {leader: copy 0, follower: 'copy [1-9]'}
    commands: {promote: touch promoted}
load:
  users: {rate: 2/s, requests: [{path: "/{key}"}], workload: {recordCount: 600, requestDistribution: uniform}}
client: {route: first, callers: 1, timeout: 50ms, deadline: 450ms, retry: {maxAttempts: 8, backoff: none}}
availability: {mttf: 90d, mttr: 4h}
