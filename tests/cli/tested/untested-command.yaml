squall: 2
name: untested-command
# control: system.options.environment.LENGTH=1
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options:
    image: ./oci:box
    protocol: none
    command: [/start.sh]
    environment: {LENGTH: "100"}
    mounts: {/opt/antithesis/test/v1: ./command, /start.sh: ./start.sh}
seeds: 1
