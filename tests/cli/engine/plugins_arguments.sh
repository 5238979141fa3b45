#!/bin/bash
# Each function of squall.h gets random arguments. At worst, the node crashes with a message that names the call.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

[ -z "${ASAN_OPTIONS:-}" ] || { skip "$topic" 'it cannot run with sanitizers' && finish; exit; }
plugin -o arguments.so "$root/tests/plugins/arguments.c"
calls=$(sed -n '/^struct sq_[a-z]*_ops {/,/^};/{ s/^struct sq_\([a-z]*\)_ops {/\1/p; s/^    [a-z][a-z_0-9 *]*(\*\([a-z_0-9]*\))(.*/ \1/p; }' \
    "$root/sim/include/squall.h" | awk '/^ / { print table "->" $1; next } { table = $1 }')
holds 'the header has its functions' [ "$(wc -l <<<"$calls")" -ge 58 ]

cat >arguments.yaml <<END
squall: 2
name: arguments
time: {warmup: 0s, limit: 300ms}
system:
  groups:
    - {name: caller, model: ./arguments.so, nodes: 2, host: {restart: {delay: 1ms}}, client: {target: other}}
    - {name: other, model: server, nodes: 1}
load: {steady: {target: caller, rate: 500/s}}
client: {timeout: 5ms, deadline: 10ms, route: random}
faults: [{name: unblock, kind: NodeChaos, action: kill, selector: {group: caller}, mode: all, every: 50ms, duration: 1ms}]
sweep: {system.groups.caller.options.call: [$(paste -sd, <<<"$calls")]}
seeds: 1..3
END
expect 1 -- squall run -q arguments.yaml -j2 --recheck 100%
stored out/arguments "SELECT count(*) FROM run WHERE verdict <> 'fail'" 0
# The heap reports an invalid block, and these two calls fail a run on purpose.
stored out/arguments "SELECT group_concat(DISTINCT v.message) FROM violation v JOIN run USING(run_id) JOIN cell c USING(cell_id)
    WHERE instr(v.message, ' env->' || substr(c.label, length('call=') + 1)) = 0
    AND NOT (c.label LIKE '%=mem->%' AND (v.message LIKE '% freed %' OR v.message LIKE '%out of memory%'))
    AND NOT (c.label IN ('call=fiber->fail', 'call=trace->always') AND v.invariant NOT LIKE 'crash:%' AND v.invariant <> 'arguments.covered')" None

finish
