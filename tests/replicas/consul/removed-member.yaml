squall: 2
extends: ../../../scenarios/servers/consul.yaml
name: consul-removed-member
summary: An operator removes consul-3, which therefore misses the later writes
labels: {form: healthy}
time: {limit: 12s}
system:
  groups:
    consul:
      options:
        commands:
          remove: consul operator raft remove-peer -address=$SQUALL_MEMBER_ADDRESS:8300
load:
  clients: {rate: 5/s}
faults:
  - {name: remove, kind: NodeChaos, action: leave, selector: {node: consul-3}, command: remove, at: 1s}
thresholds:
  success: ["rate > 10%"]
seeds: 1
