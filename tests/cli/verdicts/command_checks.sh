#!/bin/bash
# Shell commands as checks, and the lines that `forbiddenLog` and `probes` see.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

# given CHECK [FAULTS [OPTIONS]]. The program creates the file `up` 300 ms after each start.
given()
{
    scenario check.yaml <<END
time: {warmup: 0s, limit: 3s}
system:
  model: process
  nodes: 2
  host: {${host:-}}
  options:
    protocol: none
    command: [sh, -c, '${program:-rm -f up; sleep 0.3; : >up; echo started}; exec sleep 999']
    ${3:-}
faults: [${2:-}]
checks: [always: ${1:-process.runs}]
seeds: 1
END
}
run()
{
    squall run check.yaml --allow-processes --jobs 1 --restart "$@"
}
# runs_at TIMES: the check's command started on n2 at these times, in tenths of a second.
runs_at()
{
    expect 0 -- squall replay check.yaml --allow-processes --out none --program-log=n2
    holds "the command runs at $1" test "$(awk '/\[seen\] ran$/ { printf "%d ", $1 * 10 }' "$log")" = "$1 "
}
on_n2='kind: NodeChaos, selector: {node: n2}'
ready='ready: {log: started}'

# ---------------------------------------------------------------------------------------------- verdicts
given '{command: test -e up, name: exists}' '' 'commandTimeout: 1s'
expect_outcome 0 'claim("exists").result == "PASS"' -- run --recheck 100%
expect 0 '!warning' -- squall check check.yaml
given "{command: 'echo one; echo two >&2; printf three; test \${{index}} = 1', name: intact}"
expect_outcome 1 'signatures == ["intact"]' '.failures[0].message | test("n2.* 1.*one.*two.*three"; "p")' -- run
expect 0 -- run --set 'expect={violated: intact}'
expect 0 -- run --set 'knownDefects=[{signature: intact, reason: known}]'
expect 0 -- run --set 'checks[0].always.selector={node: n1}'
given '{command: seq 1000; false}'
expect_outcome 1 'signatures == ["command"]' '.failures[0].message | endswith("1000")' -- run
given '{command: sleep 9}' '' 'commandTimeout: 1s'
expect_outcome 1 'signatures == ["command"]' -- run

# A check that never ran does not pass.
given '{command: no-such-tool, name: intact}'
expect_outcome 3 'claim("failed-command: intact").result == "UNKNOWN"' -- run
given '{command: "true", after: rare}' "{name: rare, $on_n2, action: restart, every: {distribution: exponential, mean: 99h}}"
expect_outcome 3 'claim("command").result == "UNKNOWN"' -- run
host='restart: {policy: never}' program='[ ${{index}} = 1 ] || exit 0'
given '{command: "true", name: intact}' '' 'expectedExit: {status: 0}'
expect_outcome 3 'claim("failed-command: intact").observed | startswith("n2: ")' -- run
expect 0 '!@no-effect' -- run --set 'accept=[failed-command: intact]'
# If the node's exit is the expected failure, the check that it prevents could only have added another.
given '{command: "true", name: intact}'
expect_outcome 0 'claim("failed-command: intact").result != "UNKNOWN"' -- run --set 'expect={violated: process.runs}'
host='' program=''

# ---------------------------------------------------------------------------------------------- occasions
seen='name: seen, command: test -e up && echo ran'
crash="{name: crash, $on_n2, action: kill, at: 1s, duration: 500ms}"
given "{$seen}"
runs_at 30
given "{$seen, at: 1200ms}"
runs_at 12
given "{$seen, every: 1400ms}"
runs_at '14 28 30'
given "{$seen, afterRestart: true}" "$crash" "$ready"
runs_at '18 30'
given "{$seen, after: cr*}" "$crash" "$ready"
runs_at 18
given "{$seen, at: 1200ms}" "$crash" "$ready"
runs_at 18
given "{$seen}" "{name: crash, $on_n2, action: restart, at: 2900ms}" "$ready"
runs_at 32
given '{name: seen, command: test -e copy && echo ran, after: backup}' \
    '{name: backup, kind: AppChaos, signal: backup, mode: all, at: 1s}' 'commands: {backup: sleep 1; touch copy}'
