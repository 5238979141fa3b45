squall: 2
name: t
system: {model: raft}
description: "ÿ"
