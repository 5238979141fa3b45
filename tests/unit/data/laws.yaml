squall: 2
name: t
system: {model: raft}
network: {default: {latency: 1ms, jitter: 1ms, distribution: none}}
disk:
  default:
    read: {distribution: exponential}
    write: {min: 5ms, max: 1ms}
    fsync: {median: 5ms, p99: 1ms}
    sector: 1KiB
load:
  a: {executor: constant-vus, vus: 5, thinkTime: {points: [{at: 10%, value: 1ms}]}}
  b: {executor: constant-vus, vus: 5, thinkTime: {median: 1ms, mean: 2ms, p99: 3ms}}
  c: {executor: constant-vus, vus: 5, thinkTime: {median: 1ms, latency: 2ms, p99: 3ms}}
