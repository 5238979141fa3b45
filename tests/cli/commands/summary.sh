#!/bin/bash
# The default summary fits on one screen: 40 lines for a pass, and 50 for any other verdict. A long table adds its rows.
# tests/scenarios/servers.sh and soak.sh check the templates that run real programs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/outcome.sh
. "$root/tests/outcome.sh"

unset COLUMNS

# fits NAME COMMAND...: the command reaches a verdict, and both of its streams together stay within that verdict's limit.
fits()
{
    "${@:2}" >"$log" 2>&1
    check_summary "$1" $?
}

for template in $(squall new | awk '$1 == "squall" {print $3}'); do
    if ! squall new "$template" | grep -q -- --allow-processes; then
        squall check "$template.yaml" >"$log" 2>&1 || grep -qv WITH_RAFT "$log" || continue
        fits "$template" squall run "$template.yaml" --recheck 0% --seeds 1
    fi
done

# A sweep with far more to say than fits: many rows, thresholds, faults without effect, and identical configurations.
scenario crowded.yaml <<END
time: {warmup: 0s, limit: 1s}
system: {model: ./mine.so, nodes: 1}
load:
  steady: {rate: 20/s, workload: {recordCount: 5}}
checks:
  - always: {invariant: no-lost-acked-write}
sweep: {client.timeout: [$(seq -s 'ms, ' 101 140)ms]}
seeds: 1
END
thresholds="thresholds={latency: [$(seq -f '"p(%g) < 1us"' -s ', ' 50 60)]}"
idle="faults=[$(seq -f '{name: late-%g, kind: NetworkChaos, action: loss, clients: true, loss: 0.0001%%, at: 100ms, duration: 1us}' -s ', ' 9)]"
kill='faults=[{name: kill, kind: NodeChaos, action: kill, at: 500ms, duration: 100ms}]'

fits 'a large sweep that passes' squall run crowded.yaml --out pass
shows '^PASS' '^ +timeout=101ms +100%' '^ +timeout=140ms +100%' '^  faults  ' 'squall report pass'
fits 'its gate' squall gate pass
shows '^PASS' 'squall report pass'
expect_outcome 0 '.tested[] | select(.topic == "requests") | numbers_in(.text) != []' \
    '.parts | all(.kind != "" and .name != "" and .tested)' -- squall gate pass
shows 'timeout=140ms +1 +0 ' '^ +requests: '
holds '--details has no limit' [ "$(wc -l <"$log")" -gt 50 ]

fits 'many crossed thresholds' squall run crowded.yaml --set "$thresholds" --out crossed
shows '\(exit 99\)' '✗ latency +p\(50\)' '^  faults  '
# The warnings about the scenario file are not part of the summary.
fits 'many faults without effect' sh -c '"$@" 2>warnings' sh squall run crowded.yaml --set "$idle" --out idle
shows '\(exit 3\)' '\? .* late-1 ' '^  faults  '
fits 'a failure among many thresholds' squall run crowded.yaml --set "$thresholds" --set "$kill" --out failed
shows '\(exit 1\)' '^ +no-lost-acked-write: key ' '^  faults  '
expect 1 -- typed "$(sed -n 's/^ *\(squall replay .*\)/\1/p' "$log" | tail -n 1)"
fits 'a declared violation' squall run crowded.yaml --set "$kill" --set 'expect={violated: [no-lost-acked-write]}' --out expected
shows '\(exit 0\)' '^ +squall replay ' '^  faults  '

# An untested part names the key that tolerates it, and stays in the summary once it is accepted.
if has_programs; then
    cp "$root/tests/cli/interference/nothing-checked.yaml" .
    fits 'an untested part' squall run nothing-checked.yaml --allow-processes
    shows '\(exit 3\)' '^ +\? nothing-checked' 'accept: \[nothing-checked'
    fits 'an accepted part' squall run nothing-checked.yaml --allow-processes --set 'accept=[nothing-checked]'
    shows '\(exit 0\)' '^ +\? nothing-checked'
fi

# --details omits a table that says nothing. JSON keeps it.
expect_outcome 0 '.retry_policies[0].attempts == "1"' -- squall run tiny.yaml --seeds 1 --set client.retry.maxAttempts=1
shows '!^ +steady +[0-9]+ +500ms'
expect 0 '^ +steady +[0-9]+ +500ms' -- squall run tiny.yaml --seeds 1 --set client.retry.maxAttempts=2

expect 0 '^\* requests: ' '^\* \*\*writes\*\* ' -- squall gate tiny --format markdown
# A recovery of over 1,000 s has no exponent.
scenario backlog.yaml <<'END'
time: {warmup: 0s, limit: 5000s}
system: {model: sqlite-single, nodes: 1, host: {cpu: {perMessage: 900ms}}}
load: {users: {rate: 1/s, workload: {updateProportion: 0%}}}
client: {timeout: 5s, deadline: 5s}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 500s, duration: 200s}]
seeds: 1
END
expect 0 '\| [0-9]{4} s \|$' -- squall run backlog.yaml --format markdown
expect 0 -- squall report tiny
expect 0 '<dl id="rows">' '<dt>writes</dt>' -- cat out/tiny/report/index.html
expect 2 @conflicting-options -- squall run tiny.yaml -q --details
expect 2 @conflicting-options -- squall gate tiny -q --details
expect 2 @conflicting-options -- squall run tiny.yaml --record-only --details

finish
