squall: 2
extends: base.yml
name: redis-independent-nodes
summary: Each node is a cache of its own, so the nodes hold different data
labels: {form: healthy}
system:
  nodes: 3
  faultModel: {mayLoseWrites: true}
  options:
    command: [redis-server, redis.conf]
client: {route: random}
checks:
  - always: {invariant: stays-writable}
