squall: 2
name: continuous-query-redelivery
formerName: fire-and-forget
summary: Continuous queries redeliver missed results after a partition
description: >
  How late do the results of a continuous query arrive? Three nodes count clicks and push each
  change to a dashboard, normally within 5 ms. A dashboard that accepts only 10 results per second
  gets them over 1 s late. After a partition of 10 s, the missed results are sent again, and no
  backlog remains.
labels: {class: merging, tier: pr}
time: {warmup: 2s, limit: 60s}
system:
  groups:
    - name: store
      model: living
      nodes: 3
      options: {type: counter, consumer: boards}
      client: {target: boards, timeout: 500ms, deadline: none, retry: {preset: none}}
    - {name: boards, model: memcache, nodes: 3}
network: {default: {tcpRetries: 5}}
client: {route: random, timeout: 1s, retry: {maxAttempts: 1}}
load:
  users: {target: store, rate: 25/s, arrivals: poisson, duration: 45s, workload: {type: counter, recordCount: 50, readProportion: 20%, updateProportion: 80%}}
faults:
  - {name: board-apart, kind: NetworkChaos, action: partition, mode: all, selector: {node: boards-1}, at: 10s, duration: 10s}
  - {name: not-now, kind: AppChaos, action: signal, signal: ignore, value: 1, mode: all, selector: {node: store-2}, at: 20s}
  - {name: again, kind: AppChaos, action: signal, signal: ignore, value: 0, mode: all, selector: {node: store-2}, at: 30s}
checks:
  - always: convergence
  - always: sound-by-type
  - always: {invariant: living.view-is-fold}
  - always: {invariant: living.result-is-sum}
  - always: {invariant: living.published-once}
  - always: {invariant: living.failure-reminded}
sweep:
  system.groups[0].options.resultRate: [0/s, 10/s, 0/s]
  system.groups[0].options.groupBy: [1, 1, 10]
zip: {query: ['system.groups[0].options.resultRate', 'system.groups[0].options.groupBy']}
thresholds:
  "gauge{name:living.result-age-us,until:10s,cell:resultRate=0/s}": ["max < 5000"]
  "gauge{name:living.result-age-us,from:1s,until:10s,cell:resultRate=0/s}": ["med < 5000"]
  "gauge{name:living.result-age-us,from:1s,until:10s,cell:resultRate=10/s}": ["med > 1000000"]
  "gauge{name:living.result-age-us,from:20s,until:35s}": ["max > 10000000"]
  "gauge{name:living.results-waiting}": ["max > 4"]
  "gauge{name:living.results-waiting,from:1s}": ["last == 0"]
  "counter{name:living.results-missed}": ["count > 50"]
  "counter{name:living.reminders}": ["count > 10"]
  "counter{name:living.results-shared,cell:resultRate=10/s}": ["count > 1000"]
captions:
  resultRate=0/s groupBy=1: every result
  resultRate=10/s groupBy=1: 10 results per second
  resultRate=0/s groupBy=10: groups of 10
  "gauge{name:living.result-age-us,from:1s,until:10s}": median delay of results
  "gauge{name:living.result-age-us,from:20s,until:35s}": longest delay after the partition
  "gauge{name:living.results-waiting,from:1s}": final backlog
  not-now: a dashboard that pauses
  again: a dashboard that pauses
seeds: 1..3
