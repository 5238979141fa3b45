# Does my service recover from an outage, or do retries keep it overloaded?
# A server with a capacity of 300 requests per second receives 200 per second and stalls for 10 s.
# Clients retry once, after a timeout of 1 s. The recovery test runs each seed four times: without
# the outage, with it, with it in a run twice as long, and with load shedding after it. The verdicts:
#   stable       the service recovers by itself
#   metastable   it stays overloaded until the load is reduced
#   permanent    it does not recover, even with less load
#   unstable     it is overloaded even without the outage
squall: 2
name: overload-recovery
summary: Does the service recover from a 10 s outage?
time: {warmup: 5s, limit: 60s}

system:
  # One queue with one worker. For a replicated store, use `model: raft-sqlite` and `nodes: 3`,
  # and remove `options`.
  model: server
  nodes: 1
  options: {serviceTime: 3.3ms, queueLimit: 0}  # 0: the queue has no limit
  host: {queue: {limit: 1000000}}

load:
  requests: {rate: 200/s, arrivals: poisson}

client:
  timeout: 1s
  deadline: none
  retry: {maxAttempts: 2}  # it recovers with `{maxAttempts: 1}` or `{preset: aws-standard}`

faults:
  - {name: outage, kind: NodeChaos, action: pause, at: 10s, duration: 10s}

# The service must recover within 30 s. If it does not, the load is reduced to 10% for 60 s.
metastability: {trigger: outage, within: 30s, probe: {kind: shed, to: 10%, for: 60s}}

seeds: 1..3
