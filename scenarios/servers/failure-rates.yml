# The failure rates that all *-availability.yaml scenarios share. This file is only a part of a scenario.
squall: 2
availability:
  mttf: 90d  # each node loses power independently, about 4 times per year
  mttr: 4h
  estimator: decompose
  episodes: {pilot: 0}
network:
  default: {latency: 500us, jitter: 200us}
client: {timeout: 200ms, deadline: 200ms, retry: {maxAttempts: 1}}

# The episodes inject the failures, so the scenario's own run needs none.
time: {warmup: 0s, limit: 1100ms}
faults: []
checks: []
seeds: 1
