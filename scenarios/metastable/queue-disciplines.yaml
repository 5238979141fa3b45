squall: 2
name: queue-disciplines
summary: LIFO, deadline and CoDel queues end a retry storm that FIFO sustains
description: >
  Which queue lets a server recover from a retry storm? A server at 90% utilization pauses for 10 s,
  and clients retry once. A FIFO queue never recovers, because every response is late. LIFO, CoDel,
  earliest deadline first and an adaptive concurrency limit all recover.
labels: {class: metastable, tier: pr}
time: {warmup: 10s, limit: 150s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: exponential, discipline: fifo, deadlineSlack: 20ms}
  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 0s, bandwidth: unlimited}
  clients: {latency: 500us, bandwidth: unlimited}
load:
  application:
    executor: constant-arrival-rate
    rate: 270/s
    arrivals: poisson
    workload: {recordCount: 1000, scrambled: false, readProportion: 100%, updateProportion: 0%}
client:
  deadline: none
  timeout: 1s
  lateAnswers: ignore
  retry: {maxAttempts: 2, backoff: none, retryOn: [timeout, overloaded]}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 20s, duration: 10s}
checks:
  - eventually: {predicate: "goodput >= 0.9 * baseline", after: last-fault, within: 100s, for: 10s, name: recovers}
expect: {violated: [recovers], cells: [discipline=fifo limiter=none]}
seeds: 1..5
zip: {queue: [system.options.discipline, system.options.limiter]}
sweep:
  system.options.discipline: [fifo, lifo, codel, deadline, fifo]
  system.options.limiter: [none, none, none, none, vegas]
captions:
  discipline=fifo limiter=none: FIFO
  discipline=lifo limiter=none: LIFO
  discipline=codel limiter=none: CoDel
  discipline=deadline limiter=none: earliest deadline first
  discipline=fifo limiter=vegas: FIFO with an adaptive limit
