squall: 2
extends: base.yml
name: postgres-delayed-standby
summary: The standby applies each commit 90 s late, as the scenario declares
labels: {form: healthy}
system:
  options:
    arguments: {n2: [--recovery_min_apply_delay=90s]}
    replicas: {delay: 90s}
faults: []
