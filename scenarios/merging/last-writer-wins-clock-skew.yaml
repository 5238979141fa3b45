squall: 2
name: last-writer-wins-clock-skew
formerName: clocks-apart
summary: Clock skew makes last-writer-wins lose updates
description: >
  Does last-writer-wins lose updates if clocks differ? Yes. Ireland's clock is 200 ms behind
  Virginia's, so a later update can lose to an earlier one, and a client can miss its own write.
  Each run loses over 25 updates on average. With causal order, none is lost, because concurrent
  updates are both kept.
labels: {class: merging, tier: pr}
time: {warmup: 2s, limit: 32s}
regions:
  virginia: {at: [38.9, -77.4]}
  ireland: {at: [53.3, -6.3]}
system: {model: facts, nodes: 2, region: [virginia, ireland], options: {atOnce: true, interval: 200ms}}
client: {count: 2, route: nearest, timeout: 1s}
load:
  virginia: {region: virginia, rate: 10/s, workload: &half {recordCount: 5, readProportion: 50%, updateProportion: 50%}}
  ireland: {region: ireland, rate: 10/s, workload: *half}
faults:
  - {name: slow, kind: TimeChaos, action: clock, selector: {region: ireland}, timeOffset: -200ms, at: 0s, duration: forever}
checks:
  - always: convergence
  - always: {consistency: read-your-writes}
thresholds:
  "counter{name:facts.lost,cell:order=causes}": ["count == 0"]
  "counter{name:facts.beside,cell:order=causes}": ["count > 10"]
  "counter{name:facts.lost,cell:order=clocks}": ["count > 25"]
  "counter{name:facts.overruled,cell:order=clocks}": ["count > 15"]
  "counter{name:branch.commits}": ["count > 200"]
sweep:
  order=system.options.order: [causes, clocks]
captions:
  order=clocks: wall-clock order
  order=causes: causal order
  facts.lost: lost updates
expect: {violated: [read-your-writes], cells: [order=clocks]}
seeds: 1..10
