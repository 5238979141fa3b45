squall: 2
extends: postgres.yaml
name: postgres-long-fork
summary: Reads on a PostgreSQL standby break snapshot isolation (Long Fork)
description: >
  Does REPEATABLE READ give snapshot isolation across a primary and its standby? No. A standby makes
  commits visible in WAL order, and the primary in the order in which its backends finish. Two
  readers can therefore see two writes in opposite orders (Long Fork, G-nonadjacent). With all reads
  on the primary, that does not happen.
labels: {class: consistency, tier: server}
time: {limit: 3s}
system:
  groups:
    db: {options: {environment: {default_transaction_isolation: repeatable read, synchronous_standby_names: "*"}}}
    app: {options: {copies: 5}}
load:
  app:
    rate: 25/s
    workload: {type: list-append, recordCount: 4, requestDistribution: uniform, maxSteps: 1, updateProportion: 100%, valueFormat: number}
  reads:
    rate: 75/s
    target: app
    workload: {type: list-append, recordCount: 4, requestDistribution: uniform, minSteps: 5, maxSteps: 5, readProportion: 100%}
faults:
  # The race needs no fault, but is rare. Commits queue for the standby's acknowledgment here,
  # and some backends stall when it arrives.
  - {name: slow-acks, kind: NetworkChaos, action: clog, selector: {node: db-2}, target: {node: db-1}, direction: to, every: 200ms, duration: 100ms}
  - {name: stalls, kind: StressChaos, action: stall, percent: 15%, maxDelay: 150ms, pauses: false, selector: {node: db-1}, every: 200ms, between: [100ms, 3s], duration: 1ms}
checks:
  - always: {consistency: snapshot-isolation}
sweep:
  reads=system.groups.app.options.environment.READS: [both, primary]
expect: {violated: [snapshot-isolation], cells: [reads=both]}
seeds: 1..10
