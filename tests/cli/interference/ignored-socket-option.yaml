squall: 2
name: ignored-socket-option
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options: # the option is IP_MINTTL
    protocol: none
    command: [python3, -Sc, 'import socket, time; socket.socket().setsockopt(0, 21, 255); time.sleep(9)']
checks: [always: process.runs]
seeds: 1
