squall: 2
name: beanstalkd-find-bugs
summary: beanstalkd under the generic fault mix
description: >
  Does beanstalkd with `-f0` keep its jobs, and keep deleted jobs deleted, through kills and power
  losses? No. Nothing here aims at a particular bug, and the other beanstalkd scenarios show one
  cause each. Disk errors are left out, because the server then spins (beanstalkd-endless-loop).
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 9s}
system:
  groups:
    - name: db
      model: process
      nodes: 1
      options:
        protocol: none
        requires: {beanstalkd: beanstalkd}
        command: [beanstalkd, -b, ., -f0, -s, "4096"]  # a binlog file has room for about 10 jobs
        ready: {port: 11300}
      faultModel: {tolerates: [kill, power-loss], timeout: 200ms}
    - name: app
      model: process
      nodes: 1
      options: {protocol: client, requires: {python3: python3}, command: [python3, -S, ./beanstalkd_client.py]}
load:
  jobs: {rate: 40/s, target: app, workload: {type: queue, recordCount: 10, updateProportion: 50%}}
disk: {varyFilesystem: [ext4, xfs, btrfs]}
faultMix: {quiet: 2s}
checks:
  - always: {invariant: queue}
expect: {violated: [queue]}
seeds: 1..4
