squall: 2
extends: openldap-find-bugs.yaml
name: openldap-early-modify
summary: An OpenLDAP consumer misses an update that overlaps the creation of its entry
description: >
  Does a consumer get every update of a provider with a slow disk? Not one that arrives while its entry is
  still being added. The provider finds no entry at first, applies the update after the add, and never
  sends it. In the control, the disk is fast, so no two requests overlap.
labels: {class: replication, tier: server}
time: {limit: 4s}
system:
  groups:
    ldap:
      options:
        commands:
          overlap: |
            change() { printf "dn: cn=new,cn=top\nchangetype: $1\n" | ldapmodify -x -H ldap://localhost:3389 -D cn=admin,cn=top -w secret; }
            change 'add\nobjectClass: item' &
            sleep 0.05
            change 'modify\nreplace: description\ndescription: changed'
load: {writes: {rate: 2/s}}
faultMix: false
disk: null
knownDefects: []
faults:
  - {name: slow, kind: IOChaos, action: latency, methods: [fsync], delay: 100ms, selector: {node: ldap-1}, at: 2100ms, duration: 300ms}
  - {name: overlap, kind: AppChaos, signal: overlap, selector: {node: ldap-1}, at: 2200ms}
sweep:
  fsync=faults.slow.delay: [100ms, 1ms]
expect: {violated: [process.agrees], cells: [fsync=100ms], library: slapd 2.6..}
seeds: 1..1
captions:
  fsync=100ms: slow disk
  fsync=1ms: fast disk
