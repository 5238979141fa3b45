squall: 2
name: thousand-leases
summary: "500 of 1,000 machines lose their leases in a partition and recover"
description: >
  What happens when half of a fleet cannot renew its leases? One thousand machines serve only while
  they hold a lease, and 500 are cut off from the managers for 20 s. Exactly these 500 lose their
  leases, and 10% to 30% of all requests fail. Goodput recovers after the partition.
labels: {class: replication, tier: pr}
time: {warmup: 6s, limit: 50s}
system:
  groups:
    - {name: manager, model: server, nodes: 3, options: {servers: 4, serviceTime: 1ms}, host: {cores: 4}}
    - name: machine
      model: fleet
      nodes: 1000
      options: {members: 1, target: manager, grantTime: 10s, renewBefore: 5s, joinTime: 5s}
      client: {target: manager, route: random, timeout: 1s, deadline: 3s, retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 100ms}}
  zones:
    - {name: near, nodes: 503}
    - {name: far, nodes: 500}
load:
  users: {rate: 200/s, target: machine, workload: {readProportion: 100%, updateProportion: 0%}}
client: {route: random, timeout: 1s, deadline: 1s}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: all, selector: {zone: far}, target: {group: manager}, at: 15s, duration: 20s}
checks:
  - eventually: {predicate: "goodput >= 0.99 * baseline", after: last-fault, within: 5s, name: recovers}
thresholds:
  "success": ["rate > 70%", "rate < 90%"]
  "counter{name:lease.lapsed}": ["count >= 500", "count <= 500"]
seeds: 1..10
captions:
  "counter{name:lease.lapsed}": number of lapsed leases per run
  success: success rate
