squall: 2
extends: redis-sentinel.yaml
name: redis-sentinel-find-bugs
summary: Redis with Sentinel under the generic fault mix
description: >
  Which bugs does Redis with Sentinel have? Each seed draws faults, operator actions and options from the fault
  model of the recipe. Nothing here aims at a particular bug. To search, run many seeds
  with `--seed 1..1000 --time-budget 20m --min-runs 30`.
labels: {class: replication, tier: server}
# A write needs every member, so few succeed among the faults. Those begin after the warm-up.
time: {warmup: 3s, limit: 24s}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: {skip: [load-surge-new-leader]}  # it would start 40 client processes at the same time
faults: []
load:
  early: {rate: 10/s, duration: 2s, target: app, workload: {recordCount: 5, updateProportion: 100%, deletes: 40%, valueFormat: text}}
  # A closed loop needs few client processes, even while the server does not respond.
  writes: {rate: null, vus: 2, thinkTime: 200ms, workload: {recordCount: 100, deletes: 15%}}
  large: {rate: 0.3/s, arrivals: poisson, target: app, workload: {recordCount: 5, updateProportion: 100%, valueSize: 200KiB, valueFormat: text}}
# The safest settings. With the recipe's, most runs lose writes: see redis-sentinel-partition and redis-sentinel-empty-primary.
system:
  groups:
    redis: {options: {environment: {APPENDONLY: "yes"}}, faultModel: {writeCopies: 3}}
    sentinel:
      options:
        # By default, a former primary is demoted only after 10 to 20 s, and no write succeeds until then.
        command:
          - sh
          - -c
          - |
            sleep 0.5
            (sleep 0.1; redis-cli -p 26379 sentinel debug info-period 1000 publish-period 500 tilt-period 2000) &
            exec redis-server sentinel.conf --sentinel
    app: {options: {copies: 0, environment: {WAIT: 2}}}
knownDefects:
  - {signature: process.values, after: node.lost-power, library: redis-server ..7.0,
     reason: "the log has no checksums, see docs/real-bugs.md"}
  - {signature: "process.runs * Bad file format reading the append only file *", after: node.lost-power, library: redis-server ..8.0, reason: see redis-torn-log}
thresholds:
  success: ["rate > 5%"]
seeds: 1..1
# tests/scenarios/servers.sh adds: --set time.warmup=0s --set time.limit=3s --set faultMix.skip=[kill,power-loss,partition,pause] --set knownDefects=[]
