#!/bin/bash
# The use of CPUs and memory in /proc, and the limit on the size of files (tests/process/usage.py).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

cp "$root/tests/process/usage.py" .

# passes CASE [OPTION]
passes()
{
    cat >s.yaml <<END
squall: 2
name: usage
time: {warmup: 0s, limit: 5s}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./usage.py, $1], protocol: none${2:+, $2}}}
seeds: 1
END
    expect 0 ' n1 +passed' -- squall replay s.yaml --seed 1 --allow-processes --program-log='*'
}

passes cpu 'cpuPerSystemCall: 1ms'
passes memory
passes file_size 'ulimits: {fsize: 1000}'

finish
