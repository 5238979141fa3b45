squall: 2
extends: base.yml
name: postgres-slow-standby
summary: The standby is behind at the end because its link is slow, but it catches up
labels: {form: healthy}
network:
  links: [{between: [node=n1, node=n2], latency: 50ms, bandwidth: 64kbit}]
faults: []
