#!/bin/bash
# Runs with measured CPU time replay exactly from their recordings. The program is tests/process/computing.c.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
if ! has_programs; then
    skip recordings 'the build omits the model process'
    finish
    exit
fi

mkdir project
cd project || exit 2
compile -g -o server "$root/tests/process/computing.c"
compile -g -DFIXED -o fixed "$root/tests/process/computing.c"
echo 00000000 >light
echo 20000000 >heavy
cat >web.yaml <<'END'
squall: 2
name: web
time: {warmup: 0s, limit: 400ms}
system:
  model: process
  nodes: 1
  cpuTime: measured
  options: {protocol: http, command: [./server, ./light], ready: {port: 80}}
load:
  api: {rate: 50/s, workload: {recordCount: 4}}
checks: [always: process.runs]
seeds: 1..2
END
sed 's/name: web/name: slow/; s/light/heavy/' web.yaml >slow.yaml

run()
{
    squall run --allow-processes --jobs 1 --recheck 0% "$@"
}
replay()
{
    squall replay --allow-processes "$@"
}
# exact STATUS ARGUMENT...: the replay follows a recording to its end, and has the original digest.
exact()
{
    expect_replay "$1" '.cpu_recording == "followed"' .identical -- replay "${@:2}"
}
# measures STATUS ID ARGUMENT...: the replay measures anew and warns of that.
measures()
{
    expect "$1" "@$2" -- replay "${@:3}" --format "json=$json"
    json "$json" '.cpu_recording == "missing"' '.nondeterministic == false'
}
digest()
{
    rows "$1/results.sqlite" "SELECT trace_hash FROM run WHERE seed=printf('0x%016x', $2)"
}

# ---------------------------------------------------------------------------------------------- results
expect 0 -- run web.yaml --recheck 100%
stored out/web 'SELECT count(*) FROM run_recording' 2
one=$(digest out/web 1)
exact 0 web.yaml --seed 1
exact 0 web.yaml --seed 1 --expect-hash "$one"
exact 0 out/web --seed 2
expect 0 '!@missing-recording' '!@outdated-recording' -- \
    replay web.yaml --seed 1 --expect-hash "$one" --until 200ms --stacks --exec 'echo here'
expect 0 -- squall history web.yaml --allow-processes --seed 1 --expect-hash "$one"
expect 0 -- squall trace out/web --allow-processes --seed 1 --expect-hash "$one" --window 0s..400ms -o trace.json
expect 0 -- squall diff web.yaml out/web --allow-processes --seed 1
# gdb would spend most of its time on the debug files of libc.
export XDG_CONFIG_HOME=$work/config
mkdir -p "$XDG_CONFIG_HOME/gdb"
echo 'set debug-file-directory' >"$XDG_CONFIG_HOME/gdb/gdbinit"
if gdb -q -batch -ex run --args true 2>&1 | grep -q 'exited normally'; then
    expect 0 "digest $one" 'in main ' -- \
        replay out/web --seed 1 --gdb --until 300ms --gdb-command backtrace --gdb-command continue </dev/null
else
    skip 'replay --gdb' 'the host cannot run programs under gdb'
fi

# The controls: without the recording, the run is another one. With it, another digest has an unknown cause.
measures 4 missing-recording web.yaml --seed 1 --out elsewhere --expect-hash "$one"
measures 0 missing-recording web.yaml --seed 3
cp -r out/web lost
sqlite3 lost/results.sqlite 'DELETE FROM run_recording'
measures 0 missing-recording lost --seed 1
json "$json" '.identical == false' '.cause == "change"' '[.differences[].kind] == ["recording"]'
cp -r lost crashed
sqlite3 crashed/results.sqlite "UPDATE run SET verdict='error', reason='crash:SIGSEGV'"
measures 0 missing-recording crashed --seed 1
cp -r out/web forged
sqlite3 forged/results.sqlite "UPDATE run SET trace_hash='0123456789abcdef'"
expect_replay 4 '.cause == "unknown"' -- replay forged --seed 1

