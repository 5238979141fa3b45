squall: 2
extends: ../../../scenarios/servers/consul.yaml
name: consul-other-datacenter
summary: consul-3 restarts in another datacenter and on another port, so it never rejoins
labels: {form: broken}
time: {limit: 12s}
system:
  groups:
    consul:
      options:
        readyAfterRestart: {port: 8500}
        commands:
          edit: echo 'datacenter = "other" ports { server = 8310 }' >>consul.hcl
load:
  clients: {rate: 5/s}
faults:
  - {name: edit, kind: AppChaos, signal: edit, selector: {node: consul-3}, at: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: consul-3}, at: 2s, duration: 1s}
thresholds:
  success: ["rate > 10%"]
seeds: 1
