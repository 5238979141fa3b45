squall: 2
name: raft-log-in-bolt
summary: The leader-crash scenario with a BoltDB-style Raft log
description: >
  Does libraft keep its data with a BoltDB-style log? This is leader-crash with the log in one
  copy-on-write B+tree file, and with frequent snapshots. No acknowledged write is lost. Some runs
  hit a known bug that libraft 0.15.0 has with any log store: see false-acknowledgement.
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
