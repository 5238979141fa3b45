# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/etcd-find-bugs.yaml
name: etcd-11651
description: >
  A member that restarts just after a change of a role applies that change again. Its revision of the users and roles
  is then ahead, so it skips each later write of a user who has logged in.
time: {limit: 4s}
disk: null
faultMix: false
system:
  options:
    environment: {ETCD_HEARTBEAT_INTERVAL: 40, ETCD_ELECTION_TIMEOUT: 200}
load: {large: null, watches: null, subscribers: null, clients: null, cold: {startTime: 2s}}
faults:
  - {name: enable-auth, kind: AppChaos, signal: enable-auth, selector: {node: n1}, at: 0s}
  - {name: change-role, kind: AppChaos, signal: change-role, selector: {node: n1}, at: 500ms}
  - {name: restart, kind: NodeChaos, action: kill, selector: {node: n3}, at: 1s, duration: 100ms}
checks:
  - always: {invariant: replicas-agree}
knownDefects: []
