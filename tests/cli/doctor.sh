#!/bin/bash
# `squall doctor`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

plugin -o leaky.so "$root/tests/plugins/leaky.c"

expect 0 'same trace .[0-9]+ records' '8 seeds with -j1 and -j4 +same results' '^deterministic: all replays are identical' -- \
    squall doctor tiny.yaml --seed 3
expect 0 'deterministic' -- squall doctor leaky.yaml
for what in stack heap counter environment memory; do
    expect 4 'DIFFERS at record 9:' 'baseline: at 203966773ns, node 0, send' '^NONDETERMINISM \(exit 4\)' \
        'inspect: squall replay leaky.yaml' -- squall doctor leaky.yaml --set system.options.what=$what
done
line=$(sed -n 's/^ *inspect: \(squall replay .*\)/\1/p' "$log" | head -n 1)
expect 0 'n1 +send +to n1: message \(8 bytes\)' -- sh -c "$line"
expect 4 'NONDETERMINISM: [0-9]+ runs? gave a different digest' 'NONDETERMINISM \(exit 4\)' -- \
    squall run leaky.yaml --set system.options.what=counter --recheck 100% --out nd
expect 4 'NONDETERMINISM: [0-9]+ runs? gave a different digest' '10 of the runs were reused' -- \
    squall run leaky.yaml --set system.options.what=counter --recheck 100% --out nd

finish
