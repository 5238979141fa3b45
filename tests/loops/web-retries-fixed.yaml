# A bounded queue keeps the wait for a connection below the timeout.
squall: 2
extends: web-retries.yaml
name: web-retries-fixed
system:
  groups:
    api: {options: {environment: {QUEUE_LIMIT: 20}}}
