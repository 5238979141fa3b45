squall: 2
name: reconnect-storm
summary: TLS handshakes of 2,000 reconnecting clients keep a server down
description: >
  After a 10 s outage, 2,000 clients reconnect. Each TLS handshake costs 2 ms of CPU time, 4 s in
  total. Clients that abandon an attempt after 1 s keep the server busy with wasted handshakes, and
  a restart repeats the storm: permanent. With 400 clients it recovers. With gRPC's connection
  backoff (doc/connection-backoff.md: factor 1.6, up to 2 min, with jitter), all clients reconnect
  within seconds.
labels: {class: metastable, tier: pr}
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
