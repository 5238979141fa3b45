squall: 2
name: backlog
# The paused server queues 2,000 requests, and its host drops none.
time: {warmup: 0s, limit: 5s}
system: {model: server, nodes: 1, options: {serviceTime: 500us}}
load: {users: {rate: 1000/s}}
client: {timeout: 4s}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 2s}]
seeds: 1
