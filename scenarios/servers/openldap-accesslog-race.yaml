squall: 2
extends: openldap-find-bugs.yaml
name: openldap-accesslog-race
summary: A read frees the memory of a concurrent write in the accesslog of OpenLDAP 2.6.14
description: >
  Does accesslog record each update completely? Not in OpenLDAP 2.6.14. A search or bind frees the entryUUID
  that a concurrent write has saved. The log entry then lacks reqEntryUUID, and a rarer order of the threads
  corrupts the heap. In the control, the client sends one request at a time.
labels: {class: replication, tier: server}
time: {limit: 1s}
system:
  groups:
    ldap: {options: {environment: {LOG: accesslog}}}
load: {writes: {rate: 60/s, arrivals: poisson, workload: {recordCount: 3, updateProportion: 50%}}}
faultMix: false
disk: null
knownDefects: []
checks:
  - always:
      name: log-has-uuids
      selector: {node: ldap-1}
      command: "! ldapsearch -xLLL -H ldap://localhost:3389 -b cn=log '(&(reqType=modify)(!(reqEntryUUID=*)))' 1.1 | grep dn:"
sweep:
  clients=system.groups.app.options.copies: [3, 1]
expect: {violated: [log-has-uuids], cells: [clients=3], library: slapd 2.6.14..2.7.0}
seeds: 1..2
captions:
  log-has-uuids: entries of the access log lacked their UUID
