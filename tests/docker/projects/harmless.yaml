# Keys that should change nothing that a program sees.
services:
  peer: {image: box, networks: [default, labelled], command: [serve peer; stay]}

  lists:
    image: box
    labels: [a=b]
    label_file: [./service.labels]
    annotations: [a=b]
    expose: ['81', 82-83/udp]
    logging: {driver: json-file, options: {max-size: 1m}}
    attach: false
    pull_policy: never
    develop: {watch: [{action: sync, path: ./site, target: /site}]}
    depends_on: {peer: {condition: service_started, restart: true}}
    deploy: {labels: [a=b]}
    volumes: [listed:/volume]
    configs: [listed]
    secrets: [listed]
    command: &facts [basics; fact volume create /volume/file; fact files cat /listed /run/secrets/listed]

  maps:
    image: box
    labels: {a: b}
    label_file: ./service.labels
    annotations: {a: b}
    logging: {driver: local}
    pull_policy: refresh
    pull_refresh_after: 1w
    networks: {default: {priority: 10}, labelled: {gw_priority: 0}}
    deploy:
      mode: replicated
      labels: {a: b}
      placement: {constraints: [node.role == manager]}
      endpoint_mode: dnsrr
      update_config: {parallelism: 2}
      rollback_config: {parallelism: 2}
      resources: {reservations: {cpus: '0.25', memory: 16m}}
    volumes: [{type: volume, source: mapped, target: /volume, consistency: cached}]
    configs: [{source: mapped, target: /listed}]
    secrets: [{source: mapped, target: listed}]
    command: *facts

  resources:
    image: box
    mem_limit: 256m  # memswap_limit needs it
    memswap_limit: 512m
    mem_reservation: 16m
    mem_swappiness: 10
    oom_kill_disable: true
    oom_score_adj: 500
    cpu_shares: 512
    cgroup_parent: ${ENGINE_CGROUP:-}/parent
    command: [basics; fact oom-score cat /proc/self/oom_score_adj]

  capabilities:
    image: box
    cap_add: [SYS_NICE, NET_ADMIN]
    command: [basics; fact raise-priority probe nice -5]
  dropped:
    image: box
    cap_drop: [ALL]
    cap_add: [SETUID]
    command: [fact capabilities status CapEff; fact bounding-capabilities status CapBnd; fact give-away chown 1 /tmp]

networks:
  default: {driver: bridge, driver_opts: {com.docker.network.driver.mtu: 1400}, attachable: true, labels: [a=b]}
  labelled: {labels: {a: b}}
volumes:
  listed: {labels: [a=b]}
  mapped: {labels: {a: b}}
configs:
  listed: {file: ./plain.txt, name: other, labels: [a=b]}
  mapped: {file: ./plain.txt, labels: {a: b}}
secrets:
  listed: {file: ./plain.txt, name: other, labels: [a=b]}
  mapped: {file: ./plain.txt, labels: {a: b}}
x-squall: {system: {compose: {ignore: [mem_limit]}}}
