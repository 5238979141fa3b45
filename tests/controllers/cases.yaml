# Each case is one workload named `app`. record.py runs it on Kubernetes' controllers, and differential.py on squall.
# A pod is ready 12 s after its start, and needs 6 s to stop. A Job's pod runs for 6 s.
#   controller  the option of that name       budget  a disruption budget of all pods
#   steps       faults, in seconds after all pods are ready. `pods` are ordinals, or the order of creation.
#   broken      the pods of later revisions never become ready, or those of a Job fail
#   seconds     how long the case is observed after that     slack   the largest difference in seconds (default: 3)
ordered-delete-all:
  {replicas: 3, controller: {kind: StatefulSet}, steps: [{at: 1, action: delete, pods: [0, 1, 2]}], seconds: 55}
parallel-delete-all:
  replicas: 3
  controller: {kind: StatefulSet, podManagementPolicy: Parallel}
  steps: [{at: 1, action: delete, pods: [0, 1, 2]}]
  seconds: 30
ordered-rollout: {replicas: 3, controller: {kind: StatefulSet}, steps: [{at: 1, action: rollout}], seconds: 65}
parallel-rollout:
  {replicas: 3, controller: {kind: StatefulSet, podManagementPolicy: Parallel}, steps: [{at: 1, action: rollout}], seconds: 65}
partition:
  replicas: 3
  controller: {kind: StatefulSet, partition: 1}
  steps: [{at: 1, action: rollout}, {at: 50, action: delete, pods: [0]}]
  seconds: 80
on-delete:
  replicas: 2
  controller: {kind: StatefulSet, strategy: OnDelete}
  steps: [{at: 1, action: rollout}, {at: 10, action: delete, pods: [0]}]
  seconds: 40
# Kubernetes 1.34 looks at such a StatefulSet only every minReadySeconds, so a value just above the 12 s adds the least.
ordered-min-ready:
  {replicas: 2, controller: {kind: StatefulSet, minReadySeconds: 13}, steps: [{at: 20, action: rollout}], seconds: 80}
ordered-stuck:
  replicas: 3
  controller: {kind: StatefulSet}
  broken: true
  steps: [{at: 1, action: rollout}, {at: 20, action: delete, pods: [0]}]
  seconds: 60
ordered-stuck-without-partition:
  replicas: 3
  controller: {kind: StatefulSet, strategy: RollingUpdate}
  broken: true
  steps: [{at: 1, action: rollout}, {at: 20, action: delete, pods: [0]}]
  seconds: 60
surge: {replicas: 3, controller: {kind: Deployment}, steps: [{at: 1, action: rollout}], seconds: 55}
surge-and-unavailable: {replicas: 5, controller: {kind: Deployment}, steps: [{at: 1, action: rollout}], seconds: 45}
no-surge:
  {replicas: 2, controller: {kind: Deployment, maxSurge: 0, maxUnavailable: 10%}, steps: [{at: 1, action: rollout}], seconds: 40}
recreate: {replicas: 2, controller: {kind: Deployment, strategy: Recreate}, steps: [{at: 1, action: rollout}], seconds: 30}
deployment-min-ready:
  {replicas: 2, controller: {kind: Deployment, minReadySeconds: 8}, steps: [{at: 12, action: rollout}], seconds: 70}
deployment-delete: {replicas: 2, controller: {kind: Deployment}, steps: [{at: 1, action: delete, pods: [0]}], seconds: 25}
deployment-stuck: {replicas: 4, controller: {kind: Deployment}, broken: true, steps: [{at: 1, action: rollout}], seconds: 40}
rollover:
  {replicas: 3, controller: {kind: Deployment}, steps: [{at: 1, action: rollout}, {at: 21, action: rollout}], seconds: 75}
drain-without-budget:
  replicas: 2
  controller: {kind: StatefulSet, podManagementPolicy: Parallel}
  steps: [{at: 1, action: drain, pods: [0, 1]}]
  seconds: 35
drain-min-available:
  replicas: 3
  controller: {kind: StatefulSet}
  budget: {minAvailable: 2}
  steps: [{at: 1, action: drain, pods: [0, 1, 2]}]
  seconds: 75
  slack: 5
drain-percentage:
  replicas: 3
  controller: {kind: StatefulSet, podManagementPolicy: Parallel}
  budget: {maxUnavailable: 34%}
  steps: [{at: 1, action: drain, pods: [0, 1, 2]}]
  seconds: 55
  slack: 5
drain-deployment:
  replicas: 2
  controller: {kind: Deployment}
  budget: {minAvailable: 50%}
  steps: [{at: 1, action: drain, pods: [0, 1]}]
  seconds: 45
  slack: 4
drain-refused:
  {replicas: 1, controller: {kind: Deployment}, budget: {minAvailable: 1}, steps: [{at: 1, action: drain, pods: [0]}], seconds: 40}
drain-unready-refused:
  replicas: 2
  controller: {kind: StatefulSet}
  budget: {minAvailable: 2}
  broken: true
  steps: [{at: 1, action: rollout}, {at: 25, action: drain, pods: [1]}]
  seconds: 45
drain-unready-allowed:
  replicas: 2
  controller: {kind: StatefulSet}
  budget: {minAvailable: 2, unhealthyPodEvictionPolicy: AlwaysAllow}
  broken: true
  steps: [{at: 1, action: rollout}, {at: 25, action: drain, pods: [1]}]
  seconds: 45
# Kubernetes looks at the heartbeats of machines every 5 s, so it needs up to 10 s more than the grace period.
loss-stateful-set:
  replicas: 3
  controller: {kind: StatefulSet}
  budget: {maxUnavailable: 1}
  steps: [{at: 1, action: node-loss, pods: [0], duration: 390}, {at: 80, action: drain, pods: [1]}]
  seconds: 440
  slack: 11
loss-deployment:
  {replicas: 2, controller: {kind: Deployment}, steps: [{at: 1, action: node-loss, pods: [0], duration: 400}], seconds: 420, slack: 11}
loss-blocks-ordered-set:
  replicas: 3
  controller: {kind: StatefulSet}
  steps: [{at: 1, action: node-loss, pods: [0], duration: 120}, {at: 80, action: delete, pods: [2]}]
  seconds: 165
  slack: 11
loss-toleration:
  replicas: 1
  controller: {kind: Deployment, tolerationSeconds: 30}
  steps: [{at: 1, action: node-loss, pods: [0], duration: 130}]
  seconds: 150
  slack: 11
bare-pod: {replicas: 1, controller: {kind: Pod}, steps: [{at: 1, action: delete, pods: [0]}], seconds: 25}
job-backoff: {replicas: 1, controller: {kind: Job, backoffLimit: 2}, broken: true, steps: [], seconds: 110}
job-parallelism: {replicas: 3, controller: {kind: Job, parallelism: 2}, steps: [], seconds: 25}
