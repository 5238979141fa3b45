squall: 2
name: untested-assertion
# control: system.options.environment.CONDITION=true
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options:
    image: ./oci:box
    protocol: none
    command: [/start.sh]
    environment: {CONDITION: "false"}
    mounts: {/opt/antithesis/test/v1: ./assertion, /start.sh: ./start.sh}
seeds: 1
