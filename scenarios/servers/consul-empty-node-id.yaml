squall: 2
extends: consul.yaml
name: consul-empty-node-id
summary: Consul does not start after a power loss leaves its node ID empty
description: >
  Does a Consul server start after a power loss soon after its first start? Not always. It writes the
  file node-id without fsync (Consul issue 3489). If a power loss leaves that file empty or torn, every
  later start fails with "Failed to setup node ID". In the control, the servers are killed instead.
labels: {class: durability, tier: server}
time: {limit: 3s}
system:
  groups:
    consul: {options: {ready: {command: null}}}
load:
  clients: {workload: {valueFormat: number}}
faults:
  - {name: outage, kind: NodeChaos, action: power-loss, mode: all, at: 2s, duration: 200ms}
sweep:
  faults.outage.action: [power-loss, kill]
expect: {violated: [process.runs], cells: [action=power-loss]}
seeds: 1..5
