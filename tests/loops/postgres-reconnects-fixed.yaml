# Clients wait a random time of up to 4 s before they reconnect.
squall: 2
extends: postgres-reconnects.yaml
name: postgres-reconnects-fixed
system:
  groups:
    app: {options: {environment: {BACKOFF_S: 4}}}
