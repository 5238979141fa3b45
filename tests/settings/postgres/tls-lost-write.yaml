squall: 2
extends: tls-quorum.yaml
name: postgres-tls-lost-write
summary: Commits do not wait for their WAL, so the promoted standby lacks the last ones
labels: {form: lossy}
system: {groups: {db: {options: {arguments: {n1: [--synchronous_commit=off, --wal_writer_delay=10s]}}}}}