# Another build repeats a stored run before it reuses the others.
cp "$squall_path" "${squall_path%/*}/squall-load" "$work/"
printf x >>"$work/squall"
expect 0 '!@changed-build' -- "$work/squall" run web.yaml --allow-processes --jobs 1
simulated 0 out/web
expect 0 '!@changed-build' -- "$work/squall" run web.yaml --allow-processes --jobs 1 --out lost
expect 0 @changed-build -- "$work/squall" run web.yaml --allow-processes --jobs 1 --out forged

# Results of earlier releases lack the table.
sqlite3 lost/results.sqlite 'DROP TABLE run_recording; PRAGMA user_version=2'
measures 0 missing-recording lost --seed 1
expect 0 -- run web.yaml --seeds 1..3 --out lost
exact 0 lost --seed 3

# ---------------------------------------------------------------------------------------------- files
exact 0 web.yaml --seed 1 --save-cpu-recording one.cpu
exact 0 web.yaml --seed 1 --out elsewhere --cpu-recording one.cpu --expect-hash "$one"
measures 0 outdated-recording web.yaml --seed 2 --cpu-recording one.cpu
measures 0 outdated-recording web.yaml --seed 1 --cpu-recording one.cpu --set system.options.environment.MODE=fast
expect 2 @conflicting-options -- replay web.yaml --seed 1 --save-cpu-recording part.cpu --until 1ms
expect 2 @unsupported-scenario -- squall replay ../tiny.yaml --save-cpu-recording none.cpu
expect 2 @unreadable-file -- replay web.yaml --seed 1 --cpu-recording absent.cpu
python3 "$root/tests/process/edit_recording.py" one.cpu
for how in empty cut flipped appended newer huge malformed; do
    expect 2 @damaged-recording -- replay web.yaml --seed 1 --cpu-recording "$how.cpu"
done
sqlite3 lost/results.sqlite 'UPDATE run_recording SET recording=substr(recording, 1, 60)'
expect 2 @damaged-recording -- replay lost --seed 3
cp cut.cpu web.yaml.0x1.cpu
expect 2 @damaged-recording -- run web.yaml
cp foreign.cpu web.yaml.0x1.cpu
expect_replay 0 '.cpu_recording == "left"' '.nondeterministic == false' -- replay web.yaml --seed 1
cp full.cpu web.yaml.0x1.cpu
expect_outcome 3 '.claims[.answer.claim].topic == "recording-limit"' -- run web.yaml --seeds 1 --out full
rm web.yaml.0x1.cpu

expect 0 -- squall doctor web.yaml --allow-processes --jobs 2

# ---------------------------------------------------------------------------------------------- boots, sweeps, arms and shards
expect 0 -- run web.yaml --seeds 1..3 --set seedsPerBoot=3 --out boots
for seed in 1 3; do
    exact 0 boots --seed "$seed"
done

# Each configuration of a sweep has its own recording.
sed '$a sweep: {system.nodes: [1, 2]}' web.yaml >sweep.yaml
expect 0 -- run sweep.yaml --seeds 1 --out swept
exact 0 sweep.yaml --seed 1 --set system.nodes=2 --out swept

run web.yaml --seeds 1 --out arms --set time.limit=3s --set 'metastability={within: 1s, for: 500ms}' --set load.api.rate=20/s \
    --set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 200ms}]' >"$log" 2>&1
exact 0 arms --seed 1
shows "control .* $(rows arms/results.sqlite "SELECT trace_hash FROM arm WHERE arm='control'")"
exact 0 arms --seed 1 --arm control

for part in 1/2 2/2 1/1; do
    expect 0 -- run web.yaml --seeds 1..4 --out parts --record-only --shard "$part"
done
expect 0 -- squall merge parts
stored parts 'SELECT count(*), (SELECT count(*) FROM v_nondeterministic) FROM run_recording' '4|0'
for seed in 1 4; do
    exact 0 parts --seed "$seed"
done
# Of two samples of one seed, a merge keeps the failure.
for order in '1-of-1 1-of-2 2-of-2' '1-of-2 2-of-2 1-of-1'; do
    sqlite3 parts/shard-1-of-1/results.sqlite "UPDATE run SET verdict='error', reason='crash:SIGSEGV'"
    read -ra shards <<<"parts/shard-${order// / parts/shard-}"
    expect 0 -- squall merge --restart worst "${shards[@]}"
    stored worst "SELECT count(*) FROM run WHERE verdict='error'" 4
