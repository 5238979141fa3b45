squall: 2
name: chroma-find-bugs
summary: Chroma under the generic fault mix
description: >
  Does a Chroma server keep its embeddings through kills, power losses and disk errors? No. Nothing
  here aims at a particular bug, and the other Chroma scenarios show one cause each. To search, run
  many seeds with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 6s}
system:
  groups:
    - name: db
      model: process
      nodes: 1
      options:
        protocol: none
        requires: {chroma: chromadb}
        environment: {ANONYMIZED_TELEMETRY: "False"}
        command: [chroma, run, --host, 0.0.0.0, --path, .]
        ready: {port: 8000}
        expectedExit: {after: disk-error}
      host: {restart: {limit: 80, interval: 1h}}
      faultModel: {tolerates: [kill, power-loss, disk-error, full-disk, short-write, races], timeout: 400ms}
    - name: app
      model: process
      nodes: 1
      options: {protocol: client, requires: {python3: python3}, command: [python3, -S, ./chroma_client.py]}
load:
  writes: {rate: 15/s, target: app, workload: {recordCount: 30, updateProportion: 85%}}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: {quiet: 1500ms}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: stays-writable}
seeds: 1..1
