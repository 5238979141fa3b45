squall: 2
name: t
time: {limit: 60s}
system: {model: raft, nodes: 3}
faults:
  - {name: a, kind: NetworkChaos, action: loss, loss: {correlation: 25%}, at: 1s, duration: 1s}
  - {name: b, kind: NetworkChaos, action: loss, loss: {loss: 1%, gemodel: {pg: 1%}}, at: 1s, duration: 1s}
  - {name: c, kind: NetworkChaos, action: loss, loss: {gemodel: {pg: 1%}, correlation: 25%}, at: 1s, duration: 1s}
  - {name: d, kind: NetworkChaos, action: loss, loss: {gemodel: {pg: 1%, oneH: 0%}}, at: 1s, duration: 1s}
  - {name: e, kind: NetworkChaos, action: corrupt, at: 1s, duration: 1s}
  - {name: f, kind: IOChaos, action: latency, delay: {latency: 1ms, reorder: 25%}, at: 1s, duration: 1s}
