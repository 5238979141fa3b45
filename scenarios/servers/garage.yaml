squall: 2
name: garage
summary: A Garage cluster keeps its objects through a kill and a partition
description: >
  Does a Garage cluster with three replicas keep its objects through a kill and a partition? Yes.
  The other Garage scenarios extend this file.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 6s}

system:
  groups:
    - name: garage
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {garage: garage}
        files:
          garage.toml: |
            metadata_dir = "meta"
            data_dir = "data"
            db_engine = "lmdb"
            lmdb_map_size = "64MiB"
            metadata_fsync = true
            data_fsync = true
            replication_factor = 3
            rpc_bind_addr = "0.0.0.0:3901"
            rpc_public_addr = "${{address}}:3901"
            rpc_secret = "0000000000000000000000000000000000000000000000000000000000000000"
            s3_api = {s3_region = "garage", api_bind_addr = "0.0.0.0:3900"}
            admin = {admin_token = "admin", api_bind_addr = "0.0.0.0:3903"}
        command: [garage, -c, garage.toml, server]
        environment: {RUST_LOG: "garage=info,garage_api_common=warn", NO_COLOR: "1"}
        forbiddenLog: {blocks-intact: is corrupted}
        ready: {port: [3900, 3903]}
      faultModel:
        tolerates: [kill, power-loss, partition, pause, delay, disk-error, full-disk, short-write, races]

    - name: init
      model: process
      nodes: 1
      options:
        protocol: none
        oneShot: setup
        after: {garage: ready}
        command: [/usr/bin/python3, -S, ./garage_client.py, init]
        environment: &client
          SERVERS: ${{nodes garage}}
          SIZE: "4000"  # Garage stores objects below 3 KiB with their metadata.

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        command: [/usr/bin/python3, -S, ./garage_client.py]
        initialCopies: 4
        environment: *client

load:
  objects: {rate: 10/s, target: app, workload: {recordCount: 10, updateProportion: 70%}}

faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {group: garage}, at: 1s, duration: 500ms}
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {group: garage}, at: 3s, duration: 1s}

checks:
  - always: {invariant: no-lost-acked-write}

seeds: 1..1
