# For tests/process/flags.c and flags.go. The slow CPU needs about 130 ms for 5 million rounds.
squall: 2
name: web
time: {warmup: 0s, limit: 10s}
system:
  cpuTime: measured
  cpuSpeed: 5%
  cpuReference: 20ms
  groups:
    - {name: web, model: process, nodes: 1, options: {protocol: http, port: 8080, command: [./flags], ready: {port: 8080}}}
load: {ops: {target: web, rate: 10/s, arrivals: uniform, duration: 500ms}}
client: {timeout: 60s, deadline: none, retry: {maxAttempts: 1}}
thresholds: {success: ["rate > 99%"]}
accept: [speed-dependent]
seeds: 1
