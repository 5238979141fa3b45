#!/bin/bash
# Sharded campaigns and `squall merge`.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

squall run -q tiny.yaml >"$log"

# counts ADDED FILES STORED: a pattern for the first line of `squall merge`.
counts()
{
    echo "^$1 [^0-9]+ $2 [^0-9]+ $3 "
}

# Three parts give what one machine gives, in any order and however often they are merged.
{ cat tiny.yaml; echo 'sweep: {system.options.synchronous: [full, normal]}'; } | sed 's/^name: .*/name: two/' >two.yaml
part()
{
    squall run two.yaml --seed 1..20 --out parts --record-only "$@"
}
squall run two.yaml --seed 1..20 --out at-once >"$log"
whole=$(digest_of "$log")
expect 0 ' 2/3' ' parts/shard-2-of-3/results.sqlite' '!PASS' -- part --shard 2/3
expect 0 ' 3/3, .*GitLab .CI_NODE_INDEX=3' -- env CI_NODE_INDEX=3 CI_NODE_TOTAL=3 \
    squall run two.yaml --seed 1..20 --out parts --record-only --shard auto
expect 0 @missing-runs ' 1/3 [^0-9]+ [0-9]+ ' '! 2/3 ' -- squall merge parts # not squall's wording
snapshot missing-shard
expect 3 ' 1/3 ' UNKNOWN -- squall gate parts
expect 0 -- part --shard 1/3 -q
expect 0 "$(counts '[0-9]+' 1 0)" "${whole:-none}" '!@missing-runs' -- squall merge parts parts/shard-1-of-3
expect 0 "$(counts 0 3 40)" "${whole:-none}" -- squall merge parts
expect 0 "${whole:-none}" -- squall merge other parts/shard-3-of-3 parts parts/shard-1-of-3/results.sqlite
expect 0 "$(counts 0 3 40)" "${whole:-none}" -- sh -c 'cd parts && exec timeout 20 squall merge . *'
expect_outcome 0 'is({runs: 40, missing: 0})' -- squall gate other
expect 0 ' 40 [^0-9]+ 40 ' -- squall compare at-once other
# what a machine on its own says is no pass, but a failure is one
expect_outcome 3 '.runs > 0 and .runs + .missing == 10 and .missing > 0' -- squall run two.yaml --seed 1..5 --shard 1/3 --out alone
expect 0 -- part --shard 1/2 --set load.steady.rate=60/s
expect 2 @different-campaign "'rate: 60/s'.*'rate: .*--restart" -- squall merge other parts/shard-1-of-2
expect 2 @different-campaign "'1\.\.20'.*'1\.\.5'" -- squall merge alone alone parts/shard-1-of-3
snapshot other-seeds
expect 2 @missing-results -- sh -c 'cp -r at-once old && python3 -c "import sqlite3
with sqlite3.connect(\"old/results.sqlite\") as old: old.execute(\"DELETE FROM outcome\")" && squall merge new old'
expect 2 @unknown-shard -- env -u CI_NODE_TOTAL squall run tiny.yaml --shard auto
expect 2 @invalid-shard "'4/3'" -- squall run tiny.yaml --shard 4/3
# The jobs that start them; words of the user's stay what they are.
expect 0 '^two  2 .* 20 .*1\.\.20.* = 40 ' ' 4 shards' -- squall plan two.yaml --seed 1..20 --out at-once --shards 4
squall plan two.yaml --seed 1..20 --set 'description=$(HOME) {} ${{ a }}' --out made --shards 3 --export make >shards.make
expect 0 "$(counts 40 3 0)" '^PASS' -- make -k -j2 -f shards.make
holds 'make: the words of the user' [ "$(rows made/results.sqlite "SELECT yaml LIKE '%\$(HOME) {} \${{ a }}%' FROM scenario")" = 1 ]
for engine in sbatch parallel k8s github; do
    expect 0 "description=it.*s" -- squall plan two.yaml --set "description=it's" --export $engine
done
expect 2 @unknown-format=sbatch -- squall plan two.yaml --export sbach
expect 2 @too-many ' 256 ' -- squall plan two.yaml --export github --shards 300
# Shards cannot know when an estimate is precise enough; their rounds end where one machine would have stopped.
cat >rounds.yaml <<'EOF'
squall: 2
name: rounds
system: {model: server, nodes: 3}
availability: {life: {mean: 99h}, repair: {mean: 1h}, services: [{name: writes}], estimator: restart, precision: {halfWidth: 1.5%}}
seeds: 1..2000
EOF
expect_outcome 0 '.spared > 0' -- squall run rounds.yaml --out precise
whole=$(digest_of "$log")
for round in 1 2 3 4 5 6; do
    for shard in 1 2; do
        squall run -q rounds.yaml --shard $shard/2 --record-only --until-precise
    done >/dev/null
    squall merge rounds >merged
    ! squall gate -q rounds >/dev/null || break
done
holds "rounds end where one machine stops: $round" [ "$round" -gt 1 ]
holds 'and have its results' grep -q "${whole:-none}" merged

finish
