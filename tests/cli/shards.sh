#!/bin/bash
# Sharded campaigns and `squall merge`.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

squall run -q tiny.yaml >"$log"

# Three parts give what one machine gives, in any order and however often they are merged.
{ cat tiny.yaml; echo 'sweep: {system.options.synchronous: [full, normal]}'; } | sed 's/^name: .*/name: two/' >two.yaml
part()
{
    squall run two.yaml --seed 1..20 --out parts --record-only "$@"
}
squall run two.yaml --seed 1..20 --out at-once >"$log"
whole=$(digest_of "$log")
expect 0 'shard 2/3' 'recorded in parts/shard-2-of-3/results.sqlite' '!PASS' -- part --shard 2/3
expect 0 'shard 3/3, by GitLab .CI_NODE_INDEX=3' -- env CI_NODE_INDEX=3 CI_NODE_TOTAL=3 \
    squall run two.yaml --seed 1..20 --out parts --record-only --shard auto
expect 0 'runs are missing' '^  shard 1/3 is missing [0-9]+ runs$' '!shard 2/3 is missing' -- squall merge parts
expect 3 'shard 1/3 is missing' 'UNKNOWN' -- squall gate parts
expect 0 -- part --shard 1/3 -q
expect 0 'added from 1 file, 0 already stored' "digest $whole" '!missing' -- squall merge parts parts/shard-1-of-3
expect 0 '^0 runs added from 3 files, 40 already stored' "digest $whole" -- squall merge parts
expect 0 "digest $whole" -- squall merge other parts/shard-3-of-3 parts parts/shard-1-of-3/results.sqlite
expect 0 '^0 runs added from 3 files' "digest $whole" -- sh -c 'cd parts && exec timeout 20 squall merge . *'
expect 0 '^PASS' '!missing' -- squall gate other
expect 0 '40 runs compared, 40 of them identical' -- squall compare at-once other
# what a machine on its own says is no pass, but a failure is one
expect 3 'runs belong to other shards' 'UNKNOWN' -- squall run two.yaml --seed 1..5 --shard 1/3 --out alone
expect 0 -- part --shard 1/2 --set load.steady.rate=60/s
expect 2 "a setting is 'rate: 60/s' there, but 'rate: .*; use --restart to discard" -- squall merge other parts/shard-1-of-2
expect 2 "the list of seeds is '1..20' there, but '1..5' here" -- squall merge alone alone parts/shard-1-of-3
expect 2 'it contains no .squall run. campaign' -- sh -c 'cp -r at-once old && python3 -c "import sqlite3
with sqlite3.connect(\"old/results.sqlite\") as old: old.execute(\"DROP TABLE outcome\")" && squall merge new old'
expect 2 'no job scheduler has set a shard index' -- env -u CI_NODE_TOTAL squall run tiny.yaml --shard auto
expect 2 'from 1/N to N/N' -- squall run tiny.yaml --shard 4/3
# The jobs that start them; words of the user's stay what they are.
expect 0 '^two  2 configurations × 20 seeds .1..20. = 40 runs' 'for each of 4 shards' -- squall plan two.yaml --seed 1..20 --out at-once --shards 4
squall plan two.yaml --seed 1..20 --set 'description=$(HOME) {} ${{ a }}' --out made --shards 3 --export make >shards.make
expect 0 '^40 runs added from 3 files' '^PASS' -- make -k -j2 -f shards.make
holds 'make: the words of the user' [ "$(rows made/results.sqlite "SELECT yaml LIKE '%\$(HOME) {} \${{ a }}%' FROM scenario")" = 1 ]
for engine in sbatch parallel k8s github; do
    expect 0 "description=it.*s" -- squall plan two.yaml --set "description=it's" --export $engine
done
expect 2 "not 'sbach'; did you mean 'sbatch'" -- squall plan two.yaml --export sbach
expect 2 'allows at most 256 jobs' -- squall plan two.yaml --export github --shards 300
# Shards cannot know when an estimate is precise enough; their rounds end where one machine would have stopped.
cat >rounds.yaml <<'EOF'
squall: 1
name: rounds
system: {model: server, nodes: 3}
availability: {life: {mean: 99h}, repair: {mean: 1h}, services: [{name: writes}], estimator: restart, precision: {halfWidth: 1.5%}}
seeds: 1..2000
EOF
expect 0 'runs were not needed' -- squall run rounds.yaml --out precise
whole=$(digest_of "$log")
for round in 1 2 3 4 5 6; do
    for shard in 1 2; do
        squall run -q rounds.yaml --shard $shard/2 --record-only --until-precise
    done >/dev/null
    squall merge rounds >merged
    ! squall gate -q rounds >/dev/null || break
done
holds "rounds end where one machine stops: $round" [ "$round" -gt 1 ]
holds 'and have its results' grep -q "digest $whole" merged

finish
