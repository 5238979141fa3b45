squall: 2
extends: base.yml
name: redis-sentinel-manual-failover
summary: An operator requests a failover. The old primary still accepts writes at the end, and then becomes a replica
labels: {form: healthy}
system:
  groups:
    sentinel:
      options:
        commands: {failover: redis-cli -e -p 26379 sentinel failover main}
faults:
  - {name: failover, kind: AppChaos, signal: failover, selector: {node: sentinel-1}, at: 1s}
checks:
  - always: {invariant: stays-writable}
