squall: 2
name: redis-full-resync
summary: A Redis replica loops in full resync when its output buffer overflows
description: >
  Models redis issues 2315, 4697 and 11534. A 5 s partition forces a full resync of 8 GB, which
  takes 187 s. If writes exceed client-output-buffer-limit meanwhile, the resync restarts. At 0.448
  MB/s of writes the replica recovers. At 0.512 MB/s it does not recover until writes are reduced:
  metastable. A soft limit of 512 MB instead of 64 MB fixes this. `squall predict --law resync
  size=8GB save=120MB/s send=200MB/s load=100MB/s` gives the boundary of 0.505 MB/s.
labels: {class: metastable, tier: pr}
time: {warmup: 30s, limit: 900s, cpuLimit: 120s, window: 5s}
system:
  model: resync
  nodes: 2
  options: {stateSize: 8GB, writeSize: 64KB, saveRate: 120MB, sendRate: 200MB, loadRate: 100MB, bufferHard: 256MB, bufferSoft: 64MB,
            bufferSoftTime: 60s, backlog: 1MB, serveStale: false, reads: replicas}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 200us, bandwidth: unlimited, transport: datagram} # a TCP connection would survive the 5 s partition
  clients: {latency: 200us, bandwidth: unlimited, order: fifo}
load:
  writes:
    executor: constant-arrival-rate
    rate: 8/s
    arrivals: uniform
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 0%, updateProportion: 100%}
  reads:
    executor: constant-arrival-rate
    rate: 20/s
    arrivals: poisson
    workload: {recordCount: 1000, requestDistribution: uniform, readProportion: 100%, updateProportion: 0%}
client: {deadline: none, timeout: 1s, retry: {maxAttempts: 1, redirects: 1}}
faults:
  - {name: blip, kind: NetworkChaos, action: partition, mode: one, selector: {node: n2}, target: {node: n1}, at: 60s, duration: 5s}
metastability: {trigger: blip, probe: {kind: shed, to: 50%, for: 450s}, within: 250s}
expect: {verdicts: {metastable: ["rate=8/s bufferSoft=64MB"], stable: all}}
seeds: 1..2
sweep:
  load.writes.rate: [7/s, 8/s]
  system.options.bufferSoft: [64MB, 512MB]
