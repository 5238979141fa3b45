#!/bin/bash
# Failures grouped by signature, known bugs accepted by signature, and the fault `buggify`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

plugin -o two.so "$root/tests/plugins/two_bugs.c"
scenario two.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: ./two.so, nodes: 1, host: {restart: {delay: 100ms}}}
load: {steady: {rate: 10/s}}
seeds: 1..60
END
compact='crash:SIGABRT assertion index > N in compact (two.so) from timer'
recover='crash:SIGABRT assertion index > N in recover (two.so) from timer'
# Filters for the signatures of the findings.
new='[.findings[] | select(.accepted | not).signature] | sort'
accepted='[.findings[] | select(.accepted).signature] | sort'

expect_outcome 1 "signatures == [\"common\", \"$compact\", \"$recover\", \"rare\"]" "finding(\"$recover\").first_in == 0" \
    '([.findings[].first_in] | add) == .failing' -- squall run two.yaml --format junit=all.xml
snapshot causes sed -n "/^    common: /,\$p"
db=out/two/results.sqlite
rare_runs=$(rows $db "SELECT count(*) FROM violation WHERE invariant='rare'")
json "$json" "finding(\"rare\") | .first_in > 0 and is({runs: $rare_runs,
    first_in: $(rows $db "SELECT count(*) FROM run WHERE reason='rare'"), events: $(rows $db "SELECT min(events) FROM run WHERE reason='rare'")})"
seed=$(jq -r '.outcomes[0].findings[] | select(.signature | contains("compact")).seed' "$json")
expect 1 'compact .* two.so' -- squall replay two.yaml --seed "$seed"
expect 0 'name="finding: crash:SIGABRT assertion index &gt; N in recover' 'name="finding: .* in compact' -- cat all.xml
expect 0 index.html -- squall report two
expect 0 'in recover \(two.so\)' 'the &lt;rare&gt; &amp;' -- cat out/two/report/index.html
holds "the page escapes the plugin's text" test "$(grep -c '<rare>' out/two/report/index.html)" = 0

# known ENTRIES [ARGUMENT...]
known() {
    entries=$1
    shift
    squall run two.yaml --out known --set "knownDefects=[$entries]" "$@"
}
common='{signature: common, reason: frequent}'
rare='{signature: rare, reason: seldom}'
first="{signature: 'crash:SIGABRT * in compact *', reason: index"
# An accepted failure hides neither a later check nor a later crash with the same signal.
expect_outcome 1 'finding("common") | is({accepted: true, reason: "frequent"})' "finding(\"rare\") | is({accepted: false, runs: $rare_runs})" -- \
    known "$common"
shows '^    common: frequent$' '^    rare: the <rare>'
expect_outcome 1 "($new) == [\"$recover\"]" "finding(\"$compact\").reason == \"index\"" -- known "$common, $rare, $first}"
expect_outcome 0 "($new) == []" "finding(\"$recover\").accepted" 'is({failing: 0, unmatched_signatures: []})' -- \
    known "$common, $rare, $first, consequences: '*recover*'}"
snapshot consequence grep -F "$recover"
# A consequence is accepted only after its cause.
expect_outcome 1 "($new) == [\"rare\"]" 'finding("rare") | select(.accepted).reason | contains("common")' -- \
    known "{signature: common, consequences: [rare], reason: x}, {signature: 'crash:*', reason: y}"
# With `after`, a failure is accepted only once the run has had that event.
expect_outcome 1 "finding(\"$recover\") | .accepted and (.reason | test(\"^x .*node.lost-power.* y .*node.restarted\"))" \
    "any(finding(\"$compact\"); .accepted | not)" -- \
    known "{signature: 'crash:*', after: node.lost-power, reason: x}, {signature: 'crash:*', after: node.restarted, reason: y}"
blackout='faults=[{name: blackout, kind: NodeChaos, action: power-loss, at: 50ms, duration: 10ms}]'
expect_outcome 0 "($accepted) != []" -- known "{signature: '*', after: node.lost-power, reason: x}" --set "$blackout"
expect_outcome 1 "($accepted) == []" -- \
    known "{signature: '*', after: node.lost-power, reason: x}" --set "$blackout" --set 'faults[0].action=kill'
expect 2 @unknown-observation=node.lost-power -- \
    squall check nats-find-bugs --set 'knownDefects=[{signature: x, after: node.lost-powr, reason: x}]'
expect_outcome 1 '.unmatched_signatures == []' 'finding("common") | .accepted == false and (.conditions | contains("two-bugs 2"))' -- \
    known '{signature: common, library: two-bugs 2, reason: x}'
