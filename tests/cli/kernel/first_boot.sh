#!/bin/bash
# The option `cacheFirstBoot`: runs start from the disk that a first boot leaves, if that is safe.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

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
    - {name: test, model: process, nodes: 1, options: {protocol: none, oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "8"]}}
END
}
digest()
{
    squall replay s.yaml --allow-processes --seed 1 | grep -Eo 'digest [0-9a-f]{16}' | head -1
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

# A cached disk is synced. That matters if a power loss comes before the writeback of what the first boot has left unsynced.
power()
{
    run --set "faults=[{name: power, kind: NodeChaos, action: power-loss, selector: {group: db}, duration: 1s, $1}]" "${@:2}"
}
cached='claims("interference") | select(.topic == "cached-first-boot")'
boots true
expect_outcome 3 "$cached | .status == 3" -- power 'at: 1s'
expect_outcome 0 "none($cached)" -- power 'at: 40s' --set time.limit=60s --set 'system.groups.test.options.command=[sleep, "50"]'
boots 'trap "sync; exit 0" TERM; port serve 999 & wait'
expect_outcome 3 "$cached | .status == 3" -- power 'at: 1s'
boots sync
expect_outcome 0 "none($cached)" '.tested | any(.topic == "first-boot")' -- power 'at: 1s'

# The smaller cache has no room for the disk. The larger one has room only for its scratch copy.
mkdir tight
if unshare -rm mount -t tmpfs none tight 2>/dev/null; then
    boots 'head -c 400000 /dev/urandom >data/large'
    roomy=$(digest)
    for size in 8k 600k; do
        expect 0 "warning: .*'cacheFirstBoot'" "${roomy:-none}" -- env XDG_CACHE_HOME="$work/tight" unshare -rm \
            sh -c "mount -t tmpfs -o size=$size none tight && squall replay s.yaml --allow-processes --seed 1"
    done
else
    skip 'a full cache' 'the host cannot create user namespaces'
fi

# Each of these first boots does something that its disk does not reproduce.
boots 'port test-1'
expect_outcome 3 "$declined" -- run
expect 0 'db-1 +initializing' -- replay --set 'accept=[failed-command: cacheFirstBoot]'
boots 'trap "" TERM; port serve 999'
expect_outcome 3 "$declined" -- run
boots 'exec port serve 999; else exit 1'
expect_outcome 3 "$declined" -- run
expect 2 @invalid-option cacheFirstBoot -- squall check s.yaml --set 'system.groups.db.options.setup=["true"]'

# ---------------------------------------------------------------------------------------------- images
mkdir -p layer/bin
ln -s /usr/local/bin/sh layer/bin/sh
image()
{
    PATH=$work/programs:$PATH "$root/scenarios/compose/make-image.sh" -d layer -c "$2" images "$1" sh sleep mkdir head port || exit 2
}
image server '"ExposedPorts": {"7000/tcp": {}}, "Healthcheck": {"Test": ["CMD", "port", "localhost"], "Interval": 3000000000}'
image plain '"Cmd": ["sleep", "999"]'
# serves SCRIPT: as `boots`, with the default of cacheFirstBoot. Process 1 of `idle` has no signal handler.
serves()
{
    local common='model: process, nodes: 1, options: {protocol: none'
    cat >s.yaml <<END
squall: 2
name: s
time: {warmup: 0s, limit: 10s}
seeds: 1
system:
  groups:
    - {name: db, $common, image: './images:server', command: [sh, -c, 'if mkdir /data; then echo initializing; $1; fi; exec port serve 999']}}
    - {name: idle, $common, image: './images:plain'}}
    - {name: test, $common, image: './images:plain', after: {db: ready}, oneShot: true, command: [sh, -c, 'port db-1 && sleep 4']}}
END
}
# Only a first boot that writes much and is slow is cached. The image's health check applies, and the option overrides its keys.
serves 'head -c 2000000 /dev/urandom >/data/large; else head -c 2000000 /data/large >/dev/null'
expect 0 'db-1 +initializing' ' 3\.0[0-9]*s;' -- replay
expect 0 ' 5\.0[0-9]*s;' -- replay --set 'system.groups.db.options.healthcheck={interval: 5s}'
# shellcheck disable=SC2016 # the node's shell expands it
slow='for i in 1 2 3 4 5 6 7 8 9 10 11 12; do mkdir /data/$i; done'
serves "$slow"
expect 0 'db-1 +initializing' -- replay
serves "$slow; head -c 2000000 /dev/urandom >/data/large"
expect 0 '!db-1 +initializing' -- replay
expect_outcome 0 'probe("process.stop-timed-out") == 1' -- \
    run --set 'faults=[{name: stop, kind: NodeChaos, action: restart, selector: {group: idle}, at: 1s, gracePeriod: 1s}]'
expect 2 healthcheck -- run --set 'system.groups.test.options.after={idle: ready}'

finish
