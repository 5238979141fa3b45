squall: 2
extends: patroni.yaml
name: patroni-frozen-primary
summary: A frozen Patroni leaves two primaries unless a watchdog resets its node
description: >
  What happens if Patroni freezes while its PostgreSQL keeps running? The leader key expires, and
  the standby is promoted. The old primary is not demoted, so both accept writes. With a watchdog,
  the kernel resets the frozen node 5 s before the key expires, and the node returns as a standby.
labels: {class: replication, tier: server}
time: {limit: 60s}
system:
  groups:
    db:
      options:
        environment: {WATCHDOG: required}
        command:
          - sh
          - -ec
          - |
            echo "include 'postgresql.base.conf'" >data/postgresql.conf
            sed "s/SYNCHRONOUS_MODE/false/; s/mode: 'off'/mode: '$WATCHDOG'/" patroni.yml >/tmp/patroni.yml
            PATH=$(dirname "$(realpath "$(command -v postgres)")"):$PATH
            exec patroni /tmp/patroni.yml
        commands: {freeze: kill -STOP $MAINPID}
load:
  app: {workload: {valueFormat: number}}
faults:
  - {name: freeze, kind: AppChaos, signal: freeze, selector: {group: db, role: leader}, at: 5s}
checks:
  - always:
      name: one-primary
      selector: {node: db-1}
      at: 55s
      command: |
        for host in db-1 db-2; do psql -h $host -Atc 'SELECT pg_is_in_recovery()'; done >/tmp/roles
        echo "primaries: $(grep -cx f /tmp/roles)" | tee /dev/stderr | grep -qx 'primaries: 1'
sweep:
  watchdog=system.groups.db.options.environment.WATCHDOG: ["off", required]
expect: {violated: [one-primary], cells: [watchdog=off]}
seeds: 1..2
captions:
  one-primary: the cluster did not have exactly one primary
