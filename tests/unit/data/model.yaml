squall: 2
name: t
system:
  groups:
    - {name: store, model: raff, nodes: 3}
    - {name: store, model: raft, nodes: 2, options: {electonTimeout: 1s, acks: some, durable: yes}}
    - {name: gate, model: echo, nodes: 1, options: {any: 1}, client: {timeout: 1s}}
    - {name: self, model: echo, nodes: 1, client: {target: self}}
    - {name: lost, model: echo, nodes: 1, client: {target: sore}}
