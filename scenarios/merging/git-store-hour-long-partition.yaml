squall: 2
name: git-store-hour-long-partition
formerName: hour-away
summary: A merging store loses no writes in a one-hour region partition
description: >
  Does a git-based store keep working while a region is cut off for 1 h? Yes. Over 99.5% of requests
  succeed, and the replicas converge on the correct values within 2 min of healing. Registers that
  both sides wrote conflict, and keep both values. Counters merge without conflicts.
labels: {class: merging, tier: pr, recommended: "yes"}
time: {warmup: 1m, limit: 70m}
regions:
  virginia: {at: [38.9, -77.4]}
  ireland: {at: [53.3, -6.3]}
system:
  model: branch
  nodes: 4
  region: [virginia, virginia, ireland, ireland]
  options: {interval: 5s, fsync: committed, syncNames: true}
client: {route: nearest, timeout: 1s, deadline: 3s}
load:
  virginia: {region: virginia, rate: 10/m, duration: 69m, workload: {recordCount: 100}}
  ireland: {region: ireland, rate: 10/m, duration: 69m, workload: {recordCount: 100}}
faults:
  - {name: away, kind: NetworkChaos, action: partition, mode: all, selector: {region: ireland}, at: 5m, duration: 1h}
  - {name: power, kind: NodeChaos, action: power-loss, mode: all, selector: {region: ireland}, at: 60m, duration: 10s}
checks:
  - always: convergence
  - always: sound-by-type
sweep:
  type=system.options.type: [register, counter]
  virginia=load.virginia.workload.type: [register, counter]
  ireland=load.ireland.workload.type: [register, counter]
zip: {values: [system.options.type, load.virginia.workload.type, load.ireland.workload.type]}
thresholds:
  "success": ["rate > 99.5%"]
  "counter{name:branch.conflicts,from:65m,cell:type=register}": ["count > 30"]
  "counter{name:branch.conflicts,cell:type=register}": ["count > 30"]
  "counter{name:branch.conflicts,cell:type=counter}": ["count < 0.1"]
  "gauge{name:client.stale,until:65m,cell:type=register}": ["avg > 0.3"]
  "gauge{name:client.behind-us,cell:type=register}": ["max < 3600000000"]
  "gauge{name:nodes.agreed-after-us,from:65m}": ["max < 120000000"]
captions:
  type=register virginia=register ireland=register: registers
  type=counter virginia=counter ireland=counter: counters
  success: success rate
  "counter{name:branch.conflicts}": number of conflicts
  "gauge{name:nodes.agreed-after-us,from:65m}": time to converge after healing
seeds: 1..1
