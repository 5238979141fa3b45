squall: 2
name: t
name: u
system: {model: raft, model: echo}
