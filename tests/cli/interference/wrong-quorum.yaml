# Each replica serves all requests, but the estimate assumes that the service needs a majority.
squall: 2
name: wrong-quorum
time: {warmup: 100ms, limit: 2s}
system: {model: server, nodes: 2}
load: {steady: {rate: 10/s}}
client: {timeout: 100ms, deadline: 1s, retry: {maxAttempts: 5, backoff: none}}
availability:
  mttf: 30d
  mttr: 1h
  services: [{name: majority, needed: majority}]
  estimator: decompose
  episodes: {settle: 2s, window: 4s, pilot: 0, count: 8}
seeds: 1
