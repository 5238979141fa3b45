squall: 2
name: t
time: {limit: 60s}
system: {model: raft, nodes: 3}
swarm: {faults: [kill, kill, loss], between: [5s, 2s], strength: 0%}
faults: [{name: swarm-loss, kind: NodeChaos, action: restart, at: 1s}]
