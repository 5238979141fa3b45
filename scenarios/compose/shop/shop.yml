squall: 2
name: shop
summary: A Compose deployment loses acknowledged writes in a power loss
description: >
  Does the deployment in compose.yml keep acknowledged writes through a power loss? Its Redis has a volume
  but no append-only file, so it loses them. `--set system.compose.variables.AOF=yes` fixes that.
  Run build.sh first, which builds the image without a registry.
time: {limit: 6s}
system:
  compose: {files: ./compose.yml, imagePath: ./images}
  groups:
    db: {options: {protocol: redis}}
load:
  orders: {target: db, rate: 50/s, workload: {recordCount: 20}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, selector: {group: db}, at: 3500ms, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
expect: {violated: [no-lost-acked-write]}
seeds: 1..5
