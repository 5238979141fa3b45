#!/bin/bash
# The losses of data that a few ordinary episodes would miss, and the stale reads that are no loss. A machine fails 4.06 times per year.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
compile -o failover_store "$root/tests/process/failover_store.c"
cat >s.yaml <<'END'
squall: 2
name: store
time: {warmup: 2s, limit: 12s}
system:
  groups:
    - &store
      name: main
      model: process
      nodes: 1
      options:
        protocol: http
        port: 80
        command: [sh, -c, 'exec "$0" ${{index}} ${{nodes "{address}" " "}}', ./failover_store]
        environment: {NONE: 0}
        ready: {port: 80}
        roles: {leader: is leader, follower: is follower}
      faultModel: {timeout: 1s}
load:
  users: &users
    rate: 4/s
    target: main
    workload: {recordCount: 256, requestDistribution: uniform}
    requests: [{operation: write, method: PUT, path: "/{key}", body: "{value}"}, {operation: read, path: "/{key}"}]
client: {callers: 1, timeout: 300ms, deadline: 1s, retry: {maxAttempts: 6, backoff: none}}
availability: {mttf: 90d, mttr: 1m, episodes: {wait: 20s}}
seeds: 1
END
limit=(--set 'thresholds={"data-loss{service:majority}": ["value < 1%"]}')
with=--set=system.groups.main.options.environment
pair=--set=system.groups.main.nodes=2
loss='.data_loss[0]'

# ---------------------------------------------------------------------------------------------- a critical moment
# 1 of 10 power losses erases the store. That happens at fixed times after the boot, which the first episodes miss.
expect_outcome 99 "$loss | .chance_low < 0.33 and .chance_high > 0.33" -- run "${limit[@]}" $with.REWRITE_MS=200
# The printed command shows a lost write, although the scenario has no check.
lossy=$(jq -r '.outcomes[0].claims[] | select(.kind == "threshold").replay' "$json")
expect_replay 1 '.reason == "no-lost-acked-write"' '.disk_cause.causes[0].confirmed' -- typed "$lossy"
# The shrunk scenario keeps that loss, and not the outage of the same episode, unless the outage is asked for.
for source in "${lossy#squall replay }" "out/store --allow-processes"; do
    rm -rf small small.yaml
    typed "squall shrink $source -q -o small.yaml" >/dev/null
    expect_outcome 1 'check("no-lost-acked-write").fail == 1' -- squall run small.yaml --allow-processes --out small
done
# Its only node returns for the final reads, so it passes once the store is sound.
expect 0 -- squall run small.yaml --allow-processes --out fixed $with.REWRITE_MS=0
rm -rf small small.yaml
typed "${lossy/ replay / shrink } --check metastable-candidate -q -o small.yaml" >/dev/null
expect_outcome 99 '[check("no-lost-acked-write")] == []' -- squall run small.yaml --allow-processes --out small \
    --set system.groups.main.faultModel.mayLoseWrites=true
# A new threshold does not reuse the few stored episodes. Even 60 cannot establish 1%, so the claim states their reach.
expect_outcome 0 "$loss | .chance == 0 and .chance_high > 0.9" -- run --out sound
expect_outcome 0 "$loss | .chance == 0 and (.chance_high | between(0.2; 0.22))" 'claims("threshold").observed | contains("21%")' -- \
    squall run s.yaml --allow-processes --jobs 1 --recheck 0% --out sound "${limit[@]}"

# ---------------------------------------------------------------------------------------------- a further group
# Only a failure right after an acknowledgement meets the second store's 2 ms without a sync.
sed 's/^load:/    - {<<: *store, name: other}\nload:/; s/^client:/  others: {<<: *users, target: other}\nclient:/' s.yaml >two.yaml
two() { squall run two.yaml --allow-processes --restart --jobs 1 --recheck 0% "${limit[@]}" --set availability.episodes.count=8 \
    --set 'availability.nodeGroups=[{name: other, mttf: 90d, mttr: 1m}]' "$@"; }
