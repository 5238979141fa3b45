squall: 2
name: etcd-shared-probe
summary: One absent etcd member fails the probes of all members
description: >
  Do three etcd members tolerate the absence of one? Not if each probe checks the health of all members. The two that remain
  have a quorum, but they leave the Service, and the kubelet kills them. With local probes, they keep serving.
  The report is https://github.com/bitnami/charts/issues/1286.
  Run build.sh first, which builds the image without a registry.
time: {warmup: 0s, limit: 40s}
system:
  kubernetes: {files: [./manifests.yml, ./reported.yml], imagePath: ./images}
  groups:
    etcd: {options: {protocol: etcd}}
load:
  writes: {target: etcd, service: etcd, executor: constant-arrival-rate, rate: 2/s, workload: {updateProportion: 80%}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
faults:
  - {name: maintenance, kind: NodeChaos, action: drain, selector: {node: etcd-2}, at: 2s, duration: 35s}
checks:
  - always: {invariant: no-lost-acked-write}
thresholds:
  "success{cell:reported}": ["rate < 75%"]
  "success{cell:fixed}": ["rate > 85%"]
sweep:
  system.kubernetes.files: [[./manifests.yml, ./reported.yml], [./manifests.yml, ./fixed.yml]]
seeds: 1..3
