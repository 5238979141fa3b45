#!/bin/bash
# Merged results follow their shards, a refused merge changes nothing, and exported jobs get the options of `plan`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# store FILE SYNC: a store that loses writes when SYNC is "off".
store()
{
    cat >"$1" <<END
squall: 2
name: store
time: {warmup: 0s, limit: 1s}
system: {model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: "$2"}}
load: {web: {rate: 100/s, workload: {recordCount: 20}}}
faults: [{name: outage, kind: NodeChaos, action: power-loss, at: 600ms, duration: 100ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1..6
END
}

# shards COUNT OPTION...: runs all shards of store.yaml.
shards()
{
    count=$1
    shift
    for index in $(seq "$count"); do
        squall run -q -j1 store.yaml --shard "$index/$count" --record-only "$@" >"$log" 2>&1 || bad "shard $index/$count"
    done
}

merged=out/store/results.sqlite
unchanged()
{
    holds "$1 leaves the results as they were" cmp "$merged" before.sqlite
    holds "$1 leaves no temporary file" [ -z "$(find out -name '*.part*')" ]
}

# ---------------------------------------------------------------------------------------------- a newer campaign
store store.yaml full
shards 2
expect 0 '!@replaced-results' -- squall merge store
expect 0 '^PASS' '!@stale-results' -- squall gate store
cp -r out good
touch -d '+1 hour' out/store/shard-*/results.sqlite
shards 2
expect 0 '^PASS' '!@stale-results' -- squall gate store

store store.yaml off
squall run -q -j1 store.yaml --shard 1/2 --record-only >"$log"
touch -d '+2 hours' "$merged"
cp "$merged" before.sqlite
expect 3 @stale-results "'out/store/shard-1-of-2/" 'UNKNOWN' -- squall gate -q store
snapshot stale
expect 2 @different-campaign "shard-[12]-of-2/results.sqlite'" -- squall merge store
unchanged 'a merge of mixed shards'
shards 2
expect 3 @stale-results -- sh -c 'cd out/store && squall gate results.sqlite'
for format in json junit tap github markdown; do
    expect 3 @stale-results 'out/store/shard-[12]-of-2/' -- squall gate store --format "$format"
done
expect 3 @stale-results -- squall compare good/store store
expect 3 @stale-results -- squall compare store good/store
expect 3 @stale-results -- squall gate good/store --baseline out
expect 0 @stale-results 'warning: .*out/store/shard-' -- env GNUPLOT=true sh -c 'squall report store; exit 0'
expect 0 @replaced-results '^6 ' -- squall merge store
expect 1 '^FAIL' '!@stale-results' -- squall gate store
expect 2 @different-campaign -- squall merge store good/store/shard-1-of-2 good/store/shard-2-of-2/../shard-1-of-2

# Shards in another directory replace a merge only as a complete set.
expect 0 -- squall merge elsewhere good/store
expect 2 @different-campaign -- squall merge elsewhere out/store/shard-1-of-2
expect 0 @replaced-results -- squall merge elsewhere out/store

# Another number of shards leaves the old directories behind.
store store.yaml full
shards 3
expect 0 @leftover-shard "'out/store/shard-1-of-2/" @replaced-results -- squall merge store
expect 0 '^0 [^0-9]+ 3 ' '!@replaced-results' -- squall merge store
expect 0 '^PASS' -- squall gate store

# An unsharded run supersedes older shards. Newer shards make it stale, but never replace it.
expect 0 -- squall run -q -j1 store.yaml --seed 1..2
expect 0 '^PASS' -- squall gate store
shards 3
cp "$merged" before.sqlite
expect 3 @stale-results -- squall gate store
expect 2 @different-campaign --restart -- squall merge store out/store/shard-*-of-3
unchanged 'a merge over an unsharded run'
expect 0 -- squall merge --restart store out/store/shard-*-of-3
expect 0 '^PASS' -- squall gate store

# --min-runs does not excuse runs that exist and are not merged.
rm -r out
squall run -q -j1 store.yaml --shard 1/2 --record-only >"$log"
squall merge store >"$log"
expect 0 -- squall gate store --min-runs 1
shards 2
expect 3 @stale-results -- squall gate store --min-runs 1
snapshot unmerged-runs grep -m1 -o "'out/store/.*"
squall merge store >"$log"

# A shard that was killed in a new campaign still describes the old one.
sql()
{
    python3 -c 'import sqlite3, sys
sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])' "$@"
}
cp -r out killed
sql killed/store/shard-1-of-2/results.sqlite "INSERT INTO shard SELECT 99, campaign, idx, of, engine, host, argv, started_at,
    NULL, 0, NULL FROM shard LIMIT 1; INSERT INTO shard_plan VALUES(99, 1, 1)"
