squall: 2
extends: etcd.yaml
name: etcd-find-bugs
summary: etcd under the generic fault mix
description: >
  Which bugs does etcd have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {limit: 12s}
client: {route: random, callers: count}
system:
  options:
    connections: 500  # during a load surge, requests pile up at a member that does not respond
    probes: {etcd.defragment: starting (to )?defragment}
    credentials: {user: root, password: secret}  # the clients log in once authentication is on
    environment: {LOGIN: --user=root:secret, ETCD_BCRYPT_COST: 4}
    compare: echo roles; env -i etcdctl $LOGIN role list
    commands:
      enable-auth: env -i etcdctl user add root:secret && env -i etcdctl auth enable
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: true
faults:  # Half of the seeds have each of these. A compaction ends the watches that lag.
  - {name: enable-auth, kind: AppChaos, signal: enable-auth, at: 0s, swarm: true}
  - {name: no-compactions, kind: LoadChaos, loads: [watches], factor: 0%, at: 0s, duration: 8s, swarm: true}
load:
  clients: {rate: 15/s, arrivals: poisson, workload: {type: register, recordCount: 3, deletes: 15%}}
  cold: {rate: 10/s, arrivals: poisson, workload: {type: register, recordCount: 25, requestDistribution: uniform, updateProportion: 90%, deletes: 40%}}
  large: {rate: 0.4/s, arrivals: poisson, workload: {type: register, recordCount: 3, updateProportion: 100%, valueSize: 200KiB}}
  watches:
    rate: 20/s
    arrivals: poisson
    # With the default of 10%, etcd issue 18667 makes the members diverge. Accepting its many
    # signatures would also accept every other inconsistency.
    workload: {type: watch, recordCount: 3, watch: {pastReadsInUpdates: 0%, compactProportion: 8%}}
  subscribers:  # Most applications keep a plain watch open.
    rate: 8/s
    workload:
      type: watch
      recordCount: 3
      watch: {watchers: 3, duration: 1m, pollProportion: 80%, allKeys: 100%, fromPast: 0%, fromFuture: 0%, progress: 0%,
              compactProportion: 0%, pastReadsInUpdates: 0%}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: revisions}
  - always: {invariant: watch}
  - always: {invariant: process.replies}
  - always: {invariant: process.agrees}
knownDefects:
  - signature: watch event-out-of-order
    after: snapshot.started
    library: [etcd ..3.4.24, etcd 3.5.0..3.5.7]
    reason: etcd issue 15271, see etcd-15271-watch-after-snapshot
  - signature: watch duplicate-event  # the same bug, if the first repeated event is also the latest one
    after: snapshot.started
    library: [etcd ..3.4.24, etcd 3.5.0..3.5.7]
    reason: etcd issue 15271, see etcd-15271-watch-after-snapshot
  - signature: watch early-progress
    library: [etcd ..3.4.24, etcd 3.5.0..3.5.7]
    reason: etcd issue 15220, see etcd-15220-early-progress
  - signature: watch missed-event
    library: [etcd ..3.4.33, etcd 3.5.0..3.5.15]
    reason: etcd issue 18089, see etcd-18089-compacted-delete
  - signature: watch progress-before-start
    library: [etcd ..3.4.37, etcd 3.5.0..3.5.21, etcd 3.6.0..3.6.1]
    reason: etcd issue 20221, see etcd-20221-future-watch
  - signature: watch event-before-start  # a snapshot makes the same bug deliver events
    after: snapshot.started
    library: [etcd ..3.4.37, etcd 3.5.0..3.5.21, etcd 3.6.0..3.6.1]
    reason: etcd issue 20221, see etcd-20221-future-watch
  - signature: watch event-before-start
    library: [etcd 3.4.38..3.4.45, etcd 3.5.22..3.5.33, etcd 3.6.2..3.6.14, etcd 3.7.0..3.7.1]
    reason: a new watch reports a later revision than its start, see docs/real-bugs.md
  - signature: "process.runs * failed to find database snapshot file *"
    after: node.lost-power
    reason: etcd issue 22340 on btrfs, see docs/real-bugs.md
  - signature: "process.runs * failed to find database snapshot file *"
    after: etcd.defragment
    library: [etcd ..3.4.37, etcd 3.5.0..3.5.21, etcd 3.6.0..3.6.1]
    reason: etcd issue 20271, see docs/real-bugs.md
  - signature: "process.runs * cannot commit tx (tx closed)"
    after: etcd.defragment
    library: [etcd ..3.4.37, etcd 3.5.0..3.5.21, etcd 3.6.0..3.6.1]
    reason: etcd issue 20271, see docs/real-bugs.md
  - signature: "process.runs * assertion failed: tx closed"
    after: snapshot.started
    library: etcd ..3.4.45
    reason: a start closes the database under a resumed compaction, see docs/real-bugs.md
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
# tests/scenarios/servers.sh adds: --set time.limit=3s --set faults=[] --set load.cold=null --set load.large=null --set load.subscribers=null --set load.watches.workload.watch.pastReadsInUpdates=10% --set knownDefects=[] --set expect.violated=[revisions,watch]
