#!/bin/bash
# Failures grouped by signature, known bugs accepted by signature, and the fault `buggify`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

plugin -o two.so "$root/tests/plugins/two_bugs.c"
scenario two.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: ./two.so, nodes: 1, host: {restart: {delay: 100ms}}}
load: {steady: {rate: 10/s}}
seeds: 1..60
END
# json FILE CONDITION: `o` is the outcome, and `f` maps (signature, accepted) to a finding.
json() {
    python3 -c 'import json, sys
o = json.load(open(sys.argv[1]))["outcomes"][0]
f = {(x["signature"], x["accepted"]): x for x in o["findings"]}
sys.exit(not eval("(" + sys.argv[2] + ")"))' "$@"
}
compact="crash:SIGABRT assertion index > N in compact \(two.so\) from timer"
recover="crash:SIGABRT assertion index > N in recover \(two.so\) from timer"

expect 1 'Each kind of failure, with its shortest run:$' '^    common: the common bug$' '^    rare: the <rare>' \
    "^      signature: '$compact'$" "^      signature: '$recover'$" 'of 60 runs, always after another failure$' -- \
    squall run two.yaml --format json=all.json --format junit=all.xml
db=out/two/results.sqlite
holds 'the counts are those of the stored violations' json all.json "len(f) == 4 and
    f['rare', False]['runs'] == $(rows $db "SELECT count(*) FROM violation WHERE invariant='rare'") and
    f['rare', False]['first_in'] == $(rows $db "SELECT count(*) FROM run WHERE reason='rare'") > 0 and
    f['rare', False]['events'] == $(rows $db "SELECT min(events) FROM run WHERE reason='rare'") and
    sum(x['first_in'] for x in f.values()) == o['failing']"
seed=$(python3 -c 'import json
print([x["seed"] for x in json.load(open("all.json"))["outcomes"][0]["findings"] if "compact" in x["signature"]][0])')
expect 1 'compact in two.so' -- squall replay two.yaml --seed "$seed"
expect 0 'name="finding: crash:SIGABRT assertion index &gt; N in recover' 'name="finding: .* in compact' -- cat all.xml
expect 0 index.html -- squall report two
expect 0 'Failures by cause' 'in recover \(two.so\)' 'the &lt;rare&gt; &amp;' '!<rare>' -- cat out/two/report/index.html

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
expect 1 'KNOWN BUGS' '^    common: frequent$' '^    rare: the <rare>' -- known "$common" --format json=one.json
holds 'every run with the rare bug still fails' json one.json \
    "f['rare', False]['runs'] == $(rows $db "SELECT count(*) FROM violation WHERE invariant='rare'")"
expect 1 "signature: '$recover'" "^    $compact: index$" -- known "$common, $rare, $first}"
expect 0 "^    $recover: a consequence of" '!did not pass' '!warning: no run showed' -- \
    known "$common, $rare, $first, consequences: '*recover*'}"
# A consequence is accepted only after its cause.
expect 1 '^    rare: the <rare>' "^    rare: a consequence of 'common'" -- \
    known "{signature: common, consequences: [rare], reason: x}, {signature: 'crash:*', reason: y}"
# With `after`, a failure is accepted only once the run has had that event.
expect 1 "^    $recover: x \(after node.lost-power\), or y \(after node.restarted\)$" "!signature: '$recover'" \
    "signature: '$compact'" -- \
    known "{signature: 'crash:*', after: node.lost-power, reason: x}, {signature: 'crash:*', after: node.restarted, reason: y}"
blackout='faults=[{name: blackout, kind: NodeChaos, action: power-loss, at: 50ms, duration: 10ms}]'
expect 0 'KNOWN BUGS' -- known "{signature: '*', after: node.lost-power, reason: x}" --set "$blackout"
expect 1 '!KNOWN BUGS' -- known "{signature: '*', after: node.lost-power, reason: x}" --set "$blackout" --set 'faults[0].action=kill'
expect 2 "no probe 'node.lost-powr'; did you mean 'node.lost-power'" -- \
    squall check nats-find-bugs --set 'knownDefects=[{signature: x, after: node.lost-powr, reason: x}]'
expect 1 "no run showed the known bug 'common'" '^    common: the common bug' -- \
    known '{signature: common, library: two-bugs 2, reason: x}'
expect 0 "no run showed the known bug 'gone'" -- \
    known "{signature: '*', reason: x}, {signature: gone, reason: y}" --format json=gone.json --format junit=gone.xml
holds 'JSON lists the unmatched signature' json gone.json 'o["unmatched_signatures"] == ["gone"]'
expect 0 'name="finding: unmatched gone"><skipped' 'name="finding: accepted common"' -- cat gone.xml
expect 2 "exactly one of 'signature' and 'check'" -- known '{reason: x}'
expect 2 'the signature is empty' -- known '{signature: "", reason: x}'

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
expect 1 "signature: 'process.runs exited with status 2: panic: index N is out of range'$" 'occurred in 3 of 3 runs$' -- \
    squall run program.yaml --allow-processes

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
traced '  File "a.py", line 9, in main\n  File "a.py", line 3, in vote\n    assert x\nAssertionError' 'AssertionError in vote'
expect 0 "PASS says little: 1 of 1 runs had the accepted failure 'process.runs" -- \
    squall run traced.yaml --allow-processes --set "knownDefects=[{signature: '*', reason: x}]"

# buggify is off without its fault. With it, about a quarter of the seeds enable the site.
bug='faults=[{name: odd, kind: StressChaos, action: buggify, mode: all, at: 0s, duration: 2s, calls: 100%'
quiet="{signature: common, reason: x}, $rare, {signature: 'crash:*', reason: y}"
expect 0 '!usual-reply' -- known "$quiet"
expect 1 'usual-reply \.+ failed in ([7-9]|1[0-9]|2[0-4]) of 60 runs' -- known "$quiet" --set "$bug}]"
expect 1 'usual-reply \.+ failed in 60 of 60 runs' 'buggify calls answered with true' -- \
    known "$quiet" --set "$bug, sites: 100%}]"
expect 2 "must be above 0%" -- known "$quiet" --set "$bug, sites: 0%}]"
finish
