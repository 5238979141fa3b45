squall: 2
extends: ../../../scenarios/servers/consul.yaml
name: consul-gossip-key
summary: consul-3 alone restarts with gossip encryption, so the leader removes it and its copy stays behind
labels: {form: broken}
time: {limit: 20s}
system:
  groups:
    consul:
      options:
        readyAfterRestart: {port: 8500}
        commands:
          edit: echo 'encrypt = "AAAAAAAAAAAAAAAAAAAAAA=="' >>consul.hcl
load:
  clients: {rate: 5/s}
faults:
  - {name: edit, kind: AppChaos, signal: edit, selector: {node: consul-3}, at: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: consul-3}, at: 2s, duration: 1s}
thresholds:
  success: ["rate > 10%"]
seeds: 1
