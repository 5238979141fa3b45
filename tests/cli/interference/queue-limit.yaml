squall: 2
name: queue-limit
# The paused server collects 1,050,000 requests.
time: {warmup: 0s, limit: 1100ms}
system: {model: server, nodes: 1}
load: {ops: {rate: 1000000/s}}
client: {timeout: 1ms, retry: {maxAttempts: 1}}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 50ms, duration: forever}]
thresholds: {success: ["rate < 50%"]}
seeds: 1
