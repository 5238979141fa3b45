squall: 2
name: reconnect-storm
summary: TLS handshakes of 2,000 reconnecting clients keep a server down
description: >
  Can reconnecting clients keep a server down? After an outage, 2,000 clients start TLS handshakes
  and abandon them after 1 s. The wasted handshakes never end, even after a restart. With gRPC's
  connection backoff of up to 2 min, or without handshakes, the server recovers.
labels: {class: metastable, tier: pr, recommended: "yes"}
time: {warmup: 20s, limit: 80s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 200us, serviceLaw: exponential}
  host: {queue: {limit: 100000}, cpu: {perConnection: 2ms, perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 500us}
load:
  application:
    executor: constant-arrival-rate
    rate: 200/s
    arrivals: poisson
    workload: {recordCount: 1000, readProportion: 100%, updateProportion: 0%}
client:
  count: 2000
  deadline: 5s
  timeout: 1s
  connection: {enabled: true, roundTrips: 2, timeout: 1s, maxBackoff: 1s}
  retry: {preset: none}
faults:
  - {name: away, kind: NodeChaos, action: kill, at: 30s, duration: 10s}
checks:
  - sometimes: {probe: client.connection-failed}
metastability: {trigger: away, probe: restart, within: 20s}
expect: {verdicts: {permanent: [enabled=true maxBackoff=1s], stable: all}}
seeds: 1..2
sweep:
  client.connection.enabled: [true, false]
  client.connection.maxBackoff: [1s, 2m]
captions:
  enabled=true: handshakes
  enabled=false: no handshakes
  maxBackoff=1s: backoff up to 1 s
  maxBackoff=2m: backoff up to 2 min
  away: outage
