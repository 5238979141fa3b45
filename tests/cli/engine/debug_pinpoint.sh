#!/bin/bash
# `squall pinpoint` finds the moment that decides a failure.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The power fails at 6s, whatever chance does: what it leaves of the disk is drawn then.
expect 0 ' no-lost-acked-write ' '^  6s .* <- ' ' <- ' ' 100%    8[0-9] \.\. 100%' \
    'fault    blackout: power-loss .* n1 ' -- squall pinpoint lossy.yaml --seed 2 -n 20 -j2
cp "$log" pinpoint2
expect 0 -- squall pinpoint lossy.yaml --seed 2 -n 20 -j1
cp "$log" pinpoint1
expect 0 -- cmp pinpoint1 pinpoint2
# Of a failure that is likely from the start the last power loss decides, and no rise by chance before it.
sed 's/at: 6s, duration: [0-9a-z]*/every: 2s, between: [2s, 7s], duration: 500ms/; s/^name: .*/name: likely/' lossy.yaml >likely.yaml
expect 0 '--continuations 100' 'fault    blackout: power-loss .* n1 ' -- \
    squall pinpoint likely.yaml --seed 1 -j2

finish