done

# ---------------------------------------------------------------------------------------------- failures
expect_outcome 1 '.cells[0].fail == 2' -- run slow.yaml
failure=$(jq -r '.. | strings | select(startswith("squall replay "))' "$json" | head -1)
expect_replay 1 '.cpu_recording == "followed"' .identical -- typed "$failure"
# The story ends where the stored run has failed.
stored out/slow 'SELECT max(start_ns) = sim_ns FROM story JOIN violation USING(run_id)'
failing=$(digest out/slow 1)
expect 0 -- squall pinpoint slow.yaml --allow-processes --seed 1 --expect-hash "$failing" --continuations 2 --jobs 2

exact 0 slow.yaml --seed 1 --pack slow.tgz
mkdir "$work/other"
exact 1 slow.tgz --expect-hash "$failing" --out "$work/other"
expect 1 -- run slow.tgz --seeds 1 --out unpacked
holds 'a campaign follows the recording of its bundle' [ "$(digest unpacked 1)" = "$failing" ]
expect 0 @missing-recording -- replay web.yaml --seed 9 --pack new.tgz
exact 0 new.tgz

mkdir small
expect 0 -- squall shrink out/slow --allow-processes --seed 1 --jobs 1 --max-runs 15 -o small/slow.yaml
expect_replay 1 '.cpu_recording == "followed"' -- replay small/slow.yaml
shrunk=$(jq -r .digest "$json")
expect 1 -- run small/slow.yaml --out shrunk
stored shrunk 'SELECT trace_hash FROM run' "$shrunk"
expect 0 @missing-recording -- squall shrink out/slow --allow-processes --seed 1 --jobs 1 --max-runs 2

# ---------------------------------------------------------------------------------------------- regression seeds and fixes
expect 0 -- squall corpus add out/slow --allow-processes --seed 1
expect 1 '!@outdated-recording' -- run slow.yaml --restart
holds 'the regression seed follows its recording' [ "$(digest out/slow 1)" = "$failing" ]
expect 1 -- run slow.yaml
simulated 0 out/slow
# Another stored sample of the seed is not reused in its place.
sqlite3 out/slow/results.sqlite "UPDATE run SET trace_hash='0123456789abcdef'"
expect 1 -- run slow.yaml
simulated 1 out/slow
holds 'the recording replaces another sample' [ "$(digest out/slow 1)" = "$failing" ]

# A file that the program looked for in vain counts too.
looks="--set=system.options.command=[sh, -c, 'test -e $PWD/flag; exec $PWD/server $PWD/light']"
expect 0 -- run web.yaml "$looks" --seed 1 --out looks
exact 0 looks --seed 1
touch flag
measures 0 outdated-recording looks --seed 1

# So do the names in a listed directory, and a directory that disappears. The scenario's own directory does not.
mkdir conf.d empty
touch old
lists="--set=system.options.command=[sh, -c, ': $PWD/* $PWD/conf.d/*; test -d $PWD/empty; exec $PWD/server $PWD/light']"
expect 0 -- run web.yaml "$lists" --seed 1 --out "$work/lists"
mv old new
touch conf.d/new
measures 0 outdated-recording "$work/lists" --seed 1
rm conf.d/new
expect 0 '!@outdated-recording' -- replay "$work/lists" --seed 1
rmdir empty
measures 0 outdated-recording "$work/lists" --seed 1

# A fix in another checkout counts, though the original files still exist.
mkdir "$work/checkout"
cp server heavy slow.yaml slow.yaml.0x1.cpu regressions.txt "$work/checkout"
cd "$work/checkout" || exit 2
expect 1 '!@missing-recording' -- replay slow.yaml --seed 1 --format "json=$json"
json "$json" '.cpu_recording != "missing"'
cp ../project/light heavy
measures 0 outdated-recording slow.yaml --seed 1

cd ../project || exit 2
cp fixed server
measures 0 outdated-recording out/slow --seed 2
expect 0 @outdated-recording -- run slow.yaml
expect 0 -- squall corpus prune --passing --allow-processes
holds 'the recording goes with its seed' [ ! -e slow.yaml.0x1.cpu ]
exact 1 slow.tgz

finish
