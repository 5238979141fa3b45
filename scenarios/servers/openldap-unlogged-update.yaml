squall: 2
extends: openldap-find-bugs.yaml
name: openldap-unlogged-update
summary: A delta-syncrepl consumer misses an update that the provider did not log
description: >
  Does a delta-syncrepl consumer get every update after a crash of the provider? No. The provider commits an update
  and its accesslog entry separately. After a crash between the two, the consumer keeps the old entry, and both
  report the same contextCSN. In the control, the crash precedes the first commit.
labels: {class: replication, tier: server}
time: {limit: 3s}
system:
  groups:
    ldap: {options: {environment: {LOG: accesslog}}}
load: {writes: {workload: {recordCount: 200}}}
faultMix: false
disk: null
knownDefects: []
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: ldap-1}, between: [1500ms, 3s], duration: 100ms,
     when: {fsync: log/data.mdb, selector: {node: ldap-1}}}
sweep:
  file=faults.crash.when.fsync: [log/data.mdb, data/data.mdb]
expect: {violated: [process.agrees], cells: [file=log/data.mdb], library: slapd 2.6..}
seeds: 1..3
captions:
  file=log/data.mdb: crash between the two commits
  file=data/data.mdb: crash before the first commit
