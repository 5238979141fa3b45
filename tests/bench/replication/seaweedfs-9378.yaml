# SPDX-License-Identifier: GPL-3.0-or-later
squall: 2
extends: ../../../scenarios/servers/seaweedfs.yaml
name: seaweedfs-9378
description: >
  A volume server remembers that its last access to a volume has failed with EIO. If its next heartbeat comes before
  a successful access, it deletes the volume's files. Here writes to the disk fail for a few seconds, and all earlier files are lost.
time: {limit: 9s}
load:
  files: {rate: 20/s}
faults:
  - {name: disk-error, kind: IOChaos, action: fault, errno: EIO, selector: {group: volume}, path: "*.dat", methods: [write], at: 1s, duration: 6s}
seeds: 1..1
