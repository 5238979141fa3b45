squall: 2
name: bitemporal-query
formerName: known-at-noon
summary: A bitemporal store shows what a partitioned region knew
description: >
  Can a store tell later what a region knew at the time? Bob's access is revoked in Ireland during a
  partition, so Virginia still grants it at 30 s. The store records when each node learned each
  fact. A later query finds 1 grant according to what Virginia knew then, and 0 according to what is
  known now.
labels: {class: merging, tier: pr}
time: {warmup: 5s, limit: 60s}
regions:
  virginia: {at: [38.9, -77.4]}
  ireland: {at: [53.3, -6.3]}
system:
  model: facts
  nodes: 3
  region: [virginia, virginia, ireland]
  options:
    facts: |
      reader(plan, staff), member(platform, staff), member(ann, platform), member(bob, platform).
      not member(bob, platform) from 25s.
    questions: |
      may_read(Who, Doc) :- reader(Doc, Who).
      may_read(Who, Doc) :- member(Who, Group), may_read(Group, Doc).
      may_read(bob, plan)?
      may_read(bob, plan) at 30s known 30s?
      may_read(bob, plan) at 30s?
      member(Who, _), may_read(Who, plan) at 30s?
client: {route: nearest, timeout: 1s}
load:
  virginia: {region: virginia, rate: 5/s, workload: &half {recordCount: 100, readProportion: 50%, updateProportion: 50%}}
  ireland: {region: ireland, rate: 5/s, workload: *half}
faults:
  - {name: everybody, kind: AppChaos, action: signal, signal: say, value: 1, selector: {node: n1}, at: 1s}
  - {name: cut, kind: NetworkChaos, action: partition, mode: all, selector: {region: ireland}, at: 20s, duration: 20s}
  - {name: bob-leaves, kind: AppChaos, action: signal, signal: say, value: 2, selector: {node: n3}, at: 25s}
  - {name: noon, kind: AppChaos, action: signal, signal: ask, value: 1, selector: {node: n1}, at: 30s}
  - {name: known-then, kind: AppChaos, action: signal, signal: ask, value: 2, selector: {node: n1}, at: 50s}
  - {name: known-now, kind: AppChaos, action: signal, signal: ask, value: 3, selector: {node: n1}, at: 50s}
  - {name: who-else, kind: AppChaos, action: signal, signal: ask, value: 4, selector: {node: n1}, at: 50s}
checks:
  - always: convergence
thresholds:
  "gauge{name:facts.answers-1}": ["max == 1"]
  "gauge{name:facts.answers-2}": ["max == 1"]
  "gauge{name:facts.answers-3}": ["max == 0"]
  "gauge{name:facts.answers-4}": ["max == 2"]
captions:
  "gauge{name:facts.answers-1}": number of Bob's grants in Virginia at 30 s
  "gauge{name:facts.answers-2}": number by what was known then
  "gauge{name:facts.answers-3}": number by what is known now
  noon: query
  known-then: query
  known-now: query
  who-else: query
  bob-leaves: change of access
seeds: 1..3
