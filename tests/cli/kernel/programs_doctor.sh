#!/bin/bash
# `squall doctor` finds a dynamic and a static program deterministic in every host environment.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -o dynamic "$root/tests/process/ticking.c" -D_GNU_SOURCE -pthread || exit 2
${CC:-cc} -static -o static "$root/tests/process/ticking.c" -D_GNU_SOURCE -pthread || exit 2
cat >ticking.yaml <<'END'
squall: 2
name: ticking
time: {warmup: 1s, limit: 3s}
system: {model: process, nodes: 2, options: {command: [./dynamic], protocol: none}}
load: {all: {rate: 1/s}}
checks: [{always: {invariant: process.runs}}]
END
for program in dynamic static; do
    expect 0 '\([1-9][0-9]+ ' -- squall doctor ticking.yaml --allow-processes --set "system.options.command=[./$program]"
done

finish
