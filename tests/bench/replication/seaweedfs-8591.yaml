# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/seaweedfs.yaml
name: seaweedfs-8591
description: >
  A volume server can commit a vacuum while an earlier one is still running. Here a sync stalls the first vacuum,
  and a reset makes the master give it up. The second vacuum's commit closes the index, and the first one then crashes the server.
time: {limit: 12s}
load:
  files: {rate: 30/s, duration: 2500ms}
faults:
  - {name: slow-disk, kind: IOChaos, action: latency, delay: 7s, methods: [fsync], path: "*.dat", selector: {group: volume}, at: 3s, duration: 100ms}
  - {name: vacuum, kind: AppChaos, signal: vacuum, selector: {group: master}, at: 3010ms}
  - {name: reset, kind: NetworkChaos, action: reset, ports: 18080, selector: {group: master}, target: {group: volume}, at: 3200ms}
  - {name: second-vacuum, kind: AppChaos, signal: vacuum, selector: {group: master}, at: 8s}
seeds: 1..1
