# After a stall, jobs wait in a worker's socket for longer than the consumer's ack_wait, so JetStream delivers them
# again. The worker also processes the duplicates, which keeps new jobs waiting for longer than ack_wait.
# Sources, both about JetStream's predecessor NATS Streaming: https://github.com/nats-io/stan.net/issues/110 and
# https://github.com/nats-io/stan.go/issues/314
squall: 2
name: nats-redelivery
time: {warmup: 1s, limit: 40s}

system:
  groups:
    - name: broker
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
      options:
        protocol: none
        requires: {nats-server: nats-server}
        command: [nats-server, --jetstream, --store_dir, data]
        ready: {log: Server is ready}

    - name: worker
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
      options:
        protocol: none
        environment: {JOB_S: 0.05, ACK_WAIT_S: 1, MAX_DELIVER: 3, MAX_ACK_PENDING: 1000}
        command: [/usr/bin/python3, ./nats_jobs.py, worker, "broker-1:4222"]
        ready: {log: consuming}

    - name: api
      model: process
      nodes: 1
      faultModel: {tolerates: [partition, delay, loss, pause, load]}
      options:
        protocol: http
        port: 8080
        command: [/usr/bin/python3, ./nats_jobs.py, api, "broker-1:4222", "0.0.0.0:8080"]
        ready: {port: 8080, log: connected}

load:
  users:
    target: api
    rate: 9/s
    arrivals: poisson
    requests: [{path: /}]

client: {timeout: 2s, deadline: 2s, retry: {maxAttempts: 1}}

faultMix: true
