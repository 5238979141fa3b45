squall: 2
extends: base.yml
name: raft-fails-over
summary: The other 2 members elect a leader when the first one stays down
labels: {form: healthy}
time: {limit: 18s}
system:
  faultModel:
    tolerates: [kill]
    failover: true
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
seeds: 3..3
