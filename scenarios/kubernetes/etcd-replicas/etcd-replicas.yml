squall: 2
name: etcd-replicas
summary: Downtime per year of an etcd StatefulSet with 1, 3 and 5 replicas
description: >
  How much downtime do 1, 3 and 5 replicas have, if machines fail and the StatefulSet is rolled out every week?
  One replica is down for 16 hours per year, and more replicas for minutes. With 5, only rollouts and failovers remain.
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
  episodes: {pilot: 0, count: 16, window: 24s}
sweep: {system.groups.etcd.nodes: [1, 3, 5]}
thresholds:
  "downtime{service:majority,machines:1}": ["value > 16h", "value < 17h"]
  "downtime{service:majority,machines:3}": ["value > 5m", "value < 1h"]
  "downtime{service:majority,machines:5}": ["value < 1h"]

# The episodes inject the failures and rollouts, so the scenario's own run needs none.
time: {warmup: 0s, limit: 4500ms}
faults: []
checks: []
seeds: 1
