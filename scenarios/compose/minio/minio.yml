squall: 2
name: minio-failed-overwrite
summary: A failed overwrite deletes an object from MinIO
description: >
  Does an object survive an overwrite that fails? Not if two of four servers have full disks. The write lacks
  a quorum, and its rollback deletes the object from the other servers' drives instead of restoring it.
  In the control, only one server's disks are full. The other 12 drives are a quorum, so no drive has a write to roll back.
  Run build.sh first, which builds the image without a registry.
time: {limit: 4s, warmup: 1s}
system:
  compose: {files: ./compose.yml, imagePath: ./images}
  # A server can be healthy without the drives of a peer that started later, and it looks for them only every 15 s.
  # The control needs every server to use all 16 drives.
  settle: 20s
  groups:
    minio: {options: {protocol: http, port: 9000}}
load:
  objects:
    target: minio
    rate: 15/s
    workload: {recordCount: 5, requestDistribution: uniform}
    requests:
      - {operation: write, method: PUT, path: "/objects/{key}", body: "{value}"}
      - {operation: read, path: "/objects/{key}"}
client: {route: random}
faults:
  - {name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], selector: {group: minio}, mode: fixed, value: 2,
     at: 2500ms, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
sweep:
  full=faults.full.value: [2, 1]
expect: {violated: [no-lost-acked-write], cells: [full=2]}
seeds: 1..3
