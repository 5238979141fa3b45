# One HTTP service on one CPU, saturated by 16 clients over loopback. ../saturation_measured.py builds the
# service, and sets its command.
squall: 2
name: http-saturation
time: {warmup: 1s, limit: 2s}
system:
  model: process
  nodes: 1
  options:
    protocol: http
    port: 8080
    command: [node, ./service.js]
    ready: {log: listening}
network:
  default: {latency: 10us, jitter: 5us, bandwidth: unlimited}
load:
  clients: {vus: 16, requests: [{path: /}]}
client: {timeout: 2s, deadline: none, retry: {maxAttempts: 1}}
seeds: 1
