# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: healthy.yaml
name: pysyncobj-cached-address
summary: A node restarts with a new address and never rejoins, because its peers cache DNS for a day
labels: {form: broken}
time: {limit: 16s}
system:
  groups:
    db:
      options:
        environment: {SETTINGS: '{"dnsCacheTime": 86400}'}
        ready: {port: 8080, log: became follower}
faultMix: false
faults:
  - {name: move, kind: NodeChaos, action: kill, newAddress: true, selector: {node: n1}, at: 4s, duration: 1s}
seeds: 1..1
