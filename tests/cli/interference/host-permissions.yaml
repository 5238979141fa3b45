squall: 2
name: host-permissions
# On Docker, this user could not write to the host's file.
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options:
    protocol: none
    oneShot: true
    image: ./oci:box
    user: '4321:4321'
    mounts: {/file: ./helper.c}
    command: [sh, -c, 'echo >>/file']
seeds: 1
