#!/bin/bash
# The option `cacheFirstBoot`: runs start from the disk that a first boot leaves, if that is safe.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

mkdir programs
${CC:-cc} -o programs/port "$root/tests/process/port.c" || exit 2

# boots SCRIPT: the first boot of `db` runs the script. The node passes its health check before it has initialized its data.
boots()
{
    cat >s.yaml <<END
squall: 2
name: s
time: {warmup: 0s, limit: 10s}
seeds: 1
system:
  programPath: [./programs]
  groups:
    - name: db
      model: process
      nodes: 1
      options:
        protocol: none
        requires: {port: tests}
        cacheFirstBoot: true
        healthcheck: {test: "true", interval: 1s}
        files: {config: original}
        command: [sh, -c, 'if mkdir data 2>/dev/null; then echo initializing; sleep 3; echo changed >config; $1; fi; cat config; exec port serve 999']
    - {name: test, model: process, nodes: 1, options: {protocol: none, oneShot: true, command: [sleep, "8"]}}
END
}
replay()
{
    squall replay s.yaml --allow-processes --seed 1 --program-log "$@"
}
run()
{
    squall run s.yaml --allow-processes --restart --jobs 1 --recheck 0% "$@"
}
digest()
{
    replay "$@" | grep -Eo 'digest [0-9a-f]{16}' | head -1
}
declined='claim("failed-command: cacheFirstBoot").status == 3'

boots true
expect 0 '!db-1 +initializing' 'db-1 +changed' -- replay
warm=$(digest)
holds 'a cold cache changes the run' [ "$warm" = "$(XDG_CACHE_HOME=$work/cold digest)" ]
holds 'the replay has no digest' [ -n "$warm" ]
expect 0 'db-1 +initializing' -- replay --set system.groups.db.options.cacheFirstBoot=false
expect 0 'db-1 +initializing' -- replay --set system.groups.db.options.cacheFirstBoot=auto
expect 0 '^ *2\.0.* db-1 +initializing' -- \
    replay --set 'faults=[{name: wipe, kind: NodeChaos, action: wipe, selector: {group: db}, at: 1s, duration: 1s}]'
boots 'echo again >config'
expect 0 'db-1 +again' -- replay

# Each of these first boots does something that its disk does not reproduce.
boots 'port test-1'
expect_outcome 3 "$declined" -- run
expect 0 'db-1 +initializing' -- replay --set 'accept=[failed-command: cacheFirstBoot]'
boots 'trap "" TERM; port serve 999'
expect_outcome 3 "$declined" -- run
boots 'exec port serve 999; else exit 1'
expect_outcome 3 "$declined" -- run
expect 2 @invalid-option cacheFirstBoot -- squall check s.yaml --set 'system.groups.db.options.setup=["true"]'

finish
