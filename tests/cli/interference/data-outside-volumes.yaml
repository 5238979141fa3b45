squall: 2
name: data-outside-volumes
# The server syncs a file that is in no volume.
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options:
    protocol: none
    image: ./oci:box
    command: [sh, -c, 'mkdir /data; echo order >/data/orders; sync /data/orders; sleep 9']
checks: [always: {name: written, command: test -s /data/orders}]
seeds: 1
