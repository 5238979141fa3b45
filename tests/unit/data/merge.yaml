squall: 2
name: t
system: {model: raft}
network:
  <<: [a, 5]
