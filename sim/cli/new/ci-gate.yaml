# Is my change safe to merge?
# A replicated store runs under random crashes, power losses and network partitions.
# The exit status is 0 if everything passes, 1 if a check fails, and 99 if a threshold is crossed.
# Run it in CI:
#   squall run FILE --time-budget 5m --min-runs 10 --format text --format junit=squall.xml
# Compare it with the results of the main branch:
#   squall run FILE --baseline main/out
squall: 2
name: ci-gate
summary: Does the store stay correct and recover under random faults?
time: {warmup: 2s, limit: 24s}

system: {model: raft-sqlite, nodes: 3}  # to test your own store, use `model: ./store.so`

load:
  steady: {rate: 50/s, workload: {readProportion: 50%, updateProportion: 50%, recordCount: 100}}

client: {timeout: 500ms, deadline: 5s, retry: {maxAttempts: 5, backoff: exponential, initialBackoff: 50ms}}

# Each seed injects the faults at different times between 3 s and 12 s.
faults:
  - {name: crash, kind: NodeChaos, action: kill, mode: one, every: {mean: 5s}, between: [3s, 12s], duration: 1s}
  - {name: power, kind: NodeChaos, action: power-loss, mode: all, every: {mean: 10s}, between: [3s, 12s], duration: 500ms}
  - {name: split, kind: NetworkChaos, action: partition, mode: minority, every: {mean: 5s}, between: [3s, 12s], duration: 2s}

checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
  - eventually: {predicate: "goodput >= 0.8 * baseline", after: last-fault, within: 10s, name: recovers}

thresholds:
  latency: ["p(50) < 20ms"]

seeds: 1..20
