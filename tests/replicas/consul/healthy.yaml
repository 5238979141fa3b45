squall: 2
extends: ../../../scenarios/servers/consul.yaml
name: consul-healthy
summary: The server catches up after a crash
labels: {form: healthy}
time: {limit: 12s}
load:
  clients: {rate: 5/s}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: consul-3}, at: 2s, duration: 1s}
thresholds:
  success: ["rate > 10%"]
seeds: 1
