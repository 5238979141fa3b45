# A program with a lost update: tests/process/pauses.c or pauses.go.
squall: 2
name: pauses
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: 1
  options: {protocol: none, oneShot: true, cpus: 4, command: [./pauses, threads]}
faults:
  - {name: stalls, kind: StressChaos, action: stall, percent: 30%, maxDelay: 3ms, at: 0s, duration: 4s}
seeds: 1..6
