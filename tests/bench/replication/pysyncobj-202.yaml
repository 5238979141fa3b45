# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: pysyncobj-find-bugs.yaml
name: pysyncobj-202
description: A node forgets its term at a restart, so a stale member can win an election.
faultMix: false
disk: null
faults:
  - {name: away, kind: NodeChaos, action: kill, every: 3000ms, duration: 2999ms, between: [2s, 16s]}
  - {name: rest, kind: NodeChaos, action: kill, mode: all, every: {mean: 4000ms, distribution: exponential}, duration: 100ms, between: [2s, 16s]}
  - {name: rare, kind: NodeChaos, action: kill, selector: {as: event}, when: {io: '*', calls: rename, furtherIo: 4, ignoreFor: {mean: 4000ms}, again: true}, duration: 100ms, between: [2s, 16s]}
seeds: 1..12
