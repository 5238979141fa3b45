# The consumer's max_ack_pending keeps the backlog in the stream, where no ack timer runs.
squall: 2
extends: nats-redelivery.yaml
name: nats-redelivery-fixed
system:
  groups:
    worker: {options: {environment: {MAX_ACK_PENDING: 4}}}
