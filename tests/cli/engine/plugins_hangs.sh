#!/bin/bash
# Plugins that never return.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

broken_plugin
# One that never comes back holds up all others: there is no run to go on with.
hung='(.cells[0] | is({pass: 9, error: 1})) and .failures[0].seed == "0x0000000000000002"'
for how in block loop; do
    expect_outcome 1 "$hung" '.failures[0].reason == "hang"' -- squall run broken.yaml --set system.options.how=$how --out "b-$how"
done
expect 1 '0x0000000000000002: error, hang' ' n1: [a-z_]+ .* broken.so$' -- typed "$(grep -om 1 'squall replay .*' "$log")"
expect 0 'n1 +cpu' 'stopped' -- typed "$(grep -om 1 'squall replay .*' "$log")"
# What a checker saw before the hang is not lost.
seen='check("broken.never").fail == 1 and claim("broken.never").message == "the key came"'
expect_outcome 1 "$hung" "$seen" '.failures[0].reason | test("^hang, .* broken.never$")' -- \
    squall run broken.yaml --set system.options.how=loop --set system.options.says=true --out s-loop
expect 1 'error, hang' 'FAIL   broken.never .* [0-9]+, n1: the key came' -- typed "$(grep -om 1 'squall replay .*' "$log")"

finish
