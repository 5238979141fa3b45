#!/bin/bash
# Patched system calls and lookahead make programs faster, and change nothing else.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

${CC:-cc} -O1 -D_GNU_SOURCE -o patched "$root/tests/process/patched.c" || exit 2
${CC:-cc} -O1 -D_GNU_SOURCE -static -o static "$root/tests/process/patched.c" || exit 2
cat >patched.yaml <<'END'
squall: 2
name: patched
time: {warmup: 0s, limit: 600ms}
system: {model: process, nodes: 1, options: {command: [./patched, stay], protocol: none}}
load: {app: {rate: 1/s}}
faults: [{name: pause, kind: NodeChaos, action: pause, mode: all, at: 450ms, duration: 50ms}]
checks: [{always: process.runs}]
seeds: 1..2
END
expect 0 'as on Linux, 0 sites' -- ./patched
expect 0 'as on Linux, 5 sites' -- squall replay patched.yaml --allow-processes --program-log \
    --set 'system.options.command=[./static, stay]'
squall replay patched.yaml --allow-processes --program-log >printed
expect 0 'as on Linux, 5 sites' -- cat printed

# squall prints each line at the time that the program has read, and the pause stops the program on time.
# shellcheck disable=SC2016
expect 0 '^[0-9]{3} lines, 0 at another time, 0 in the pause$' -- awk '$3 == "clock" {
        lines++; late += $1 != $4; paused += $4 > 0.45 && $4 < 0.5}
    END {print lines " lines, " late " at another time, " paused " in the pause"}' printed
digest=$(sed -n 's/^  digest \([0-9a-f]*\),.*/\1/p' printed)
expect 0 'clock_nanosleep' -- squall replay patched.yaml --allow-processes --log all --expect-hash "$digest"

finish
