squall: 2
name: cold-cache-burst
summary: "Cache stampede: single flight protects a database"
description: >
  Does single flight protect a database from a cold cache? A burst of 1,000 requests hits an empty
  cache, and the misses are more work than fits into the timeout. Without single flight, under 65%
  succeed. Fetching each key only once raises that to over 99% for reads, but helps little if half
  of the requests are updates.
labels: {class: start, tier: pr, recommended: "yes"}
time: {warmup: 1s, limit: 15s, window: 100ms}
system:
  groups:
    - name: cache
      model: cache
      nodes: 1
      options: {target: database, singleFlight: false}
      host: {queue: {limit: 10000}, cpu: {perMessage: 1us, perByte: 0ns}}
      client: {target: database, timeout: 10s, deadline: 10s, retry: {preset: none}}
    - name: database
      model: server
      nodes: 1
      options: {serviceTime: 5ms, serviceLaw: deterministic, uses: time}
      host: {queue: {limit: 10000}}
load:
  push: {operations: 1000, startTime: 2s, target: cache, workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}}
client: {count: 1000, timeout: 3s, deadline: 3s, retry: {preset: none}}
thresholds:
  "success{cell:singleFlight=false}": ["rate < 65%"]
  "success{cell:readProportion=100% updateProportion=0% singleFlight=true}": ["rate > 99%"]
  "success{cell:readProportion=95% updateProportion=5% singleFlight=true}": ["rate > 85%"]
  "success{cell:readProportion=50% updateProportion=50% singleFlight=true}": ["rate < 75%"]
sweep:
  load.push.workload.readProportion: [50%, 95%, 100%]
  load.push.workload.updateProportion: [50%, 5%, 0%]
  system.groups[0].options.singleFlight: [false, true]
zip: {workload: [load.push.workload.readProportion, load.push.workload.updateProportion]}
seeds: 1..5
captions:
  readProportion=100% updateProportion=0%: only reads
  readProportion=95% updateProportion=5%: 5% updates
  readProportion=50% updateProportion=50%: 50% updates
  singleFlight=false: no single flight
  singleFlight=true: single flight
