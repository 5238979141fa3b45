squall: 2
name: priority-load-shedding
formerName: priorities
summary: Priority load shedding protects users from a batch job
description: >
  Does load shedding by priority protect users from a batch job? The job overloads a service for 10
  s. If it is marked sheddable, over 99.9% of the users' requests succeed. At equal priority, under
  90% do. All metrics cover only the users.
labels: {class: metastable, tier: pr}
time: {warmup: 5s, limit: 40s, window: 1s}
system:
  groups:
    - name: gateway
      model: proxy
      nodes: 1
      options: {target: service}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}
      client: {target: service, deadline: 2s, timeout: 2s, retry: {preset: none}}
    - name: service
      model: server
      nodes: 1
      options: {serviceTime: 3333333ns, serviceLaw: exponential, queueLimit: 200, shedFrom: 20, shedUntil: 200}
      host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 250us, bandwidth: unlimited}
load:
  users:
    executor: constant-arrival-rate
    rate: 200/s
    arrivals: poisson
    target: gateway
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
  job:
    executor: constant-arrival-rate
    startTime: 15s
    duration: 10s
    rate: 600/s
    arrivals: poisson
    target: gateway
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
    client: {priority: sheddable, deadline: 20s, retry: {maxAttempts: 10, backoff: exponential, initialBackoff: 200ms, jitter: full, retryOn: [overloaded]}}
client:
  count: 100
  deadline: 2s
  timeout: 1s
  retry: {preset: none}
availability: {window: 1s, up: success_rate >= 90%, detector: {load: job, failures: 3}}
thresholds:
  "success{cell:priority=sheddable}": ["rate > 99.9%"]
  "success{cell:priority=critical}": ["rate < 90%"]
expect: pass
seeds: 1..5
sweep:
  load.job.client.priority: [sheddable, critical]
captions:
  priority=sheddable: sheddable job
  priority=critical: job at equal priority
