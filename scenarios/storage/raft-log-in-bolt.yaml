squall: 2
name: raft-log-in-bolt
summary: The leader-crash scenario with a BoltDB-style Raft log
description: >
  Runs leader-crash with libraft's log, term and vote in one copy-on-write B+tree file with 2 syncs
  per commit (`models/boltlog`). A snapshot every 64 entries causes frequent log truncation and
  snapshot installation. The last commit survives any torn write. All Raft invariants pass, except
  the one that libraft 0.15.0 violates with any log store. libraft 0.22 crashes if it receives a
  snapshot while it writes its own.
labels: {class: storage, tier: pr}
extends: ../start/leader-crash.yaml
system:
  options: {logStore: bolt, snapshotThreshold: 64, snapshotTrailing: 16}
knownDefects:
  - {check: raft.committed-durable, library: "libraft 0.15.0", reason: "see defects/false-acknowledgement"}
  - {check: raft.leader-completeness, library: "libraft 0.15.0", reason: "follows from the false acknowledgement"}
  - {check: state-machine-agreement, library: "libraft 0.15.0", reason: "follows from the false acknowledgement"}
  - {check: "crash:SIGSEGV", library: "libraft 0.22", reason: "see defects/snapshot-meets-snapshot"}
seeds: 1..12
