squall: 2
extends: etcd.yaml
name: etcd-retry-storm
summary: Retries keep etcd overloaded after the leader's disk stalls for 2 s
description: >
  Does etcd recover when its leader's disk stalls for 2 s? Not if clients retry without a limit on
  their total retries. Reads time out during the stall, and their retries saturate the members' CPUs,
  so every later attempt times out too. The storm lasts until the load is reduced. With gRPC's retry
  budget, the cluster recovers. The CPU cost is an assumption that keeps runs short: it is far higher
  than a real server's, and the load is correspondingly low.
labels: {class: metastable, tier: server}
time: {limit: 7s, window: 500ms}
system:
  options: {cpuPerRequest: 36ms, connections: 500}
load:
  clients: {rate: 30/s, workload: {type: register, valueFormat: number, recordCount: 100, updateProportion: 20%}}
# squall retries only the reads, because a write that timed out may have been applied.
client: {route: round-robin, callers: count, timeout: 500ms, deadline: 3s, retry: {maxAttempts: 6, retryOn: [timeout]}}
accept: [untested-policy]
faults:
  - {name: stall, kind: IOChaos, action: latency, methods: [fsync], delay: 2s, selector: {role: leader}, at: 1s, duration: 2s}
checks: []
thresholds: {success: ["rate > 2%"]}  # in a storm, only the first second succeeds
metastability: {trigger: stall, within: 4s, for: 2s, probe: {kind: shed, to: 10%, for: 15s}}
sweep:
  budget=client.retry.budget.type: [none, grpc]
expect: {verdicts: {metastable: [budget=none], stable: all}}
seeds: 1..3
