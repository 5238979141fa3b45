squall: 2
name: redis-prestop-failover
summary: A failover in the preStop hook of Redis loses acknowledged writes
description: >
  Is it safe to delete the primary's pod, if its preStop hook asks Sentinel for a failover? No. Sentinel promotes a replica without
  telling the old primary, which acknowledges writes until it stops. The fix pauses writes before the failover.
  The report is https://github.com/bitnami/charts/issues/12598.
  Run build.sh first, which builds the image without a registry.
time: {warmup: 0s, limit: 12s}
system:
  kubernetes: {files: [./manifests.yml, ./reported.yml], imagePath: ./images}
  settle: 11s  # Sentinel looks for new replicas every 10 s
  groups:
    redis: {options: {protocol: redis}}
load:
  # Clients of Sentinel connect to the primary's pod. With many keys, later writes do not overwrite a lost one.
  writes:
    target: redis
    service: none
    executor: constant-arrival-rate
    rate: 10/s
    workload: {recordCount: 100000, requestDistribution: uniform, updateProportion: 90%}
client: {timeout: 1s, callers: 1}
faults:
  - {name: replace-primary, kind: NodeChaos, action: delete, selector: {node: redis-0}, at: 2s}
checks:
  - always: {invariant: no-lost-acked-write}
thresholds:
  success: ["rate > 50%"]
sweep:
  system.kubernetes.files: [[./manifests.yml, ./reported.yml], [./manifests.yml, ./fixed.yml]]
expect: {violated: [no-lost-acked-write], cells: [reported]}
seeds: 1..3
