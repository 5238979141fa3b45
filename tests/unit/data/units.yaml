squall: 2
name: t
time: {warmup: 5, limit: 10 s, window: 100}
system:
  model: raft
  host: {cpu: {perByte: 5, perMessage: 10}, clock: {drift: 50}}
network:
  default: {latency: 5, loss: 1, bandwidth: 10mbps}
disk:
  default: {readBandwidth: 100, capacity: 5G, fsync: {median: 1, p99: 5ms}}
load:
  steady: {rate: 5000, workload: {readProportion: 95, valueSize: 100}}
