#!/bin/bash
# A run that differs from its original has a named or an unknown cause. Only two runs under equal conditions are nondeterminism.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

other=0123456789abcdef

# variant FROM TO SQL: a copy of results that another machine could have made.
variant()
{
    cp -r "$1" "$2"
    sqlite3 "$2/results.sqlite" "$3"
}

other_digest="UPDATE run SET trace_hash='$other'; UPDATE recheck SET trace_hash='$other'"
other_host="UPDATE shard SET host='other'; REPLACE INTO shard_host SELECT shard_id, 'host-cpu', 'Other CPU' FROM shard"
# A host without cpuid faulting adds one candidate for programs.
kinds='[.differences[] | select(.kind != "instruction" or (.name | contains("/"))).kind]'

# ---------------------------------------------------------------------------------------------- unknown causes
expect 0 -- squall run tiny.yaml --seed 1 -j1 --out here
expect_replay 0 'is({identical: true, cause: null, second_digest: null})' -- squall replay here
variant here there "$other_digest; $other_host"
expect_replay 4 'is({identical: false, nondeterministic: false, cause: "unknown"})' '.second_digest == .digest' \
    '.differences | length == 1 and (.[0] | is({kind: "host-cpu", stored: "Other CPU", candidate: true}))' -- squall replay there
variant there failed "UPDATE run SET verdict='fail', reason='linearizable'"
for command in trace shrink pinpoint 'replay --until 1s'; do
    # shellcheck disable=SC2086
    expect 4 @unknown-cause 'Other CPU' '!NONDETERMINISM' -- squall $command failed --expect-hash $other
done
expect 4 @unknown-cause 'Other CPU' '!:type' -- squall history there
# The repetition appears in no recording.
expect 0 -- squall replay here --record once.rec
expect 4 -- squall replay there --record twice.rec
expect 0 -- squall diff once.rec twice.rec
# A command without --expect-hash tells why the stored failure is gone.
expect 2 @no-failure @unknown-cause 'Other CPU' -- squall shrink failed
expect 3 @no-failure @unknown-cause 'Other CPU' -- squall trace failed

# ---------------------------------------------------------------------------------------------- known causes
expect_replay 4 'is({cause: "change", second_digest: null})' "$kinds == [\"scenario\"]" -- \
    squall replay tiny.yaml --seed 1 --out there --expect-hash $other --set load.steady.rate=40/s
variant there build "UPDATE build SET version=version||' (another build)'"
expect_replay 0 '.cause == "unknown"' "$kinds == [\"squall\", \"host-cpu\"]" -- squall replay build
variant build engine 'UPDATE cell_identity SET engine=engine+1'
expect_replay 0 '.cause == "change"' "$kinds == [\"squall\"]" -- squall replay engine

# ---------------------------------------------------------------------------------------------- nondeterminism
plugin -o leaky.so "$root/tests/plugins/leaky.c"
expect 4 -- squall run leaky.yaml --set system.options.what=counter --seed 1 -j1 --recheck 100% --out leak
variant leak leak-there "$other_host"
expect_replay 4 'is({nondeterministic: true, cause: "nondeterminism"})' '.second_digest != .digest' -- squall replay leak-there
expect 4 @nondeterministic-run -- squall history leak-there
expect 4 @nondeterministic-run -- squall trace leak-there --expect-hash $other

# ---------------------------------------------------------------------------------------------- merged results
expect 0 -- squall merge two-hosts here there
expect_outcome 3 '.nondeterministic == 0' '[claims("determinism") | select(.status == 3).observed | test("host-cpu")] == [true]' -- \
    squall gate two-hosts
stored two-hosts 'SELECT count(*) FROM v_nondeterministic' 0
variant here again "$other_digest; UPDATE shard SET started_at='2001-01-01T00:00:00Z'"
expect 0 -- squall merge one-host here again
expect_outcome 4 '.nondeterministic == 1' -- squall gate one-host
# A failed recheck counts, whichever run the merge keeps.
variant here rechecked "$other_host; INSERT INTO recheck SELECT run_id, shard_id, '$other' FROM run_cost"
expect 0 -- squall merge with-recheck here rechecked
expect_outcome 4 '.nondeterministic == 1' -- squall gate with-recheck

# ---------------------------------------------------------------------------------------------- programs
if ! has_programs; then
    skip 'causes of programs' 'the build omits the model process'
    finish
    exit
fi
cat >sleep.yaml <<'END'
squall: 2
name: sleep
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sleep, "100"]}}
checks: [{always: process.runs}]
seeds: 1
END
expect 0 -- squall run sleep.yaml --allow-processes -j1 --out sleep
stored sleep "SELECT version FROM shard_host WHERE name='directory'" "$(pwd -P)"
variant sleep moved "$other_digest; $other_host; UPDATE shard_host SET version='/other' WHERE name IN ('kernel', 'directory')"
expect_replay 4 '.cause == "unknown"' "$kinds == [\"kernel\", \"host-cpu\", \"directory\"]" -- squall replay moved --allow-processes
variant sleep noted "$other_digest; INSERT INTO note(run_id, ord, kind, node, subject, text, n)
    SELECT run_id, 99, 'refused-call', 'n1', 'cpuid in /bin/sleep', '', 1 FROM run"
expect_replay 4 '.cause == "unknown"' "$kinds == [\"instruction\"]" -- squall replay noted --allow-processes

if [ "$(uname -m)" = x86_64 ]; then
    name=arm64 machine=aarch64 elf='\267'
else
    name=x86-64 machine=x86_64 elf='\076'
fi
# Earlier releases have the architecture only in the kernel's version.
variant moved foreign "DELETE FROM shard_host WHERE name='architecture';
    UPDATE shard_host SET version='Linux 6.1.0 $machine' WHERE name='kernel'"
expect_replay 4 '.cause == "change"' "[.differences[] | .kind, .stored] == [\"architecture\", \"$name\"]" -- \
    squall replay foreign --allow-processes --expect-hash $other
cp /bin/sleep program
printf '%b' "$elf" | dd of=program bs=1 seek=18 conv=notrunc status=none
expect 2 "program.* $name" -- squall run sleep.yaml --allow-processes --set 'system.options.command=[./program]'
mkdir layer
cp program layer
"$root/scenarios/compose/make-image.sh" -d layer images mixed
expect 5 '/program.* (arm64|x86-64)' -- squall run sleep.yaml --allow-processes -j1 --set 'system.options.command=[/program]' \
    --set system.options.image=./images:mixed
printf '%b' "$elf" | dd of=leaky.so bs=1 seek=18 conv=notrunc status=none
expect 2 "leaky.so.* $name" -- squall check leaky.yaml

finish