expect_outcome 0 '.unmatched_signatures == ["gone"]' -- known "{signature: '*', reason: x}, {signature: gone, reason: y}" --format junit=gone.xml
shows "warning: .*'gone'"
expect 0 'name="finding: unmatched gone"><skipped' 'name="finding: accepted common"' -- cat gone.xml
expect 2 @missing-key "'signature'.*'check'" -- known '{reason: x}'
expect 2 @missing-value -- known '{signature: "", reason: x}'

# A program's signature has its panic, not the last line of the stack trace.
cat >panic.sh <<'END'
echo "12:00:01 FATAL: a session was refused"
sleep 1
echo "panic: index $(od -An -N2 -tu2 /dev/urandom | tr -d ' ') is out of range"
echo "main.go:17 +0x1f"
exit 2
END
scenario program.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 2, options: {command: [sh, ./panic.sh], protocol: none}}
seeds: 1..3
END
expect_outcome 1 'finding("process.runs exited with status 2: panic: index N is out of range").runs == 3' -- \
    squall run program.yaml --allow-processes # not squall's wording

# Where unrelated bugs share the first line, the signature also has the message or the function.
sed 's/nodes: 2/nodes: 1/; s/^seeds:.*/seeds: 1/' program.yaml >traced.yaml
traced() {
    printf 'cat <<"END"\n%b\nEND\nexit 2\n' "$1" >panic.sh
    expect 1 "signature: 'process.runs exited with status 2: $2'$" -- squall run traced.yaml --allow-processes
}
traced 'panic: runtime error: nil map\n\ngoroutine 7 [running]:\nruntime.assign(0x0)\n\t/go/map.go:5 (x)\nx.org/kv/store.put({0x1})\nmain.main()' \
    'panic: runtime error: nil map in store.put'
traced 'Exception in thread "main" java.lang.NullPointerException\n\tat java.base/java.util.Map.of(Map.java:1)\n\tat kv.Log.cut(Log.java:9)' \
    'Exception in thread "main" java.lang.NullPointerException in kv.Log.cut'
logged='ERROR Main - giving up\njava.lang.RuntimeException: no server\n\tat kv.Main.run(Main.java:1)\nCaused by: java.io.EOFException'
traced "$logged\n\tat java.base/java.io.In.read(In.java:1)\n\tat kv.Log.open(Log.java:9)\n\t... 4 more\nERROR Main - exiting" \
    'java.io.EOFException in kv.Log.open'
traced 'WARN Peer - retrying\njava.net.ConnectException: refused\n\tat kv.Peer.dial(Peer.java:1)\nno quorum' 'no quorum'
traced 'thread main panicked at src/raft.rs:10:5:\nthe log has a gap\nnote: set RUST_BACKTRACE' 'panicked at src/raft.rs:N: the log has a gap'
traced 'terminate called after throwing an instance of E\n  what():  no disk' 'terminate called .* of E what\(\): no disk'
traced '[ERROR] agent: Error creating agent: no ID\n[INFO]  agent: Exit code: code=1' 'Error creating agent: no ID'
traced '  File "a.py", line 9, in main\n  File "a.py", line 3, in vote\n    assert x\nAssertionError' 'AssertionError in vote'
expect_outcome 0 '.coverage | .weakness == "frequent-known-bug" and (.warning | contains("process.runs"))' -- \
    squall run traced.yaml --allow-processes --set "knownDefects=[{signature: '*', reason: x}]"

# A runtime's error is in the signature.
traced 'Unhandled exception. System.Exception: no disk\n   at Log.Open\n   at Log.Main' \
    'Unhandled exception. System.Exception: no disk in Log.Open'
traced 'no quorum\n\nCrash dump is being written' 'no quorum'
traced '/a.js:1\nf()\n^\n\nTypeError: bad key 7\n    at f (/a.js:1:20)\n\nNode.js v20.20.2' 'TypeError: bad key N in f'
expect 0 -- squall run traced.yaml --allow-processes --set "knownDefects=[{signature: '*TypeError: bad key N in f', reason: x}]"
expect 1 'TypeError: bad key 7 in f' -- \
    squall run traced.yaml --allow-processes --set "knownDefects=[{signature: '*RangeError*', reason: x}]"

# buggify is off without its fault. With it, about a quarter of the seeds enable the site.
bug='faults=[{name: odd, kind: StressChaos, action: buggify, mode: all, at: 0s, duration: 2s, calls: 100%'
quiet="{signature: common, reason: x}, $rare, {signature: 'crash:*', reason: y}"
expect_outcome 0 'none(check("usual-reply"))' -- known "$quiet"
expect_outcome 1 'check("usual-reply").fail | between(7; 24)' -- known "$quiet" --set "$bug}]"
expect_outcome 1 'check("usual-reply").fail == 60' 'fault("odd").changed > 0' -- known "$quiet" --set "$bug, sites: 100%}]"
expect 2 @too-small '0%' -- known "$quiet" --set "$bug, sites: 0%}]"
finish
