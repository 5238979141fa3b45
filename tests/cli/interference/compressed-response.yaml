squall: 2
name: compressed-response
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options:
    protocol: http
    command: [./http-server]
    environment: {ANSWER: "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\nx"}
    ready: {port: 80}
load:
  api: {operations: 1, requests: [{path: /answer, contains: Welcome}]}
checks: [always: process.runs]
seeds: 1
