# The output buffer holds all writes that arrive during a transfer.
squall: 2
extends: redis-resync.yaml
name: redis-resync-fixed
system:
  groups:
    primary: {options: {environment: {BUFFER_LIMIT: 16mb}}}
