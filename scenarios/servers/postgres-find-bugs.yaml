squall: 2
extends: postgres.yaml
name: postgres-find-bugs
summary: PostgreSQL under the generic fault mix
description: >
  Which bugs does PostgreSQL have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
time: {limit: 6s}
system:
  groups:
    db:
      nodes: 3
      faultModel:
        options:
          environment.synchronous_standby_names: ["", ANY 1 (*)]
      options:
        # Acts as an operator would. With "", the known bug below stops the primary in about one
        # run of six. Such a run tests nothing more, and its final reads wait for a minute.
        environment: {REMOVE_EMPTY_LOCK: "yes", CLONE: "yes", synchronous_standby_names: null}
        probes:
          postgres.empty-lock-file: "removed '.*/postmaster.pid'"
          snapshot.started: initiating base backup
          snapshot.installed: base backup completed
    app: {options: {copies: 0}}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: {skip: [load-surge-new-leader]}  # it would start 40 client processes at the same time
faults: []
load:
  # A closed loop needs few client processes, even while the server does not respond.
  app: {rate: null, vus: 2, thinkTime: 45ms, workload: {recordCount: 100, requestDistribution: ycsb, deletes: 15%}}
  large: {rate: 1/s, arrivals: poisson, target: app, workload: {recordCount: 5, updateProportion: 100%, valueSize: 200KiB, valueFormat: text}}
knownDefects:
  - {signature: 'process.runs * lock file "postmaster.pid" is empty', library: postgres ..17, reason: see postgres-empty-lock-file}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
# tests/scenarios/servers.sh adds: --set time.limit=2s
