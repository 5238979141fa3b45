squall: 2
name: t
system: {model: raft, nodes: 3}
load: {steady: {rate: 5/s}}
seeds: 10..1
sweep:
  system.nods: [1, 3]
  system.nodes: [1, many, 99999]
  load.stedy.rate: [1/s]
  client.count: []
  name: [a, b]
  seeds: [1, 2]
  client.retry.preset: [none, nave]
