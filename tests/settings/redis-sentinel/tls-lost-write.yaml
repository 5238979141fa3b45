squall: 2
extends: tls-only.yaml
name: redis-sentinel-tls-lost-write
summary: The primary has no append-only file, so it restarts empty and its replicas copy that
labels: {form: lossy}
system: {groups: {db: {options: {arguments: {db-1: [--appendonly, "no"]}}}}}
