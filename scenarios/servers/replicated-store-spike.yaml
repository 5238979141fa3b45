squall: 2
extends: replicated-store.yaml
name: replicated-store-spike
summary: A small Raft store recovers from a load spike if its clients have a retry budget
description: >
  Does the store recover from a load spike? Yes, with a retry budget. Without one, retries keep it overloaded.
labels: {class: metastability}
time: {warmup: 3s, limit: 36s}  # REPLACE the warm-up if the first election takes longer
system:
  options:
    # REPLACE: the CPU time of a request, which `squall calibrate` measures. The example is made slow, to keep the
    # test cheap. It can serve at most 12 requests per second.
    cpuPerRequest: 80ms
    compare: null  # REPLACE: remove both options for a plugin
load:
  users:
    rate: 6/s  # REPLACE: your usual load. This is half of the example's capacity.
client:  # REPLACE: the policy of your real clients
  deadline: none
  retry: {maxAttempts: 6, writes: true, retryOn: [timeout, not-leader, connection-refused], budget: {type: token-bucket}}
faults:  # REPLACE: your largest spike
  - {name: spike, kind: LoadChaos, factor: 400%, at: 8s, duration: 3s}
checks: []
metastability: {trigger: spike, within: 20s}  # REPLACE: the time that a recovery may take
seeds: 1
