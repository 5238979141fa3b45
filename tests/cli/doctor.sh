#!/bin/bash
# `squall doctor`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

plugin -o leaky.so "$root/tests/plugins/leaky.c"

expect 0 '\([0-9]+ [a-z]+\)$' -- squall doctor tiny.yaml --seed 3
snapshot deterministic no_numbers
expect 0 'deterministic' -- squall doctor leaky.yaml
for what in stack heap counter environment memory; do
    expect 4 'DIFFERS .* 9:' 'baseline: .* 203966773ns, node 0, send' '^NONDETERMINISM' \
        ': squall replay leaky.yaml' -- squall doctor leaky.yaml --set system.options.what=$what
done
line=$(grep -om 1 'squall replay .*' "$log")
expect 0 'n1 +send .* n1: .*\(8 ' -- sh -c "$line"
expect 4 '-j1 +RESULTS DIFFER' -- squall doctor leaky.yaml --set system.options.what=counter --jobs 1
# The verdict stays when the runs are reused.
for simulated in 10 0; do
    expect_outcome 4 '.nondeterministic > 0' 'claims("determinism").status == 4' -- \
        squall run leaky.yaml --set system.options.what=counter --recheck 100% --out nd
    simulated $simulated nd
done

finish
