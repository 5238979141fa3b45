#!/bin/bash
# Runs of built-in models and plugins do not depend on address randomization or on the size of the host's pages.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# As the linker does on arm64.
aligned=-Wl,-z,max-page-size=65536,-z,common-page-size=65536
plugin "$aligned" -o leaky.so "$root/tests/plugins/leaky.c"
scenario pointers.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: ./leaky.so, nodes: 3, options: {what: nothing}}
load:
  steady: {rate: 20/s}
faults:
  - {name: kill, kind: NodeChaos, action: kill, mode: one, at: 1s, duration: 200ms}
seeds: 1..4
END

# A replay is a new process with other random addresses, and without the worker's earlier runs. It exits with 4 if it differs.
for what in heap stack static; do
    expect 0 -- squall run pointers.yaml -j1 --set system.options.what=$what --out $what
    expect 0 -- squall replay $what --seed 1
    expect 0 -- squall replay $what --seed 4
done
# Under valgrind or the dynamic linker, /proc/self/exe is not squall, so squall must not execute it again.
expect 0 '^squall [0-9]' -- ld.so "$squall_path" --version
expect 4 -- squall doctor pointers.yaml --set system.options.what=static
expect 0 -- sh -c 'ulimit -v 4000000 && squall run pointers.yaml --set load.steady.workload.readProportion=100% --out limited'

expect 0 -- squall run pointers.yaml --set system.options.what=memory --out memory
plugin "$aligned" -o mapping.so -D_GNU_SOURCE "$root/tests/plugins/file_system.c"
scenario mapping.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: ./mapping.so, nodes: 3}
faults: [{name: power, kind: NodeChaos, action: power-loss, at: 1s, duration: 500ms}]
checks: [{always: model.always}]
seeds: 1..2
END
for bytes in 16384 65536; do
    plugin -o large_pages.so -D_GNU_SOURCE -DPAGE_BYTES=$bytes "$root/tests/plugins/large_pages.c"
    for what in heap memory; do
        expect 0 -- env LD_PRELOAD="$work/large_pages.so" squall replay $what --seed 4
    done
    expect 0 -- env LD_PRELOAD="$work/large_pages.so" squall run mapping.yaml --out mapping-$bytes
done

finish
