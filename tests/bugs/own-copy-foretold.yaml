extends: base/store.yaml
squall: 2
name: own-copy-foretold
description: >
  Planted: a coordinator that is a replica itself counts its own copy when it sends the write, and once more when the
  acknowledgement comes. Two of three are then one of three, and quorums no longer overlap.
labels: {plant: own-copy-foretold, check: no-lost-acked-write}
system:
  model: quorum
  options: {readRepair: none, writeDelay: exponential 5ms}
client: {route: random, retry: {maxAttempts: 1}}
checks:
  - always: {invariant: no-lost-acked-write}
expect: {violated: [no-lost-acked-write]}
seeds: 1..10
