#!/bin/bash
# Stores to mapped files: none is missed, and a sync compares only the changed blocks.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

source=$root/tests/process/stores.c
scenario plugin.yaml <<'END'
time: {warmup: 0s, limit: 20s}
system: {model: ./stores.so, nodes: 1}
faults: [{name: kill, kind: NodeChaos, action: kill, at: 9s, duration: 1s}]
checks: [{always: model.always}]
seeds: 1..1
END
sed 's|model: ./stores.so|model: process, options: {protocol: none, command: [./stores]}|
     s|model.always|process.runs|' plugin.yaml >program.yaml

# squall reads what it compares. Comparing all 4 MiB at the 400 syncs of two boots would read over 1 GB.
reads_little()
{
    if [ ! -r /proc/self/io ]; then
        skip 'the cost of syncs' 'the host cannot count the bytes that a process reads'
        return
    fi
    expect 0 '^rchar: [0-9]{1,9}$' -- \
        sh -c "squall run $1 --allow-processes -j1 --restart --recheck=0 && cat /proc/\$\$/io"
}

for flags in -DPLAIN -DUSES_MPROTECT; do
    plugin -o stores.so -D_GNU_SOURCE -DPLUGIN $flags "$source"
    expect 0 -- squall run plugin.yaml -j1 --restart
done
plugin -o stores.so -D_GNU_SOURCE -DPLUGIN -DSYNCS=200 "$source"
reads_little plugin.yaml

${CC:-cc} -D_GNU_SOURCE -iquote "$root" -o like-docker "$root/tests/process/like_docker.c" \
    "$root/sim/cli/doctor/container_filter.c" || exit 2
${CC:-cc} -O1 -D_GNU_SOURCE -DUSES_MPROTECT -o stores "$source" || exit 2
expect 0 '^ *10\.0.*stores are done' -- ./like-docker squall replay program.yaml --allow-processes --seed 1 --program-log
# The shared boot ends amid the stores.
sed 's|command: ../stores.|ready: {log: go}, command: [sh, -c, "(sleep 0.5; echo go) \& exec ./stores"]|' program.yaml >boot.yaml
expect 0 -- squall run boot.yaml --allow-processes -j1 --set seedsPerBoot=3 --seed 1..3 --recheck=100
for uses_msync in 0 1; do
    ${CC:-cc} -O1 -D_GNU_SOURCE -DSYNCS=200 -DUSES_MSYNC=$uses_msync -o stores "$source" || exit 2
    reads_little program.yaml
done
finish
