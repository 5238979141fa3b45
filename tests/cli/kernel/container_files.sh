#!/bin/bash
# The files of a container: its image, mounts, devices and permissions, and what survives each fault.
# shellcheck source=tests/cli/lib.sh
# shellcheck disable=SC2016
. "$(dirname "$0")/../lib.sh"

mkdir -p layer/{app/old,data,seed,var/log,run} host/sub
echo image | tee layer/app/{conf,gone,first,old/file} layer/{data,seed}/initial >/dev/null
head -c 2000000 /dev/zero >layer/app/large
ln layer/app/first layer/var/second
ln -s ../run layer/var/run
ln -s /dev/stdout layer/var/log/access.log
ln -s /proc/1/fd/1 layer/var/log/main.log
cp "$root/tests/process/container_files.sh" layer/app/test.sh
echo host | tee host/file secret >/dev/null
"$root/scenarios/compose/make-image.sh" -c '"Volumes": {"/data": {}}' -d layer oci files busybox || exit 2

# scenario OPTIONS [LINE...]: writes s.yaml with one container.
scenario()
{
    printf '%s\n' 'squall: 2' 'name: s' 'seeds: 1' 'time: {warmup: 0s, limit: 20s}' \
        "system: {model: process, nodes: 1, options: {protocol: none, image: ./oci, $1}}" "${@:2}" >s.yaml
}
# passes PART [OPTIONS [LINE...]]: runs a part of tests/process/container_files.sh.
passes()
{
    scenario "oneShot: true, command: [sh, /app/test.sh, $1]${2:+, $2}" "${@:3}"
    expect 0 " done $1\$" -- replay
}
mounts='mounts: {/seed: volume, /new/volume: volume, /bind: ./host, /bind/sub/nested: tmpfs, /missing: ./none, /run: tmpfs,
  /var/run/secrets/key: ./secret, /frozen: ./host}'

# ---------------------------------------------------------------------------------------------- files
passes image
passes system
shows ' via-stdout$' ' via-stderr$' ' via-link$' ' via-process-1$'
passes mounts "$mounts, readOnly: [/frozen, /var/run/secrets/key], files: {/app/conf: inline, /run/new/conf: memory}"
holds 'a bind mount leaves the host unchanged' [ "$(cat host/file secret; ls host; ls -d none 2>/dev/null)" = $'host\nhost\nfile\nsub' ]
passes read_only "$mounts, readOnly: [/], workingDirectory: /made/here"
passes owner "$mounts, user: '1000:1001', extraGroups: [7]" 'accept: [host-permissions]'
passes permissions
passes capacity '' 'disk: {default: {capacity: 1MiB}}'

# Unchanged files take no time and meet no fault, and a written file does.
passes faults '' 'disk: {default: {read: 1s}}' 'faults: [{name: f, kind: IOChaos, action: fault, methods: [read], mode: all, at: 0s, duration: 9s}]'
shows '^ *0\.0[0-9]* .* done faults$'

# A mount of the host that is not simulated matters only if a program uses it.
outside='mounts: {/var/run/host.sock: outside, /app/old: outside, /sys/fs/cgroup: outside}'
scenario "oneShot: true, command: [cat, /app/conf], $outside"
expect 0 -- run
scenario "oneShot: true, command: [sh, -c, '! cat /app/old/file'], $outside"
expect_outcome 3 '[.claims[].name | select(test("refused-connection.*/app/old"))] != []' -- run
scenario "oneShot: true, command: [sh, -c, '! stat /run/host.sock'], $outside"
expect_outcome 3 '[.claims[].name | select(test("refused-connection.*/var/run/host.sock"))] != []' -- run

scenario "oneShot: true, command: [cat, /app/old/file], $outside"
expect_outcome 3 'claim("fatal-refusal: main").observed | contains("/app/old")' -- run
# A device hides a file, also in a read-only root. Every user can write to the directory for Antithesis logs.
scenario "oneShot: true, user: '1000', readOnly: [/], mounts: {/app/conf: /dev/null},
    command: [sh, -ec, 'echo lost >/app/conf; test ! -s /app/conf; echo log >\$ANTITHESIS_OUTPUT_DIR/log']"
