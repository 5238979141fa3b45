squall: 2
name: untested-policy
# control: client.retry.retryOn=[overloaded]
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: http, command: [./web.sh], ready: {port: 80}}}
load:
  users:
    rate: 5/s
    requests:
      - {operation: write, method: POST, path: "/?{key}", body: "{value}", success: [200, 501]}
      - {operation: read, path: "/missing?{key}"}
client: {timeout: 200ms, deadline: none, retry: {maxAttempts: 3, retryOn: [timeout]}}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 100ms, duration: 1500ms}]
seeds: 1
