squall: 2
extends: openldap-find-bugs.yaml
name: openldap-unrelayed-delete
summary: One of three OpenLDAP providers keeps an entry that the others have deleted
description: >
  Do three providers agree after a partition? Not if ldap-1 reconnects to ldap-2 while that one catches up
  from ldap-3. ldap-2 attributes the deletes that it finds to ldap-1, and so does not pass them on. It still
  sends the new contextCSN. In the control, ldap-1 reconnects afterwards.
labels: {class: replication, tier: server}
time: {limit: 11s}
system:
  groups:
    ldap:
      nodes: 3
      options:
        environment: {PROVIDERS: "ldap-1,ldap-2,ldap-3"}
        probes: {openldap.refreshes: rid=003 starting refresh .*sid=002}
    app: {options: {environment: {PROVIDERS: "ldap-1,ldap-2,ldap-3"}}}
load: {writes: {rate: 40/s, workload: {recordCount: 200}}}
faultMix: false
disk: null
knownDefects: []
faults:
  - {name: stop, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {node: ldap-2}, at: 2500ms, duration: 1500ms}
  - {name: from-2, kind: NetworkChaos, action: partition, selector: {node: ldap-1}, target: {node: ldap-2}, at: 3s, duration: 1500ms}
  - {name: from-3, kind: NetworkChaos, action: partition, selector: {node: ldap-1}, target: {node: ldap-3}, at: 3s, duration: 7s}
  - {name: slow-refresh, kind: NodeChaos, action: pause, selector: {node: ldap-3}, when: {probe: openldap.refreshes}, between: [4s, 6s], duration: 3s}
sweep:
  partition=faults.from-2.duration: [1500ms, 7s]
expect: {violated: [process.agrees], cells: [partition=1500ms]}
seeds: 1..1
captions:
  partition=1500ms: reconnect during the catch-up
  partition=7s: reconnect after the catch-up
