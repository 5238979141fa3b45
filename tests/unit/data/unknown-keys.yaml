squall: 2
name: t
system: {model: raft, nods: 3}
network:
  latancy: 5ms
  default: {latancy: 5ms, jiter: 1ms}
clients: {count: 5}
zzzz: 1
