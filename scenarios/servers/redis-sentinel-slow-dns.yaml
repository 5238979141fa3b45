squall: 2
extends: redis-sentinel.yaml
name: redis-sentinel-slow-dns
summary: Sentinel does not fail over while the lookups of the dead primary's name are slow
description: >
  Does Sentinel fail over when the primary's host dies, and each lookup of its name fails after 2.5 s?
  Not if it is configured with host names. Sentinel resolves the name again for each attempt to
  reconnect, and getaddrinfo blocks its only thread. A pause of over 2 s puts Sentinel in TILT mode,
  in which it starts no failover. With IP addresses, Sentinel makes no lookup and fails over.
  This is https://github.com/redis/redis/issues/13866.
labels: {class: availability, tier: server}
time: {limit: 14s}

dns: {downNodes: remove}  # as in Kubernetes and Docker

system:
  groups:
    redis:
      options:
        environment: {PRIMARY: redis-1}
        command:
          - sh
          - -c
          - |
            [ ${{index}} = 1 ] || grep -q REWRITE redis.conf || set -- --replicaof $PRIMARY 6379
            exec redis-server redis.conf "$@"
    sentinel:
      options:
        environment: {PRIMARY: redis-1}
        command:
          - sh
          - -c
          - |
            [ -e live.conf ] || sed s/redis-1/$PRIMARY/ sentinel.conf >live.conf
            sleep 0.5
            exec redis-server live.conf --sentinel
        probes: {sentinel.tilt: '\+tilt'}
    app: {options: {copies: 6}}

load:
  writes: {rate: 5/s, workload: {valueFormat: number}}

faults:
  - {name: crash, kind: NodeChaos, action: power-loss, selector: {node: redis-1}, at: 2s, duration: forever}
  - {name: slow, kind: DNSChaos, action: slow, delay: 2.5s, patterns: [redis-1], mode: all, at: 2s, duration: forever}

checks:
  - eventually: {name: recovers, predicate: goodput >= 0.5 * baseline, within: 10s}
  - sometimes: {probe: sentinel.tilt}

sweep:
  labels.primary: [name, address]
  system.groups.redis.options.environment.PRIMARY: [redis-1, 10.0.0.1]
  system.groups.sentinel.options.environment.PRIMARY: [redis-1, 10.0.0.1]
zip:
  primary: [labels.primary, system.groups.redis.options.environment.PRIMARY, system.groups.sentinel.options.environment.PRIMARY]
expect: {violated: [recovers], cells: [primary=name]}
seeds: 1..3
