#!/bin/bash
# `squall doctor`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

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

# ---------------------------------------------------------------------------------------------- cost
plugin -o counts.so -D_GNU_SOURCE "$root/tests/plugins/counts.c"
scenario counts.yaml <<'END'
time: {warmup: 2s, limit: 20s}
system:
  groups: [{name: counts, model: ./counts.so, nodes: 1, allowCalls: [syscall]}]
load: {web: {rate: 20/s, target: counts}}
faults: [{name: stall, kind: NodeChaos, action: pause, selector: {group: counts}, at: 5s, duration: 1s}]
seeds: 1..100
END
# is_cheap COMMAND...: it needs at most 15 runs. On any host, 3 replays and 4 runs in workers are the minimum.
is_cheap()
{
    expect 0 -- sh -c '"$@" 9>runs' sh "$@"
    runs=$(wc -c <runs)
    holds "doctor needs $runs runs" [ $((runs >= 7 && runs <= 15)) -eq 1 ]
}
is_cheap squall doctor counts.yaml
echo '{extends: counts.yaml, sweep: {load.web.rate: [20/s, 30/s, 40/s]}}' >swept.yaml
is_cheap squall doctor swept.yaml
is_cheap squall doctor swept.yaml --set 'metastability={within: 8s}'
sed 's/syscall]}/&, {name: real, model: process, nodes: 1, options: {command: [sleep, "99"], protocol: none, ready: {command: "true"}}}/' \
    counts.yaml >programs.yaml
if has_programs; then
    is_cheap squall doctor programs.yaml --allow-processes --set seedsPerBoot=20
fi

finish
