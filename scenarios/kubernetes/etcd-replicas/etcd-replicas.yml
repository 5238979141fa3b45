squall: 2
name: etcd-replicas
summary: Downtime per year of an etcd StatefulSet with 1, 3 and 5 replicas
description: >
  How much downtime do 1, 3 and 5 replicas have, if machines fail and the StatefulSet is rolled out every week?
  Run build.sh first, which builds the image without a registry.
system:
  kubernetes: {files: ./manifests.yml, imagePath: ./images}
  groups:
    etcd:
      options:
        protocol: etcd
        environment:
          ETCD_INITIAL_CLUSTER: ${{nodes "{name}=http://{name}.peers:2380"}}  # it must follow the sweep
load:
  writes: {target: etcd, service: etcd, executor: constant-arrival-rate, rate: 1/s, workload: {updateProportion: 100%}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}, callers: 1}
availability:
  mttf: 90d  # each machine is lost about 4 times per year
  mttr: 4h
  rollouts: {every: 7d}
  episodes: {pilot: 0, count: 16, settle: 3s, window: 24s}
sweep: {system.groups.etcd.nodes: [1, 3, 5]}

# The episodes inject the failures and rollouts, so the scenario's own run needs none.
time: {warmup: 0s, limit: 4s}
faults: []
checks: []
seeds: 1
