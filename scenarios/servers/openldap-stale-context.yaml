squall: 2
extends: openldap-find-bugs.yaml
name: openldap-stale-context
summary: An OpenLDAP provider does not recover its contextCSN after a crash
description: >
  Do two providers converge after one is killed? Not always. With back-mdb, slapd skips the documented scan
  for updates after the last checkpoint of contextCSN. It never sends those to its peer, and can later
  delete them itself. In the control, the provider shuts down cleanly.
labels: {class: replication, tier: server}
time: {limit: 4s}
system:
  groups:
    ldap: {options: {environment: {PROVIDERS: "ldap-1,ldap-2"}}}
    app: {options: {environment: {PROVIDERS: "ldap-1,ldap-2"}}}
load: {writes: {workload: {recordCount: 100}}}
faultMix: false
disk: null
knownDefects: []
faults:
  - {name: stop, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {node: ldap-2}, at: 1500ms, duration: 800ms}
  - {name: crash, kind: NodeChaos, action: kill, gracePeriod: 0s, selector: {node: ldap-1}, at: 2200ms, duration: 800ms}
checks:
  - always: {invariant: process.agrees}
sweep:
  grace=faults.crash.gracePeriod: [0s, 1s]
expect: {violated: [process.agrees], cells: [grace=0s]}
seeds: 1..3
captions:
  grace=0s: kill
  grace=1s: clean shutdown
