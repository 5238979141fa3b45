squall: 2
name: unstable-happy-simulator
description: >
  A published demo of a "true metastable failure" that is none: happy-simulator's examples/metastable_state.py. A server of
  10 requests a second, 9 that arrive evenly, clients that wait half a second and send five times in all, and a spike to
  20/s for ten seconds, which the demo blames. But half a second is what a request spends in such a queue on average, so
  the control arm collapses without any spike, in every seed; even clients that never try again are not served in time.
  That is unstable and no question of triggers: for random arrivals the most that such clients may ask for is
  5.4/s (`squall predict --capacity 10/s --timeout 500ms --retries 4 --load 9/s`). At 1/s, below the hidden
  capacity of 10 / 5, the server comes back from the same spike by itself: stable, after the minute and a half that
  the backlog takes.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 200s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 100ms, serviceLaw: exponential, queueLimit: 0}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  clients:
    executor: constant-arrival-rate
    rate: 9/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
  spike:
    executor: constant-arrival-rate
    rate: 11/s
    startTime: 20s
    duration: 10s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 500ms
  lateAnswers: ignore
  retry:
    maxAttempts: 5
    backoff: none
    retryOn: [timeout]
metastability: {trigger: spike, probe: {kind: retries-off, for: 300s}, recovered: goodput >= 0.9 * offered, timeouts: 5%, for: 20s, within: 150s}
expect: {verdicts: {unstable: [rate=9/s], stable: all}}
seeds: 1..10
sweep:
  load.clients.rate: [1/s, 9/s]
  client.retry.maxAttempts: [1, 5]
