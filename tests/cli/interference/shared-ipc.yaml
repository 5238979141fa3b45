squall: 2
name: shared-ipc
# Each node opens the same FIFO, but gets a pipe of its own.
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 2
  options:
    protocol: none
    oneShot: true
    image: ./oci:box
    mounts: {/v: 'shared:v'}
    command: [sh, -c, 'mkfifo /v/fifo; echo lost 1<>/v/fifo']
seeds: 1
