#!/bin/bash
# Commands that repeat a stored run use the settings that it was made with.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# replays NAME CELLS OPTION...: runs NAME.yaml with seed 1, and replays every cell after the file is gone.
replays()
{
    name=$1
    cells=$2
    shift 2
    rm -rf stored
    SQUALL_DIAGNOSTICS=$diagnostics squall run "$name.yaml" -j1 -q --seed 1 --out stored "$@" >run.log 2>&1
    holds "the results store the sweep of $name" has_diagnostic '!@inexact-sweep'
    mv "$name.yaml" away
    expect 0 "^$cells passed, 0 failed" -- "$root/tests/scenarios/replays.py" "$squall_path" stored/results.sqlite
    mv away "$name.yaml"
}

# sweep NAME: stdin is appended to a small scenario that loses writes.
sweep()
{
    scenario "$1.yaml" <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: sqlite-single, nodes: 1, options: {synchronous: "off"}}
load: {web: {rate: 50/s}}
faults: [{name: blackout, kind: NodeChaos, action: power-loss, at: 1s, duration: 300ms}]
checks: [{always: {consistency: linearizable}}]
END
    cat >>"$1.yaml"
}

# Defaults that depend on a swept key: key count, read proportion, and all that a preset sets.
echo 'sweep: {load.web.workload.type: [register, counter, queue]}' | sweep types
replays types 3
expect 0 ' append [0-9]+ .* [0-9]' -- squall trace stored --seed 1 --cell type=queue
expect 0 ' --model queue$' -- squall history stored --seed 1 --cell type=queue
expect 0 ' linearizable' -- squall pinpoint stored --seed 1 --cell type=queue -j1 -n 2
expect 0 'type: queue' '!recordCount: 1000' -- squall shrink stored --seed 1 --cell type=queue -j1 -q --max-runs 20 # not squall's wording
echo 'sweep: {load.web.workload.updateProportion: [20%, 90%]}' | sweep proportions
replays proportions 2
echo 'sweep: {client.retry.preset: [none, aws-standard, envoy]}' | sweep presets
replays presets 3
replays presets 3 --set client.retry.maxAttempts=2

# An override beneath an axis that replaces a whole mapping.
echo 'sweep: {client: [{timeout: 100ms}, {timeout: 200ms, count: 3}]}' | sweep whole
replays whole 2 --set client.retry.maxAttempts=5
expect 0 -- squall report stored

# Zipped axes, with one removed or fixed.
sweep zipped <<'END'
sweep: {client.timeout: [100ms, 200ms], load.web.workload.type: [register, queue]}
zip: {pair: [client.timeout, load.web.workload.type]}
END
replays zipped 2
replays zipped 2 --set client.timeout=null
replays zipped 2 --set client.timeout=300ms

# Earlier versions stored the defaults of the first cell. The unchanged scenario file repairs that.
squall run types.yaml -j1 -q --seed 1 --out earlier >/dev/null
python3 - <<'END'
import sqlite3
with sqlite3.connect("earlier/results.sqlite") as database:
    database.execute("UPDATE build SET version = '0.2.0+earlier'")
    database.execute("UPDATE outcome SET yaml = replace(yaml, 'type: register', "
                     "'type: register' || char(10) || '      recordCount: 1000')")
END
expect 1 '"identical":true' -- squall replay --format json earlier --seed 1 --cell type=queue
rm types.yaml
squall replay earlier --seed 1 --cell type=queue >earlier.log
expect 0 ': squall replay types.yaml' -- cat earlier.log

# Results that were made with --set, named by their scenario.
echo 'seeds: 1..3' | sweep safe
sed -i 's/"off"/full/' safe.yaml
expect 1 -- squall run safe.yaml -j1 -q --set 'system.options.synchronous="off"'
expect 0 @different-settings ' linearizable' -- squall shrink safe -j1 -q --max-runs 20
expect 0 @different-settings 'update key' -- squall trace safe
expect 0 @different-settings ' linearizable' -- squall pinpoint safe -j1 -n 2
expect 0 ': squall replay out/safe/results.sqlite' -- squall replay safe.yaml
expect 2 @no-failure -- squall shrink safe --seed 1 -j1

# A first run that is cut short says nothing about the seed.
expect 3 @stopped-early '!@no-failure' -- \
    squall shrink safe.yaml --seed 1 -j1 --set time.limit=10h --time-budget 100ms
snapshot time-budget
for command in shrink pinpoint; do
    expect 130 -- timeout --preserve-status -s INT 1 squall $command safe.yaml --seed 1 -j1 --set time.limit=10h
done

# Version 0.1.0 wrote recordings without a header.
expect 0 -- squall replay tiny.yaml --seed 1 --record new.rec
python3 -c 'import sys; sys.stdout.buffer.write(open("new.rec", "rb").read().split(b"\0", 4)[4])' >old.rec
expect 0 @old-recording ': [1-9][0-9]+ ' -- squall diff old.rec tiny.yaml --seed 1
expect 1 @old-recording ' [0-9.]+s' -- squall diff old.rec tiny.yaml --seed 2

# The default of the pool's idleTimeout is spelled 60s, and a written 60s is stored as 1m.
scenario pool.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: app, model: pool, nodes: 1, options: {target: db}, client: {target: db}}
    - {name: db, model: server, nodes: 1}
load: {web: {rate: 20/s, target: app}}
seeds: 1
END
squall run pool.yaml -j1 >run.log 2>&1
expect 0 '"identical":true' -- squall replay --format json pool.yaml --seed 1

finish
