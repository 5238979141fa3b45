squall: 2
name: osdi-garbage-collection
summary: Garbage collection keeps a Java server overloaded after a spike
description: >
  Can garbage collection keep a Java server overloaded after a spike? Yes. Queued requests fill the
  heap, which makes each collection slower. After a spike of 40/s, GC takes about 90% of the time
  until a restart. A spike of 10/s is harmless. The model is fitted to the published results.
  Source: Huang et al., "Metastable Failures in the Wild" (OSDI 2022).
labels: {class: metastable, tier: pr}
time: {warmup: 30s, limit: 1200s, cpuLimit: 120s, window: 5s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 690us, serviceLaw: deterministic, holdTime: 100ms, servers: 100, gcHeap: 170, gcPause: 380ms,
            gcPausePerRequest: 530us, gcWaiting: 0.005%, gcUses: processor}
  host: {cores: 1, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  stages:
    executor: ramping-arrival-rate
    startRate: 220/s
    arrivals: uniform
    stages: [{target: 220/s, duration: 720s}, {target: 180/s, duration: 0s}, {target: 180/s, duration: 240s}, {target: 140/s, duration: 0s},
             {target: 140/s, duration: 1h}]
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
  spike:
    executor: constant-arrival-rate
    startTime: 240s
    duration: 240s
    rate: 40/s
    arrivals: uniform
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client: {deadline: none, timeout: 10s, lateAnswers: ignore, retry: {maxAttempts: 1}}
metastability: {trigger: spike, probe: restart, within: 5m, for: 30s}
expect: {verdicts: {metastable: [rate=40/s], stable: all}}
thresholds:
  "gauge{cell:rate=40/s,name:server.gc-share,from:60s,until:240s}": ["avg > 560", "avg < 610"]
  "gauge{cell:rate=40/s,name:server.gc-share,from:500s,until:1200s}": ["avg > 890", "avg < 910"]
  "gauge{cell:rate=10/s,name:server.gc-share,from:500s,until:1200s}": ["avg < 700"]
  "gauge{cell:rate=40/s,name:server.queue,until:960s}": ["max > 50000"]
seeds: 1
sweep:
  load.spike.rate: [10/s, 40/s]
captions:
  rate=10/s: spike of 10/s
  rate=40/s: spike of 40/s
  "gauge{name:server.gc-share,from:500s,until:1200s}": GC time after the spike (ms per s)
