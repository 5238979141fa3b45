#!/bin/bash
# Which runs leave a leader down, and what the store then owes.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
listed='--set=checks=[always: {invariant: fails-over}]'
untested='[claims("untested") | .topic] == ["untested-failover"]'
fails()
{
    echo "[.findings[].signature] == [\"fails-over $1\"]"
}
failovers()
{
    rows out/redis-sentinel-base/results.sqlite "SELECT CAST(total(value) AS INTEGER) FROM metric WHERE name GLOB 'failovers *'"
}

# ---------------------------------------------------------------------------------------------- nothing promotes the replica
cp "$root/tests/replicas/redis/base.yml" s.yaml
mix=(--set faultMix=true --set 'checks=[always: stays-writable]' --set 'system.faultModel.tolerates=[kill, pause]' --set system.faultModel.mayLoseWrites=true)
promised=--set=system.faultModel.failover=true
expect_outcome 0 "$untested" -- run "${mix[@]}" --seed 3
advice_works untested-failover run "${mix[@]}" --seed 3 "$promised"
expect_outcome 1 "$(fails no-leader)" -- run "${mix[@]}" --seed 3 "$promised"
expect_outcome 0 'any(.tested[]; .topic == "failover")' -- run "${mix[@]}" --seed 1 "$promised"
expect_outcome 0 "$untested" -- run "${mix[@]}" --seed 3 "$promised" --set 'faultMix={skip: [kill-leader]}'
expect_outcome 0 "$untested" -- run "${mix[@]}" --seed 3 "$promised" --set 'system.faultModel.neverLeads=[n2]'
expect_outcome 0 -- run "$promised"
expect_outcome 1 "$(fails no-leader)" -- run "$listed"
expect_outcome 3 -- run "$listed" --set system.faultModel.failover=false
expect 2 @invalid-value -- run --set 'system.faultModel.neverLeads=[n3]'
expect 2 @unsupported-by-model -- run --set 'system={model: quorum, nodes: 3, faultModel: {failover: true}}'

# ---------------------------------------------------------------------------------------------- Sentinel
cp "$root/tests/replicas/redis-sentinel/base.yml" s.yaml
db=--set=system.groups.db
strict='[--min-replicas-to-write, 2]'
needs_all="$db.options.arguments={db-1: $strict, db-2: $strict, db-3: $strict}"
expect_outcome 0 -- run "$listed"
holds 'the successor is killed too' [ "$(failovers)" = 2 ]
expect_outcome 0 -- run "$listed" "$db.options.arguments={db-3: [--replica-priority, 0]}" "$db.faultModel.neverLeads=[db-3]"
holds 'a replica that never leads gets no failover' [ "$(failovers)" = 1 ]
expect_outcome 1 "$(fails no-writes)" -- run "$listed" "$needs_all"
expect_outcome 0 -- run "$listed" "$needs_all" "$db.faultModel.writeCopies=3"
expect_outcome 0 "$untested" -- run --set faultMix=true --set 'checks=[]' --set time.limit=24s --seed 3 "$needs_all"

# The servers' own settings excuse the second failover, but never the first.
expect_outcome 0 -- run "$listed" "$db.options.arguments={db-3: [--replica-priority, 0]}"
holds 'a replica with the priority 0 gets no failover' [ "$(failovers)" = 1 ]
expect_outcome 0 -- run "$listed" "${needs_all//2]/1]}"
holds 'the last server takes over without accepting writes' [ "$(failovers)" = 2 ]
expect_outcome 1 "$(fails no-leader)" -- run "$listed" "$db.options.arguments={db-2: [--replica-priority, 0], db-3: [--replica-priority, 0]}"
hidden="$db.options.arguments={db-3: [--replica-priority, 0, --user, default, 'on', nopass, '~*', '&*', +@all, -config|get]}"
expect_outcome 3 '.findings == []' '.answer.text | contains("neverLeads")' -- run "$listed" "$hidden"
expect_outcome 0 -- run "$listed" "$hidden" "$db.faultModel.neverLeads=[db-3]"

