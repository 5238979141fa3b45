# The handshakes, response sizes and timeouts of a built-in client. golden.sh builds ./program from program.c.
squall: 2
name: connections
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: http, port: 7000, command: [./program, server], ready: {port: 7000}}}
network: {clients: {latency: 5ms, bandwidth: 10mbit}}
load: {users: {rate: 70/s, arrivals: poisson}}
client: {timeout: 60ms, retry: {maxAttempts: 1}}
seeds: 1
