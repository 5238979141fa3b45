#!/bin/bash
# The threads of a program share one kernel thread, and keep their own state.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -O1 -D_GNU_SOURCE -o threads "$root/tests/process/threads.c" -pthread -lm || exit 2
cat >threads.yaml <<'END'
squall: 2
name: threads
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {command: [./threads, stay], protocol: none}}
load: {app: {rate: 1/s}}
accept: [untested-load]  # the load only keeps the run going
checks: [{always: process.runs}]
seeds: 1..2
END
expect 0 'as on Linux' -- ./threads
expect 0 'n1 +as on Linux' -- squall replay threads.yaml --allow-processes --seed 1 --log node=n1
expect 0 '!NONDETERMINISM' -- squall run threads.yaml --allow-processes -j1 --recheck 100%

finish
