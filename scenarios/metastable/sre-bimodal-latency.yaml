squall: 2
name: sre-bimodal-latency
summary: "5% hanging requests exhaust a thread pool and fail 81% of requests"
description: >
  What happens to a frontend if 5% of its queries hang? With a deadline of 100 s, they use up its
  1,000 threads, and only about 19% of all requests succeed. With a deadline of 1 s, 95% succeed.
  Source: the Google SRE book, chapter 22.
labels: {class: metastable, tier: pr}
time: {warmup: 200s, limit: 610s, cpuLimit: 120s, window: 5s}
system:
  groups:
    - name: frontend
      model: server
      nodes: 1
      options: {target: backend, serviceTime: 1us, serviceLaw: deterministic, servers: 1000, queueLimit: 1000, onFull: reject}
      host: {cores: 1000, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
      client: {target: backend, deadline: none, timeout: 100s, route: random, lateAnswers: ignore}
    - name: backend
      model: server
      nodes: 20
      options: {serviceTime: 100ms, serviceLaw: deterministic, uses: time, servers: 100}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 0s, bandwidth: unlimited}
load:
  queries:
    executor: constant-arrival-rate
    rate: 1000/s
    arrivals: poisson
    target: frontend
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client: {deadline: none, timeout: 200s}
faults:
  - {name: backend-stops, kind: NodeChaos, action: pause, selector: {node: backend-7}, at: 10s, duration: forever}
thresholds:
  "success{cell:timeout=100s}": ["rate > 18.2%", "rate < 19.1%"]
  "success{cell:timeout=1s}": ["rate > 94.8%", "rate < 95.2%"]
seeds: 1..2
sweep:
  system.groups[0].client.timeout: [100s, 1s]
captions:
  timeout=100s: 100 s deadline
  timeout=1s: 1 s deadline
