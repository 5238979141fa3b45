squall: 2
name: shared-durability
# Both nodes have unsynced writes in one file when one of them loses power.
time: {warmup: 0s, limit: 8s}
system:
  model: process
  nodes: 2
  options:
    protocol: none
    oneShot: true
    image: ./oci:box
    mounts: {/v: 'shared:v'}
    command: [sh, -c, 'echo line >>/v/log; sleep 3']
faults: [{name: outage, kind: NodeChaos, action: power-loss, unsynced: lost, mode: one, at: 1s, duration: 1s}]
seeds: 1
