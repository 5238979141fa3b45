squall: 2
extends: tls-only.yaml
name: etcd-tls-lost-write
summary: The data directory is in memory, so the power loss empties the cluster
labels: {form: lossy}
system: {options: {environment: {DATA: /tmp/data}}}