runs_at 20
# A failed command leaves nothing to check, so it is not the check's failure.
given '{name: seen, command: test -e copy, after: backup}' \
    '{name: backup, kind: AppChaos, signal: backup, mode: all, at: 1s}' 'commands: {backup: "false"}'
expect_outcome 3 'none(.findings[])' -- run
# A crash or a pause interrupts the command, so it runs again.
given '{name: seen, command: sleep 0.4; echo ran, at: 800ms}' "$crash" "$ready"
runs_at 22
given '{name: seen, command: sleep 0.4; sleep 0.4; echo ran, at: 800ms}' \
    "{name: nap, $on_n2, action: pause, at: 1s, duration: 1s}" 'commandTimeout: 1s'
runs_at 28

while IFS='|' read -r check id; do
    given "{$check}" "$crash"
    expect 2 "@$id" -- squall check check.yaml
done <<'END'
command: "true", after: crsh|unknown-fault=crash
command: "true", at: 3s|past-end
command: " "|missing-value
command: 'echo ${{size nobody}}'|invalid-option
command: "true", name: linearizable|duplicate-name
command: "true", selector: {role: leader}|inapplicable-key
invariant: process.runs, at: 1s|missing-prerequisite
END
expect 2 @unsupported-by-model -- squall check tiny.yaml --set 'checks=[always: {command: "true"}]'

# ---------------------------------------------------------------------------------------------- log patterns
patterns='forbiddenLog: {intact: CORRUPT}
    probes: {damaged: CORRUPT}'
tell='{name: ask, kind: AppChaos, signal: ask, selector: {node: n2}, at: 500ms}'
sees()
{
    expect_outcome 1 'signatures == ["intact"]' 'probe("damaged") == 1' -- run
}
for text in 'echo CORRUPT' 'printf CORRUPT >&2' 'printf CORRUPT; sleep 9'; do
    given '' "$tell, $crash" "$patterns
    commands: {ask: '$text'}"
    sees
done
# The last line of a program that keeps running, is killed or loses power. Then a line that is split inside the word.
for action in pause kill power-loss; do
    program='[ -e once ] || [ ${{index}} = 1 ] || printf CORRUPT; touch once; sync'
    given '' "${crash/kill/$action}" "$patterns"
    sees
done
for end in '\\n' ''; do
    program="printf \"%1048573sCORRUPT$end\" \"\""
    given '' '' "$patterns"
    sees
done
program='printf "CORR\nUPT"'
given '' '' "$patterns"
expect_outcome 0 'probe("damaged") == 0' -- run

# ---------------------------------------------------------------------------------------------- names that cannot occur
given '' "$tell, $crash" 'commands: {ask: "true"}'
for entry in 'failed-command: ask' 'failed-command: a*' failed-command 'refused-lookup: anywhere'; do
    expect 0 '!warning' -- squall check check.yaml --set "accept=[$entry]"
done
expect 0 @no-effect=ask -- squall check check.yaml --set 'accept=[failed-command: asc]'
for entry in 'failed-command: crash' 'failed-command: compare' 'rejected-tell: x' 'unknown-node: n9' 'past-end: load.x' \
    'ignored-key: faults'; do
    expect 0 @no-effect "'${entry#*: }'" -- squall check check.yaml --set "accept=[$entry]"
done
asks='checks=[sometimes: {probe: raft.leader-changed}]'
expect 0 @unknown-observation=leader.changed -- squall check check.yaml --set "$asks"
expect 0 '!warning' -- squall check check.yaml --set "$asks" --set 'system.options.probes={raft.leader-changed: elected}'
expect 0 @unknown-observation -- squall check tiny.yaml --set 'checks=[sometimes: {probe: process.stop-timed-out}]'
finish
