squall: 2
extends: replicated-store.yaml
name: replicated-store-spike
summary: A small Raft store recovers from a load spike if its clients have a retry budget
description: >
  Does the store recover from a load spike? Yes, with a retry budget. Without one, retries keep it overloaded.
labels: {class: metastability}
time: {warmup: 3s, limit: 36s}
system:
  options:
    cpuPerRequest: 40ms  # A slow server keeps the test cheap. This one can serve at most 25 requests per second.
    compare: null
load:
  users:
    rate: 12/s
    # REPLACE. This write has no `operation`, so that the client may repeat it after a timeout.
    requests: [{method: PUT, path: "/kv/{key}", body: "{value}", success: [2xx], notLeader: [307, 503]}]
client:  # REPLACE: the policy of your real clients
  deadline: none
  retry: {maxAttempts: 6, retryOn: [timeout, not-leader, connection-refused], budget: {type: token-bucket}}
faults:
  - {name: spike, kind: LoadChaos, factor: 400%, at: 8s, duration: 3s}
checks: []
metastability: {trigger: spike, within: 20s}
seeds: 1
