squall: 2
name: api-server
# The program does not need the answer.
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options:
    protocol: none
    pod: main
    restartPolicy: Never
    oneShot: true
    command: [bash, -c, ': </dev/tcp/kubernetes.default/443; exit 0']
seeds: 1
