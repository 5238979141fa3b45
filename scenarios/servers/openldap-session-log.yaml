squall: 2
extends: openldap-find-bugs.yaml
name: openldap-session-log
summary: An OpenLDAP provider misses updates when it catches up from a session log
description: >
  Does a provider get all updates that it missed while it was stopped? Not with syncprov-sessionlog. Its peer
  sends the deletes first, and they advance its contextCSN. It then ignores all earlier updates as
  "not new enough". The control has no session log.
labels: {class: replication, tier: server}
time: {limit: 4s}
system:
  groups:
    ldap: {options: {environment: {PROVIDERS: "ldap-1,ldap-2"}}}
    app: {options: {environment: {PROVIDERS: "ldap-1,ldap-2"}}}
faultMix: false
disk: null
knownDefects: []
faults:
  - {name: stop, kind: NodeChaos, action: kill, gracePeriod: 1s, selector: {node: ldap-2}, at: 3s, duration: 900ms}
sweep:
  log=system.groups.ldap.options.environment.LOG: [sessionlog, none]
expect: {violated: [process.agrees], cells: [log=sessionlog]}
seeds: 1..3
