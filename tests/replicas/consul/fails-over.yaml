squall: 2
extends: ../../../scenarios/servers/consul.yaml
name: consul-fails-over
summary: The other 2 servers elect a leader when the first one stays down
labels: {form: healthy}
time: {limit: 24s}
system:
  groups:
    consul:
      faultModel:
        tolerates: [kill]
        failover: true
load:
  clients: {rate: 5/s}
faults: []
thresholds:
  success: ["rate > 10%"]
seeds: 3..3
faultMix: {skip: [actions, options]}
checks:
  - always: {invariant: stays-writable}
