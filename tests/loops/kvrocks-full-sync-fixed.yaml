# The primary archives enough WAL for the replica to catch up.
squall: 2
extends: kvrocks-full-sync.yaml
name: kvrocks-full-sync-fixed
system:
  groups:
    primary: {options: {environment: {WAL_TTL_S: 10800}}}
