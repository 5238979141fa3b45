#!/bin/bash
# Programs get the answers of Linux 6.1 from every host. tests/platform/guests.sh repeats the probes on other kernels.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! is_x86 "$topic"; then
    finish
    exit
fi
compile -iquote "$root" -o probes "$root/tests/process/kernel_version.c"
scenario probes.yaml <<'END'
time: {warmup: 0s, limit: 60s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./probes]}}
checks: [{always: process.runs}]
seeds: 1..1
END
expect 0 ' done$' -- squall replay probes.yaml --allow-processes --seed 1 --program-log
snapshot answers grep -o '[A-Za-z_][A-Za-z_ ]*, [-a-z, ]*: \[0\].*'
finish
