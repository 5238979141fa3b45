squall: 2
extends: http-service.yaml
name: http-service-tls
summary: An HTTPS service that does not sync loses writes in a power loss
description: >
  Does the HTTP service need a sync for each write? Yes. With synchronous=normal, a power loss discards
  acknowledged writes. The client uses TLS, whose random numbers come from the seed.
labels: {class: durability, tier: server}
system:
  groups:
    app: {options: {environment: {URL: "https://web-1:8443"}}}
checks:
  - always: {invariant: no-lost-acked-write}
sweep:
  synchronous=system.groups.web.options.environment.SYNCHRONOUS: [normal, full]
expect: {violated: [no-lost-acked-write], cells: [synchronous=normal]}
seeds: 1..10
