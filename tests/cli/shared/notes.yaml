# An application with a store: tests/verdicts/notes.c.
squall: 2
name: notes
time: {warmup: 0s, limit: 8s}
system:
  groups:
    - {name: store, model: process, nodes: 1, options: {protocol: none, command: [./notes, store], ready: {port: 80}}}
    - name: web
      model: process
      nodes: 1
      options: {protocol: http, command: [./notes, web], ready: {port: 80}, after: {store: ready}, environment: {UPSTREAM: store-1}}
load:
  app: {target: web, rate: 10/s, reaches: store, requests: [{operation: insert, path: "/{value}"}, {operation: find, path: /}]}
faults: [{name: blow, kind: NodeChaos, action: power-loss, unsynced: lost, selector: {group: web}, at: 2s, duration: 1s}]
checks: [always: {invariant: no-lost-acked-write, within: 5s}]
seeds: 1
