squall: 2
extends: base.yml
name: etcd-phantom-member
summary: The cluster lists a fourth member that never started, so the loss of the leader ends its quorum
labels: {form: broken}
time: {limit: 15s}
system:
  options:
    environment:
      OTHER_MEMBERS: ',n4=http://127.0.0.1:2390'
load:
  writes: {rate: 5/s}
faults: []
faultMix: true
checks:
  - always: {invariant: stays-writable}
seeds: 3..3
