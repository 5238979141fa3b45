#!/bin/bash
# The touched memory of a pod's containers, compared with their limits.
# shellcheck disable=SC2016,SC2119
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -D_GNU_SOURCE -o toucher "$root/tests/process/touch.c"
"$root/scenarios/compose/make-image.sh" images box busybox "$PWD/toucher" >/dev/null || exit 2

idle='trap exit TERM; sleep 9999 & wait'
# container NAME SCRIPT [OPTIONS]: adds a container to the pod `app`.
container()
{
    echo "    - {name: $1, model: process, nodes: 1, options: {protocol: none, image: ./images, pod: app,
        forbiddenLog: {wrong: WRONG}, command: [sh, -c, '$2']${3:+, $3}}}" >>s.yaml
}
# limited SCRIPT [OPTIONS]: writes s.yaml, in which the script has 16 MiB.
limited()
{
    printf 'squall: 2\nname: s\ntime: {warmup: 0s, limit: 6s}\nseeds: 1\nchecks: [always: process.runs]\nsystem:\n  groups:\n' >s.yaml
    container app "{ $1; } || echo WRONG; $idle" "memoryLimit: 16MiB${2:+, $2}"
}
# write NAME MIB: a script that writes a file in the pod's memory.
write()
{
    echo "dd if=/dev/zero of=/dev/shm/$1 bs=1M count=$2"
}
passes()
{
    expect_outcome 0 'signatures == []' -- run
}
exceeds()
{
    expect_outcome 3 '.claims[.answer.claim].topic == "exceeded-memory"' 'signatures == []' -- run
}

# ---------------------------------------------------------------------------------------------- processes
# dd touches its buffer only if it has something to read.
limited 'dd if=/dev/zero bs=48M count=1 | sleep 9999'
exceeds
limited 'sleep 9999 | dd bs=48M count=1'
passes
for behavior in shared exit unmap advise exec memfd-written memfd-mapped memfd-both memfd-closed; do
    limited "toucher $behavior 24"
    exceeds
done
for arguments in 'fork 15' 'sparse 128' 'memfd-both 15' 'memfd-closed 15; toucher memfd-closed 15'; do
    limited "toucher $arguments"
    passes
done
# A shared boot neither hides its pages nor doubles them.
for arguments in 'keep 15' 'shared 15' 'memfd-mapped 15' 'workers 15 anonymous' 'keep 15 /dev/shm/f'; do
    limited "toucher $arguments & sleep 1; : >/tmp/up; sleep 3; toucher keep \$more" \
        "readinessProbe: {command: [test, -e, /tmp/up], period: 1s}, environment: {more: '9'}"
    sed -i 's/^seeds: 1/seeds: 1..2\nseedsPerBoot: 2/' s.yaml
    exceeds
    sed -i "s/more: '9'/more: '1'/" s.yaml
    passes
done

# ---------------------------------------------------------------------------------------------- shared memory
# Each object counts once and without its holes, even after its writers have ended.
for kind in anonymous memfd segment removed-segment unlinked /dev/shm/f; do
    for behavior in workers exit; do
        limited "toucher $behavior 24 $kind"
        exceeds
    done
    limited "toucher fork 15 $kind"
    passes
done
limited 'toucher keep 24 /on-disk'
passes
# Only an object with a name outlasts its mappings.
for kind in segment /dev/shm/f; do
    limited "toucher exit 12 $kind; toucher keep 12"
    exceeds
done
for arguments in 'exit 12 removed-segment' 'exit 12 unlinked' 'punch 12 /dev/shm/f'; do
    limited "toucher $arguments; toucher keep 12"
    passes
done
# A read neither doubles the stores nor charges them to the reader.
limited 'toucher exit 12 /dev/shm/f; head -c 12582912 /dev/shm/f >/dev/null; toucher keep 1'
passes
limited 'sleep 1; head -c 25165824 /dev/shm/f >/dev/null'
container side 'toucher keep 24 /dev/shm/f' 'memoryLimit: 32MiB'
passes
limited 'toucher keep 24 /dev/shm/f'
container side "$idle"
exceeds

# ---------------------------------------------------------------------------------------------- files
# Files in memory count for their writer.
limited "$(write f 24)"
exceeds
container side "$idle"
exceeds
limited :
container side "$(write f 24); $idle" 'memoryLimit: 32MiB'
passes
# The writer is charged until any container deletes them, and a deletion of other files gives it no credit.
limited "$(write a 12); sleep 2; $(write b 12)"
container side "$(write own 24); sleep 1; rm /dev/shm/a; $idle" 'memoryLimit: 64MiB'
passes
limited "$(write a 12); sleep 2; rm /dev/shm/own; $(write b 12)"
container side "$(write own 24); $idle" 'memoryLimit: 64MiB'
exceeds
# The files of an init container count against the pod's limit, which is the larger of the two.
limited 'toucher keep 12'
container init "$(write f 12)" 'container: init, memoryLimit: 16MiB'
exceeds
container side "$idle" 'memoryLimit: 16MiB'
passes
limited 'toucher keep 12'
container init "$(write f 12)" 'container: init, memoryLimit: 32MiB'
passes
# Each container is within its limit, but the pod is not.
limited 'toucher keep 15'
container init "$(write f 15)" 'container: init, memoryLimit: 16MiB'
container side 'toucher keep 15' 'memoryLimit: 16MiB'
exceeds

finish
