squall: 2
name: sre-bimodal-latency
summary: "5% hanging requests exhaust a thread pool and fail 81% of requests"
description: >
  From the Google SRE book, chapter 22. A frontend with 1,000 threads receives 1,000 queries per
  second of 100 ms each. One of 20 backends stops, so 5% of queries hang until their 100 s deadline.
  They would need 5,000 threads. The frontend rejects 80.4% of all queries, as the Erlang B formula
  predicts, and the success rate is 18.6%. With a 1 s deadline, only the affected 5% fail.
labels: {class: metastable, tier: pr}
time: {warmup: 200s, limit: 610s, cpuLimit: 120s, window: 5s}
system:
  groups:
    - name: frontend
      model: server
      nodes: 1
      options: {target: backend, serviceTime: 1us, serviceLaw: deterministic, servers: 1000, queueLimit: 1000, onFull: reject}
      host: {cores: 1000, queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
      client: {target: backend, deadline: none, timeout: 100s, route: random, lateAnswers: ignore}
    - name: backend
      model: server
      nodes: 20
      options: {serviceTime: 100ms, serviceLaw: deterministic, uses: time, servers: 100}
      host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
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