expect 3 @stale-results killed/store/shard-1-of-2 -- squall gate killed/store
expect 2 @unfinished-campaign -- squall merge killed/store

# A file that an earlier squall merged has no record of its shards.
cp -r good earlier
sql earlier/store/results.sqlite 'DROP TABLE shard_seen; PRAGMA user_version=2'
expect 0 '^PASS' -- squall gate earlier/store
shards 2 --out earlier/store --seed 1..4
expect 3 @stale-results -- squall gate earlier/store
expect 0 @replaced-results -- squall merge earlier/store

# ---------------------------------------------------------------------------------------------- refused merges
cp "$merged" before.sqlite
: >empty.sqlite
expect 2 @missing-results "'empty.sqlite'" -- squall merge --restart store empty.sqlite
unchanged 'merge --restart with an empty file' # not squall's wording
expect 2 @different-campaign -- squall merge --restart store out/store/shard-1-of-2 earlier/store/shard-2-of-2
unchanged 'merge --restart with mixed shards'
expect 5 'results.sqlite' -- sh -c 'ulimit -f 8; squall merge --restart store'
unchanged 'merge --restart on a full disk'
expect 2 -- squall merge never empty.sqlite
holds 'a refused merge creates no directory' [ ! -e never ]

# Whichever table is damaged, the message names the shard.
for table in run run_share run_cost outcome; do
    rm -rf damaged
    cp -r out/store damaged
    shard=damaged/shard-2-of-2/results.sqlite
    page=$(rows $shard "SELECT rootpage FROM sqlite_schema WHERE name='$table'")
    dd if=/dev/zero of=$shard bs="$(rows $shard 'PRAGMA page_size')" count=1 seek=$((page - 1)) conv=notrunc status=none
    expect 2 @corrupt-results "'$shard'" "!'damaged/results" -- squall merge --restart damaged # not squall's wording
    holds "a damaged table $table leaves the results as they were" cmp damaged/results.sqlite before.sqlite
done

# ---------------------------------------------------------------------------------------------- one name, two files
rm -r out
store loses.yaml off
expect 1 @duplicate-name "'store'" @shared-results "'store.yaml' .* out/store.2" -- squall run -q -j1 loses.yaml store.yaml
expect 1 -- squall gate out/store
expect 0 -- squall gate out/store+2
expect 1 @duplicate-name -- squall run -q -j1 store.yaml loses.yaml
expect 1 -- squall gate out/store
expect 0 '!@duplicate-name' -- squall run -q -j1 store.yaml ./store.yaml
expect 2 @duplicate-name '!shard-1-of-2' -- squall run loses.yaml store.yaml --shard 1/2 --record-only
expect 2 @duplicate-name '!squall run' -- squall plan loses.yaml store.yaml --export make
expect 2 @shared-results -- squall plan tiny.yaml store.yaml --out both --export make

# ---------------------------------------------------------------------------------------------- plan
# Every option that `plan` shares with `run` reaches the jobs of every engine.
options_of()
{
    squall "$1" --help | sed -n 's/^ \{2,6\}\(-., \)\{0,1\}\(--[a-z-]*=\{0,1\}\).*/\2/p' | grep -Ev '^--(help|usage|version)$'
}
options_of run >run.options
engines=$(sed -n 's/^    {"\([a-z0-9]*\)", .*, write_[a-z0-9]*},$/\1/p' "$root/sim/campaign/job_export.c")
holds 'the engines are found' [ "$(echo "$engines" | wc -w)" -ge 5 ]
options_of plan | grep -Fxf run.options >shared.options
holds 'the shared options are found' grep -qx -e --allow-processes shared.options
while read -r option; do
    case $option in
    --set=) value=description=7 ;;
    *=) value=7 ;;
    *) value= ;;
    esac
    for engine in $engines; do
        expect 0 "squall.*run.*${option%=}[\", ]*$value" -- squall plan tiny.yaml --export "$engine" "$option$value"
    done
done <shared.options

mkdir corpus
sed 's/^seeds.*/seeds: 100..103/' loses.yaml >corpus/old.yaml
echo 'old.yaml - no-lost-acked-write 0x2 a lost write' >corpus/regressions.txt
expect 0 '= 5 ' '!@missing-scenario' -- squall plan corpus/old.yaml
expect 0 '= 4 ' -- squall plan corpus/old.yaml --no-regressions
expect 0 '= 2 ' -- squall plan corpus/old.yaml --seed 7..8
mv corpus/old.yaml corpus/new.yaml
expect 1 @missing-scenario "regressions.txt:1: warning: 'corpus/old.yaml'" -- squall run -q -j1 corpus/new.yaml
expect 0 -- sh -c 'cd corpus && squall corpus prune'
expect 0 '!@missing-scenario' -- squall plan corpus/new.yaml

finish
