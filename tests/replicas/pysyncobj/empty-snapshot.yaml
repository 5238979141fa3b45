# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: pysyncobj-empty-snapshot
summary: Snapshots omit the data, so a follower that installs one misses the writes that it covers
labels: {form: broken}
time: {limit: 16s}
system:
  groups:
    db:
      options:
        environment: {EARLY_ATTRIBUTE: "yes", SETTINGS: '{"logCompactionMinEntries": 10}'}
client: {route: first}
faultMix: false
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n3}, at: 4s, duration: 3s}
seeds: 1..1
