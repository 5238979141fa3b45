# A server with constant service times, whose tipping point has a closed form.
squall: 2
name: clock
time: {warmup: 5s, limit: 40s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 0}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network: {default: {latency: 0s, bandwidth: unlimited, transport: datagram}, clients: {latency: 0s, bandwidth: unlimited}}
load:
  web: {rate: 200/s, arrivals: uniform, workload: {recordCount: 100, readProportion: 100%, updateProportion: 0%, scrambled: false}}
client: {deadline: none, timeout: 1s, lateAnswers: ignore, retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}, callers: 1}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 2s}
metastability: {trigger: [freeze], probe: {kind: shed, to: 10%, for: 45s}, within: 20s, for: 3s}
seeds: 1..2
