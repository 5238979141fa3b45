squall: 2
extends: http-service.yaml
name: http-service-tls
summary: An HTTPS service that does not sync loses writes in a power loss
description: >
  Does the HTTP service need SQLite's syncs? Yes. With synchronous=off, a power loss discards
  acknowledged writes. The client uses TLS, whose random numbers come from the seed.
labels: {class: durability, tier: server}
checks:
  - always: {invariant: no-lost-acked-write}
sweep:
  url=system.groups[1].options.environment.URL: ["https://web-1:8443"]
  synchronous=system.groups[0].options.environment.SYNCHRONOUS: ["off", extra]
expect: {violated: [no-lost-acked-write], cells: [synchronous=off]}
seeds: 1..10
