squall: 2
name: baseline
system: {model: primary-backup, nodes: 3, options: {acks: async}}
network: {default: {latency: 2ms, jitter: 2ms, distribution: exponential, order: fifo, transport: datagram}}
time: {warmup: 1s, limit: 10s}
load:
  web: {rate: 40/s, workload: {recordCount: 30, scrambled: false}, arrivals: poisson}
client: {count: 4, deadline: 1s, timeout: 200ms, callers: 1, lateAnswers: accept}
faults:
  - {name: cut, kind: NodeChaos, action: power-loss, mode: one, selector: {role: leader}, at: 4s, duration: 2s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
  - eventually: {predicate: 'goodput >= 0.9 * baseline', for: 1s}
disk: {default: {directory: strict}}