expect 0 -- run
# asserts CONDITION: the scenario's own value of the variable does not hide an assertion, whose details are not strictly JSON.
asserts()
{
    echo '{"antithesis_assert": {"hit": true, "must_hit": true, "assert_type": "always", "message": "NaN", "condition": '"$1"',' \
        '"details": {"a": NaN, "b": -Infinity}}}' >line
    scenario "oneShot: true, environment: {ANTITHESIS_SDK_LOCAL_OUTPUT: /own}, mounts: {/line: ./line},
        command: [sh, -c, 'cat /line >>\$ANTITHESIS_SDK_LOCAL_OUTPUT']"
    run "${@:2}"
}
expect_outcome 0 'claim("antithesis").status == 0' -- asserts true
expect_outcome 1 'claim("antithesis").status == 1' -- asserts false

# ---------------------------------------------------------------------------------------------- what survives
# survives FAULT EXPECTED [OPTIONS]: what the second start finds of the first one's changes.
survives()
{
    scenario "command: [sh, /app/test.sh, survive], $mounts${3:+, $3}" 'accept: [nothing-checked, untested-load]' 'load: {idle: {rate: 1/s, duration: 3s}}' \
        "faults: [{name: f, kind: NodeChaos, mode: all, at: 1s, $1}]"
    expect 0 "^ *[12]\.[0-9]* .* found $2\$" -- replay
}
survives 'action: restart' 'layer=kept removed=yes link=kept volume=kept bind=kept tmpfs=none shm=none unsynced=kept'
survives 'action: power-loss, unsynced: lost, duration: 1s' \
    'layer=kept removed=yes link=kept volume=kept bind=kept tmpfs=none shm=none unsynced=image'
survives 'action: restart, recreate: true' 'layer=image removed=no link=image volume=kept bind=kept tmpfs=none shm=none unsynced=kept'
survives 'action: wipe, duration: 1s' 'layer=image removed=no link=image volume=image bind=host tmpfs=none shm=none unsynced=image'

# `wipe` returns to the result of `setup`, and a new container keeps only its volumes.
setup='setup: [sh, /app/test.sh, prepare]'
survives 'action: wipe, duration: 1s' 'layer=setup removed=no link=setup volume=setup bind=setup tmpfs=none shm=none unsynced=image' "$setup"
holds 'the cached disk has no unchanged files' [ "$(stat -c %s cache/squall/setup/*.image | sort -n | tail -1)" -lt 100000 ]
survives 'action: kill, gracePeriod: 1ms, recreate: true, duration: 1s' \
    'layer=image removed=no link=image volume=kept bind=kept tmpfs=none shm=none unsynced=kept' "$setup"

# ---------------------------------------------------------------------------------------------- refusals
# refused OPTIONS PATTERN
refused()
{
    scenario "command: [sh], $1"
    expect 2 @invalid-option "$2" -- squall check s.yaml
}
refused 'mounts: {data: volume}' "mounts: 'data'"
refused 'mounts: {/sys/fs/cgroup: tmpfs}' /sys/fs/cgroup
refused 'mounts: {/a: named}' "'named'"
refused 'mounts: {/a: volume, /a/: tmpfs}' "mounts: '/a'"
refused 'readOnly: [/app]' "readOnly: '/app'"
refused 'files: {conf: text}' "files: 'conf'"
sed -i 's|image: ./oci|mounts: {/a: volume}|' s.yaml
expect 2 @invalid-option "mounts: .*'image'" -- squall check s.yaml
sed -i 's|mounts: {/a: volume}, ||; $a faults: [{name: f, kind: NodeChaos, action: restart, recreate: true, at: 1s}]' s.yaml
expect 2 @missing-prerequisite "'recreate'" -- squall check s.yaml
scenario 'oneShot: true, command: ["true"], mounts: {/app: ./secret}'
expect 2 @invalid-option "'/app'" -- replay

finish
