squall: 2
name: roblox-log-store
summary: "Roblox 2021 outage: BoltDB's free list turns 16 kB appends into 8 MB"
description: >
  Why did Roblox's Raft log store write megabytes for each small append in October 2021? In this
  model of BoltDB, truncating a long log frees a million pages, and every commit then writes the
  whole free list. A commit grows from 37 kB to 8 MB. A restart does not help, but compaction does.
labels: {class: metastable, tier: pr}
time: {warmup: 1s, limit: 160s, cpuLimit: 120s, window: 1s}
system:
  model: bolt-log
  nodes: 1
  options: {entriesPerRequest: 4, entryBytes: 4000B, batch: 64, keep: 10240, truncateAt: 16384}
  host: {cores: 2, cpu: {perMessage: 1us, perByte: 0ns}}
network: {clients: {latency: 100us, bandwidth: unlimited}}
disk:
  default: {fsync: {latency: 1ms}, writeBandwidth: 500MB/s}
load:
  steady:
    executor: constant-arrival-rate
    rate: 20/s
    arrivals: uniform
    workload: {recordCount: 100, scrambled: false, readProportion: 0%, updateProportion: 100%}
  history:
    executor: constant-arrival-rate
    rate: 260/s
    startTime: 500ms
    duration: 14s
    arrivals: uniform
    workload: {recordCount: 100, scrambled: false, readProportion: 0%, updateProportion: 100%}
  burst:
    executor: constant-arrival-rate
    rate: 2500/s
    startTime: 20s
    duration: 97540ms
    arrivals: uniform
    workload: {recordCount: 100, scrambled: false, readProportion: 0%, updateProportion: 100%}
client: {count: 50, deadline: none, timeout: 10s, retry: {maxAttempts: unlimited, backoff: fixed, initialBackoff: 100ms, maxBackoff: 100ms, jitter: none}}
faults:
  - {name: snapshot-blocked, kind: AppChaos, action: signal, signal: truncation, value: 0, mode: all, at: 16s}
  - {name: snapshot-done, kind: AppChaos, action: signal, signal: truncation, value: 1, mode: all, at: 130s}
  - {name: restart, kind: NodeChaos, action: power-loss, mode: all, at: 140s, duration: 1s}
  - {name: compaction, kind: AppChaos, action: signal, signal: compact, value: 1, mode: all, at: 150s}
checks:
  - always: {invariant: no-lost-acked-write}
thresholds:
  "gauge{name:bolt.bytes-per-commit,from:15s,until:19s}": ["min == 36864", "avg < 37300"]
  "gauge{name:bolt.bytes-per-commit,from:120s,until:130s}": ["min == 36864", "avg < 37300"]
  "gauge{name:bolt.log-entries,from:120s,until:130s}": ["max > 1000000"]
  "gauge{name:bolt.free-pages,from:120s,until:130s}": ["max < 10"]
  "gauge{name:bolt.bytes-per-commit,from:131s,until:140s}": ["avg > 8000000", "avg < 8100000"]
  "gauge{name:bolt.free-pages,from:131s,until:140s}": ["avg > 990000", "avg < 1010000"]
  "gauge{name:bolt.bytes-per-commit,from:143s,until:150s}": ["avg > 8000000", "avg < 8100000"]
  "gauge{name:bolt.bytes-per-commit,from:152s}": ["min >= 32768", "avg < 37300"]
  "gauge{name:bolt.file-bytes,from:152s}": ["max < 70000000"]
captions:
  "gauge{name:bolt.bytes-per-commit,from:120s,until:130s}": commit size before truncation
  "gauge{name:bolt.bytes-per-commit,from:131s,until:140s}": size after truncation
  "gauge{name:bolt.bytes-per-commit,from:143s,until:150s}": size after a restart
  "gauge{name:bolt.bytes-per-commit,from:152s}": size after compaction
  snapshot-blocked: a blocked snapshot
  snapshot-done: log truncation
  compaction: compaction
expect: pass
seeds: 1