expect_outcome 0 "$loss.chance == 0" -- two
expect_outcome 3 "$loss.chance == 0" 'claims("threshold").open' -- two --set system.groups.other.options.environment.FLUSH_MS=2

# ---------------------------------------------------------------------------------------------- missed writes
few=(--set availability.episodes.count=8)
check=(--set 'checks=[{always: {invariant: no-lost-acked-write}}]')
expect_outcome 0 "$loss.chance < 0.001" -- run "${limit[@]}" "${few[@]}" $pair
# Each failover of the pair loses writes. This needs no threshold.
expect_outcome 0 "$loss.per_year | between(4; 4.1)" -- run $pair $with.SKIPS=1 --set availability.mttr=2m
# Of three nodes, the successor is only sometimes the one that was away.
three=(--set system.groups.main.nodes=3 "$with.SKIPS=1" "${few[@]}")
expect_outcome 99 "$loss.per_year | between(1; 4.1)" 'claims("threshold").replay | endswith("+return")' -- run "${three[@]}" "${limit[@]}"
episode=$(jq -r ".outcomes[0]$loss.episode" "$json")
expect_replay 1 '.reason == "no-lost-acked-write"' -- replay "${three[@]}" "${check[@]}" --episode "$episode"
# No seed has such an episode, so the check does not fail. It must not pass either. With a majority, no episode fails the last node.
expect_outcome 3 'claim("no-lost-acked-write").result == "UNKNOWN"' -- run "${three[@]}" "${check[@]}" "${limit[@]/1%/99.9%}" \
    --set 'accept=[wrong-quorum: main]'
expect 2 @invalid-value -- replay "${three[@]}" --episode "${episode}s"

# ---------------------------------------------------------------------------------------------- final reads
# A follower that has just returned answers some of them. Requests to a failed node cause the only finding.
expect_outcome 1 "$loss.chance < 0.001" '[.findings[].check] == ["outage-until-repair"]' -- \
    run "${limit[@]}" "${few[@]}" $pair $with.STALE_READS=1 --set client.route=random
# A value keeps its number, but loses its end.
expect_outcome 1 "$loss.per_year | between(4; 4.1)" -- run $with.CUTS=1 --set load.users.workload.valueFormat=text \
    --set load.users.workload.valueSize=24B

# ---------------------------------------------------------------------------------------------- zone outages
# Both nodes sync 200 ms late. At 2 writes per second, about a third of the site's yearly outages lose a write.
site=(--set 'availability.zones={count: 1, mttf: 1y, mttr: 1m}' "$pair" "$with.FLUSH_MS=200")
expect_outcome 0 "$loss | .cause == \"zone outages\" and (.per_year | between(0.17; 0.7))" -- run "${site[@]}"
# With 1 ms, only the worst case does, so a threshold stays open.
expect_outcome 3 'claims("threshold").open' -- run "${site[@]}" "${limit[@]}" "${few[@]}" "$with.FLUSH_MS=1"

# ---------------------------------------------------------------------------------------------- early returns
# A primary that returns before the end of its failover is empty, and erases its replicas. 79 of 80 direct runs lose writes.
quick() { squall run "$root/tests/replicas/redis-sentinel/base.yml" --allow-processes --jobs 1 --recheck 0% --set 'faults=[]' \
    --set load.writes.rate=4/s --set 'availability={mttf: 90d, mttr: 1s, episodes: {count: 8}}' --set 'accept=[never-fails: sentinel]' "$@"; }
tolerant=--set=system.groups.db.faultModel.mayLoseWrites=true
expect_outcome 99 "$loss.per_year | between(3.2; 4.1)" 'claims("threshold").replay | endswith("ms")' -- quick "$tolerant" "${limit[@]}"
episode=$(jq -r ".outcomes[0]$loss.episode" "$json")
expect_replay 1 '.reason == "no-lost-acked-write"' -- squall replay "$root/tests/replicas/redis-sentinel/base.yml" --allow-processes \
    --set 'faults=[]' --set load.writes.rate=4/s --set 'availability={mttf: 90d, mttr: 1s}' --seed 1 --episode "$episode"

finish
