squall: 2
name: "Not A Name"
system: {model: raft}
