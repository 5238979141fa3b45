# Does RabbitMQ keep my confirmed messages?
squall: 2
name: rabbitmq
summary: A RabbitMQ quorum queue survives the crash of its leader
description: >
  Does a quorum queue keep confirmed messages when its leader crashes? Yes, because a majority has
  synced each of them. This file is the recipe that the other RabbitMQ scenarios extend. It works with
  RabbitMQ 3.10 and 4. Each start of a node takes about 7 CPU seconds.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 12s, cpuLimit: 10m}

system:
  groups:
    - name: mq
      model: process
      nodes: 3
      options:
        protocol: none
        requires: {rabbitmq-server: rabbitmq-server}
        files:
          rabbitmq.conf: |
            loopback_users = none
            log.console = true
            log.console.use_colors = off
            log.file = false
            cluster_formation.peer_discovery_backend = classic_config
            ${{nodes "cluster_formation.classic_config.nodes.{index} = rabbit@{name}" "\n"}}
        setup: [sh, -c, 'umask 077; echo ONESECRETFORALLNODES >.erlang.cookie']
        command:
          - sh
          - -ec
          - |
            # Debian's wrapper in /usr/sbin works only for the users root and rabbitmq.
            server=$(command -v rabbitmq-server)
            [ "$server" != /usr/sbin/rabbitmq-server ] || server=/usr/lib/rabbitmq/bin/rabbitmq-server
            exec "$server"
        environment:
          RABBITMQ_CONFIG_FILE: /squall-node/rabbitmq.conf
          RABBITMQ_MNESIA_BASE: /squall-node/data
          RABBITMQ_LOG_BASE: /squall-node/log
          RABBITMQ_ENABLED_PLUGINS_FILE: /squall-node/enabled_plugins
        # RabbitMQ does not sync some files of its first start: see rabbitmq-first-boot-power-loss.
        ready: {port: 5672, command: sync}
        readyAfterRestart: {port: 5672}
        forbiddenLog: {rabbitmq.queue-recovers: Restarting crashed queue}
        roles:  # in the Raft group of the first queue
          leader: "queue 'q0'.* -> leader in term"
          follower: "queue 'q0'.*(detected a new leader|leader -> follower)"
        # Prints the log position and the length of this node's copy of q0. It needs a quorum queue on each of several nodes.
        compare: |
          PATH=/usr/lib/rabbitmq/bin:$PATH
          rabbitmqctl eval "{ok, Copy, _} = ra:local_query({'%2F_q0', node()}, fun rabbit_fifo:query_messages_total/1), Copy."
        commands:
          take-lead: |
            PATH=/usr/lib/rabbitmq/bin:$PATH
            rabbitmqctl eval "ok = ra:transfer_leadership({'%2F_q0', node()}, {'%2F_q0', node()})."
      faultModel:  # for `faultMix: true`
        timeout: 3s
        failover: true
        actions: [{signal: take-lead, role: follower}]

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {/usr/lib/python3/dist-packages/amqp: python3-amqp}
        command: [/usr/bin/python3, ./rabbitmq_client.py]
        ready: {command: /usr/bin/python3 ./rabbitmq_client.py declare}  # waits until all nodes have joined
        copies: 3
        environment:
          SERVERS: ${{nodes mq "{name}:5672"}}
          QUEUE_TYPE: quorum  # or classic
          PERSISTENT: "true"  # the delivery mode, which a quorum queue ignores

network: {default: {latency: 500us, jitter: 200us}}

client: {timeout: 3s}

load:
  messages: {rate: 5/s, target: app, workload: {type: queue, recordCount: 1, updateProportion: 75%, valueFormat: text}}

faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 3s, duration: 1s}

checks:
  - always: {invariant: queue}

thresholds:
  success: ["rate > 50%"]

seeds: 1..1
seedsPerBoot: 20  # saves CPU time; set 1 for independent runs
