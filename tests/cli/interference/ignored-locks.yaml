squall: 2
name: ignored-locks
time: {warmup: 0s, limit: 500ms}
system:
  model: process
  nodes: 1
  options: {protocol: http, port: 8080, command: [./locks, inside, 0], ready: {port: 8080}, cpus: 4, cpuPerRequest: 5ms}
load: {ops: {vus: 4}}
client: {timeout: 1s}
thresholds: {goodput: ["rate > 400/s"]}
seeds: 1
