squall: 2
name: postgres-permissions
summary: PostgreSQL rejects its data directory in the second pod
description: >
  Does PostgreSQL start again when its pod is replaced? Not with fsGroup, which gives the group write access to the volume's files
  in each new pod. PostgreSQL exits with "data directory has invalid permissions", again and again. The fix is a chmod in the
  init container. The report is https://github.com/helm/charts/issues/14538.
  Run build.sh first, which builds the image without a registry.
time: {warmup: 0s, limit: 12s}
system:
  kubernetes: {files: [./manifests.yml, ./reported.yml], imagePath: ./images}
  groups:
    db: {options: {protocol: postgres}}
load:
  rows: {target: db, executor: constant-arrival-rate, rate: 4/s, workload: {recordCount: 100, updateProportion: 80%}}
client: {timeout: 1s}
faults:
  - {name: replace, kind: NodeChaos, action: delete, selector: {group: db}, at: 3s}
checks:
  - always: {invariant: no-lost-acked-write}
sweep:
  system.kubernetes.files: [[./manifests.yml, ./reported.yml], [./manifests.yml, ./fixed.yml]]
expect: {violated: [process.runs], cells: [reported]}
seeds: 1..3
