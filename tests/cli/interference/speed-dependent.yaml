squall: 2
name: speed-dependent
time: {warmup: 0s, limit: 2s}
system:
  cpuTime: measured
  model: process
  nodes: 1
  options: {protocol: http, port: 8080, command: [./helper, http, 0, 0], ready: {port: 8080}, cpuPerRequest: 100ms}
load: {ops: {rate: 2/s, arrivals: uniform}}
client: {timeout: 2s}
thresholds: {latency: ["med < 150ms"]}
seeds: 1
