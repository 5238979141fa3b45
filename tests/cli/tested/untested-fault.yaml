squall: 2
name: untested-fault
# control: faults.crash.at=1900ms
time: {warmup: 2s, limit: 4s}
system: {model: server, nodes: 1}
load: {users: {rate: 20/s}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 1s, duration: 500ms}]
thresholds: {success: ["rate > 50%"]}
seeds: 1
