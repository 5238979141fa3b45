squall: 2
extends: galera.yaml
name: galera-find-bugs
summary: MariaDB with Galera under the generic fault mix
description: >
  Which bugs does MariaDB with Galera have? Each seed draws faults, operator actions and options from
  the fault model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {limit: 20s}
system:
  groups:
    db:
      options:
        environment: {innodb_use_native_aio: 0}  # MariaDB's queue of writes exceeds squall's limit
        compare: mariadb --no-defaults -S /tmp/mysql.sock -u app -e 'SELECT * FROM app.kv ORDER BY k'
        probes:  # docs/real-bugs.md explains these failures
          galera.reversed-history: Reversing history
          galera.view-ahead-of-position: SST script passed bogus GTID
          galera.transfer-failed: 'Will never receive state|Donor .* is no longer in the group'
          galera.no-singleton-view: failed to form singleton view
          galera.bad-tc-log: Can't init tc log
    app: {options: {initialCopies: 6}}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: true
faults: []
load:
  app: {rate: 8/s, workload: {recordCount: 10, deletes: 15%}}
  large: {rate: 0.2/s, arrivals: poisson, target: app, workload: {recordCount: 3, updateProportion: 100%, valueSize: 200KiB, valueFormat: text}}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: process.agrees}
# A cluster that has lost its primary component can stay unavailable until an operator bootstraps it.
# Such a run is UNKNOWN.
knownDefects:
  - {signature: process.runs exited with status 1*, after: galera.needs-bootstrap, library: mariadbd ..11.8, reason: only an operator can restore the primary component}
  - {signature: process.runs *, after: galera.damaged-file, library: mariadbd ..10.11, reason: see galera-unsynced-snapshot}
  - signature: 'process.runs *(SIGABRT): *GCS core destructor failed'
    after: galera.reversed-history
    consequences: [no-lost-acked-write, linearizable]
    library: mariadbd ..11.8
    reason: see galera-stale-primary
  - signature: 'process.runs *(SIGABRT): *WSREP: mariadbd: Terminated.'
    after: galera.view-ahead-of-position
    library: mariadbd ..11.8
    reason: see galera-view-before-position
  - signature: 'process.runs *(SIGABRT): *WSREP: mariadbd: Terminated.'
    after: galera.transfer-failed
    library: mariadbd ..10.11
    reason: a joiner aborts by design when its state transfer fails
  - signature: 'process.runs exited with status 1: Warning: Memory not freed: N'
    after: galera.no-singleton-view
    library: mariadbd ..11.8
    reason: see galera-reused-view
  - {signature: process.runs *, after: galera.bad-tc-log, library: mariadbd ..11.8, reason: see galera-empty-tc-log}
thresholds:
  success: ["rate > 5%"]
seeds: 3..3  # in seeds 1 and 2, the cluster stays unavailable