# A proxy accepts writes, but it is not the leader.
cat >proxy.yaml <<'END'
squall: 2
extends: s.yaml
system:
  groups:
    proxy:
      model: process
      nodes: 1
      options:
        protocol: redis
        command: [haproxy, -n, '50', -f, haproxy.cfg]
        files: {haproxy.cfg: "listen redis\n bind :6379\n server one db-1:6379\n"}
load: {writes: {target: proxy}}
END
expect_outcome 0 -- squall run proxy.yaml --allow-processes --restart --recheck 0% --out out/redis-sentinel-base "$listed"
holds 'the servers behind the proxy fail over' [ "$(failovers)" = 2 ]

# ---------------------------------------------------------------------------------------------- shards
changed='--set=checks=[sometimes: {probe: leader.changed}]'
expect_outcome 3 -- squall run redis-cluster --allow-processes --recheck 0% --seed 1 "$changed" --set 'faults=[]'
expect_outcome 0 -- squall run redis-cluster --allow-processes --recheck 0% --seed 1 "$changed" --restart

# ---------------------------------------------------------------------------------------------- right after an action
# The replica has not heard of its primary's new epoch, and so gets no votes. Redis 7.0 has that bug.
cp "$root/tests/replicas/redis-cluster/base.yml" s.yaml
hasty=(--seed '2,10' --set 'faults=[]' --set 'checks=[]' --set 'system.options.commands={bump: redis-cli cluster bumpepoch}'
    --set 'system.faultModel={timeout: 1s, tolerates: [kill, partition], mayLoseWrites: true, actions: [{signal: bump, every: 10000}]}')
calm='failovers, kill-new-leader, partition-new-leader, partition-responses, partition-one-way'
if redis-server --version | grep -q 'v=7\.0\.'; then
    expect_outcome 1 "$(fails no-leader)" -- run "${hasty[@]}" --set "faultMix={skip: [$calm]}"
fi
expect_outcome 0 '.tested | any(.topic == "failover")' -- run "${hasty[@]}" --set "faultMix={skip: [$calm, failover-after-action]}"

# ---------------------------------------------------------------------------------------------- former leaders
cp "$root/tests/replicas/etcd/base.yml" s.yaml
expect_outcome 0 -- run --set faultMix=true --set 'faults=[]' --set time.limit=18s --seed 10
stored out/etcd-base "SELECT count(*) > 0 AND min(f.target = (SELECT target FROM fault d WHERE d.name = 'mix-depose-killed' AND
    d.end_ns < f.start_ns ORDER BY d.start_ns DESC)) FROM fault f WHERE name = 'mix-depose-killed-former'"

# n2 leads. It cannot start again once it has led, so only the case that kills it is sure to fail.
cat >outages.yaml <<'END'
squall: 2
name: outages
time: {warmup: 0s}
system:
  groups:
    - name: db
      model: process
      nodes: 3
      options:
        protocol: redis
        requires: {redis-server: redis-server}
        environment: {BUG: ""}
        command:
          - sh
          - -c
          - |
            [ -z "$BUG" ] || [ ! -e led ] || exit 1
            if [ ${{index}} = 2 ]; then touch led; else set -- --replicaof n2 6379; fi
            exec redis-server --protected-mode no --hz 1 "$@"
        ready: {port: 6379}
        roles: {leader: ':M .* Ready to accept', follower: ':S .* Ready to accept'}
      faultModel: {failover: true}
load: {reads: {rate: 2/s, workload: {readProportion: 100%}}}
outages: {kill: [], partition: [], powerLoss: [], freshPowerLoss: false, minDuration: 2s, maxDuration: 2s, within: 5s}
seeds: 1..3
END
outages() { squall run outages.yaml --allow-processes --restart --recheck 0% "$@"; }
expect_outcome 0 -- outages
stored out/outages "SELECT count(*) = 3 AND min(name = 'failover-db' AND target = 'n2') FROM fault"
expect_outcome 1 '.failing == 3' -- outages --set system.groups.db.options.environment.BUG=1
expect 2 @inconsistent-values -- outages --set system.groups.db.faultModel.failover=false

finish
