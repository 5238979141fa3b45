squall: 2
extends: base.yml
name: raft-nonvoters
summary: Both followers were added without a vote, so they cannot elect a leader
labels: {form: broken}
time: {limit: 18s}
system:
  options:
    arguments: {n1: [-nonvoters=2]}
  faultModel:
    tolerates: [kill]
    failover: true
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
seeds: 3..3
