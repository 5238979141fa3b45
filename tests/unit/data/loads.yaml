squall: 2
name: t
time: {limit: 60s}
system: {model: raft}
load:
  a: {executor: ramping-arrival-rate, rate: 5/s}
  b: {executor: constant-vus, rate: 5/s}
  c: {executor: constant-arrival-rate, rate: 5/s, timeUnit: 1s}
  d: {rate: 5/s, workload: {readProportion: 90%, updateProportion: 5%}}
  e: {rate: 5/s, target: stor, client: {target: main}}
  f: {rate: 5/s, startTime: 60s}
  g: {rate: 2000000000/s}
  h: {rate: 5/s, client: {timeout: 3s, deadline: 1s}}
  i: {rate: 5/s, client: {deadline: none, retry: {preset: naive}}}
  j: {rate: 5/s, client: {retry: {preset: grpc, maxBackoff: 1ms}}}
  k: {executor: ramping-arrival-rate, stages: []}
  "Bad Name": {rate: 1/s}
  l: {rate: 5/s, workload: {order: update-then-read}}
