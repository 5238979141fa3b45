squall: 2
extends: base.yml
name: redis-cluster-moved-replica
summary: An operator moves a replica to another shard, whose keys replace its own
labels: {form: healthy}
system:
  options:
    environment: {SETTINGS: --cluster-allow-replica-migration no}
    commands:
      move: |
        own=$(redis-cli cluster nodes | grep myself | cut -d' ' -f4)
        redis-cli -e cluster replicate $(redis-cli cluster nodes | grep master | grep -v -m1 $own | cut -d' ' -f1)
faults:
  - {name: move, kind: AppChaos, signal: move, selector: {node: n5}, at: 2s}
