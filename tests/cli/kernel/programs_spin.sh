#!/bin/bash
# Virtual time advances in spin loops, and the host's timing does not choose where their threads stop.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if [ -n "${EMULATED:-}" ] || ! has_programs; then
    skip "$topic" 'the build omits the model process'
    finish
    exit
fi

scenario spinning.yaml <<'END'
time: {warmup: 0s, limit: 10s, cpuLimit: 20s}
system:
  model: process
  nodes: 1
  options: {protocol: none, command: [./spinning], oneShot: true, cpus: 4}
seeds: 1
END
twice() { squall run spinning.yaml --allow-processes --restart --jobs 1 --recheck 100% "$@"; }

# The digest covers the printed counters. They lie in memory with -O0, and mostly in registers with -O2.
for level in -O0 -O2; do
    "${CC:-cc}" -D_GNU_SOURCE -g $level -fno-inline -pthread -o spinning "$root/tests/process/spinning.c" || exit 2
    expect 0 -- twice
done
# A branch depends on this counter, so no state of the loop is independent of the host.
expect 3 'n1 in count_to_limit at spinning.c' -- twice --set 'system.options.command=[./spinning, bounded]' --set time.cpuLimit=300ms

if command -v go >/dev/null; then
    CGO_ENABLED=0 go build -o garbage "$root/tests/process/garbage.go" || exit 2
    expect 0 -- twice --set 'system.options.command=[./garbage]' --seed 4 \
        --set 'faults=[{name: stalls, kind: StressChaos, action: stall, percent: 10%, maxDelay: 10ms, at: 0s, duration: 9s}]'
    CGO_ENABLED=0 go build -o allocating "$root/tests/process/allocating.go" || exit 2
    expect 0 -- twice --set 'system.options.command=[./allocating]'
else
    skip "$topic: Go" 'go is not installed'
fi

finish
