squall: 2
name: seaweedfs
summary: A SeaweedFS volume keeps its files through vacuums and a kill
description: >
  Does a SeaweedFS volume server keep the files that it acknowledged with fsync=true, through vacuums
  and a kill? Yes, if the kill misses the vacuums. The other SeaweedFS scenarios extend this file.
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 3s}

system:
  groups:
    - name: master
      model: process
      nodes: 1
      options:
        protocol: none
        requires: {weed: seaweedfs, curl: curl}
        command: [weed, master, -ip=master-1, -mdir=., -peers=none, -telemetry=false, -volumeSizeLimitMB=10]
        ready: {port: 9333}
        commands: {vacuum: "curl -s master-1:9333/vol/vacuum"}
      faultModel: {tolerates: [], actions: [{signal: vacuum, every: 3}]}

    - name: volume
      model: process
      nodes: 1
      options:
        protocol: http
        port: 8080
        requires: {weed: seaweedfs, curl: curl}
        after: {master: ready}
        command: [weed, volume, "-ip=${{name}}", -dir=., -master=master-1:9333, -max=1, -preStopSeconds=0]
        ready:  # Each server has a replica of volume 1.
          port: 8080
          command: curl -s "master-1:9333/vol/grow?count=1&replication=00$((${{size}} - 1))"; test -e 1.idx
      faultModel: {tolerates: [kill, power-loss, disk-error, full-disk, short-write, slow-disk, races], timeout: 500ms}

load:
  files:
    rate: 60/s
    target: volume
    workload: {recordCount: 20}
    requests:  # A path has the volume, the file's key, and a cookie of 8 digits.
      - {operation: write, method: PUT, path: "/1,1{key}0000000{key}?fsync=true", body: "{value}", weight: 4}
      - {operation: read, path: "/1,1{key}0000000{key}"}

faults:
  - {name: vacuum, kind: AppChaos, signal: vacuum, selector: {group: master}, every: 700ms, between: [0s, 2s]}
  - {name: crash, kind: NodeChaos, action: kill, selector: {group: volume}, at: 2s, duration: 100ms}

checks:
  - always: {invariant: no-lost-acked-write}
  - always:  # A damaged file gives status 500, which leaves the first check undecided.
      name: files-readable
      selector: {group: volume}
      command: '! for k in $(seq 0 19); do echo "url=${{name}}:8080/1,1${k}0000000$k"; done | curl -sIK - | grep "^HTTP/1.1 500"'

seeds: 1..1
