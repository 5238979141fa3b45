squall: 2
name: antithesis
description: >
  Planted: a program syncs the marker of a completed write, but not the written data. After a power loss, its own
  assertion finds the marker without the data. The control syncs both.
labels: {check: antithesis}
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options:
    protocol: none
    command: [sh, node.sh]
    files:
      node.sh: |
        if [ ! -e marker ]; then
            echo value >data
            touch marker
            sync $SYNCED .
        fi
        [ -s data ] && holds=true || holds=false
        echo '{"antithesis_assert": {"id": "data exists", "message": "data exists", "assert_type": "always",' \
            '"display_type": "Always", "hit": true, "must_hit": true, "condition": '$holds'}}' >>"$ANTITHESIS_SDK_LOCAL_OUTPUT"
        sleep 10
    environment: {SYNCED: marker}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 1s, duration: 100ms}
checks:
  - always: {invariant: antithesis}
sweep:
  system.options.environment.SYNCED: [marker, data marker]
expect: {violated: [antithesis], cells: [SYNCED=marker]}
seeds: 1..8
