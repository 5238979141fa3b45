#!/bin/bash
# Utilization, attempts by tier, retry policies, and loads that are given as a utilization.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# One worker with 10 ms per request has a capacity of 100/s, and is 70% utilized at 70/s.
cat >known.yaml <<'END'
squall: 2
name: known
time: {warmup: 2500ms, limit: 20s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 10ms, serviceLaw: deterministic}
  host: {cores: 1, cpu: {perMessage: 0s, perByte: 0s}}
load:
  web: {rate: 70/s}
client: {timeout: 1s, deadline: none, retry: {maxAttempts: 4}}
seeds: 1..2
END
seventy=' +70\.0% +70\.0% +70\.0%$'
expect 0 "main CPU$seventy" "main workers$seventy" '!main disk' '!BY TIER' '!measured capacity' \
    '^    web +4 +1s +none ' -- squall run known.yaml --format json=known.json
holds 'JSON has the utilization and the policy' python3 -c 'import json
outcome = json.load(open("known.json"))["outcomes"][0]
row = outcome["utilization"][0]
assert (row["group"], row["resource"], round(row["mean"], 3)) == ("main", "CPU", 0.7)
assert outcome["retry_policies"][0]["attempts"] == "4"'
expect 0 'main CPU +17\.5% ' 'main workers +35\.0% ' -- \
    squall run known.yaml --set system.host.cores=4 --set system.options.servers=2 --out cores
expect 0 '!main CPU' "main workers$seventy" -- squall run known.yaml --set system.options.uses=time --out time
expect 0 'main CPU +35\.0% +70\.0% +70\.0%$' -- squall run known.yaml --set system.nodes=2 --set client.route=first --out two
# Half of the measured time is spent down.
expect 0 'main CPU +3[45]\.[0-9]% +3[45]\.[0-9]% +70\.0%$' 'main workers +3[45]\.[0-9]% ' -- squall run known.yaml --out down \
    --set 'faults=[{name: crash, kind: NodeChaos, action: kill, at: 11250ms, duration: 1m}]'

# 20 commits per second, each with one sync of 10 ms.
cat >disk.yaml <<'END'
squall: 2
name: disk
time: {warmup: 2s, limit: 12s}
system: {model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: full}}
disk: {default: {fsync: 10ms}}
load:
  writes: {rate: 20/s, workload: {updateProportion: 100%}}
seeds: 1
END
expect 0 'main disk +20\.[0-9]% ' -- squall run disk.yaml

sed 's/name: known/name: share/; s|rate: 70/s|utilization: 70%|' known.yaml >share.yaml
chosen='^    web +100/s +70\.0% +70/s$'
expect 0 "$chosen" "main CPU$seventy" -- squall run share.yaml -j1
expect 0 "$chosen" -- squall run share.yaml -j2 --seeds 7..9 --out seeds
expect 3 "$chosen" -- squall run share.yaml --shard 2/2 --out shard
for name in known share; do
    squall replay $name.yaml --seed 2 | grep -o 'digest [0-9a-f]*' | head -n 1 >$name.digest
done
holds 'a replay has a digest' test -s share.digest
holds 'a utilization gives the same run as its rate' cmp known.digest share.digest
expect 0 "$chosen" -- squall run share.yaml --out faulty \
    --set 'faults=[{name: slow, kind: NodeChaos, action: pause, at: 3s, duration: 100ms}]'
expect 0 '^    web +400/s +70\.0% +280/s$' -- \
    squall run share.yaml --set system.host.cores=4 --set system.options.servers=4 --out four
expect 0 'main CPU +50\.0% ' '!measured capacity' -- squall run share.yaml --set load.web.rate=50/s --out rate
expect 0 '^    web +100/s +20\.0% +20/s$' -- squall run known.yaml --set load.web.utilization=20% --out swapped
sed 's|utilization: 70%|&, rate: 5/s|' share.yaml >both.yaml
expect 2 "either 'rate' or 'utilization'" -- squall run both.yaml
expect 2 "'utilization' is not valid for the executor 'constant-vus'" -- squall run share.yaml --set load.web.vus=3
expect 2 'share.yaml:10:.*no finite capacity' -- squall run share.yaml --set system.options.serviceTime=0s
expect 2 'almost no request succeeds' -- squall run share.yaml --set system.options.errors=100%
expect 0 '' -- squall report share
holds 'the page has the chosen rate' grep -q 'Capacity and offered load' out/share/report/index.html

sed 's/name: known/name: presets/' known.yaml >presets.yaml
echo 'sweep: {client.retry.preset: [none, aws-standard]}' >>presets.yaml
expect 0 'web \(preset=none\) +1 +1s +none +none +none$' \
    'web \(preset=aws-standard\) +3 +1s +none +50ms to 20s, jitter +500 tokens$' -- squall run presets.yaml
sed 's/name: known/name: rates/' known.yaml >rates.yaml
echo 'sweep: {load.web.rate: [10/s, 20/s]}' >>rates.yaml
expect 0 '^    web +4 +1s ' '!web \(rate' 'main CPU \(rate=20/s\) +20\.0% ' -- squall run rates.yaml

expect 0 '' -- squall new api-tier
expect 1 'metastable \.+ failed in 3' '^    users +(99\.[0-9]|10[01])/s +70\.0% ' 'api -> store +[0-9]+ +[0-9]+ +3\.[0-9]+$' \
    'users -> api +[0-9]+ +[0-9]+ +1\.00$' '!warning' -- squall run api-tier.yaml
expect 0 '' -- squall report api-tier
holds 'the page has both charts' sh -c 'ls out/api-tier/report/data/tiers-1-2.csv out/api-tier/report/data/utilization-1-1.csv'
expect 0 'all runs +stable' -- squall run api-tier.yaml --set system.groups.api.client.retry.preset=aws-standard --out aws
# Every attempt fails at once, so each request takes all 4.
expect 0 'api -> store +[0-9]+ +[0-9]+ +4\.00$' -- squall run api-tier.yaml --out errors --set load.users.rate=5/s \
    --set system.groups.store.options.errors=100% --set metastability=null --set faults=null
expect 0 '^capacity (99\.[0-9]|10[01])/s' '^timeout 1s, 3 retries' 'was measured' -- \
    squall predict api-tier.yaml --set load.users.rate=70/s
expect 0 '^capacity 50/s' '!was measured' -- squall predict api-tier.yaml --set load.users.rate=7/s --capacity 50/s

# A short queue rejects most requests of the measurement, but does not change the capacity.
expect 0 '^    users +(9[789]|10[0-3])[.0-9]*/s +70.0%' -- \
    squall run api-tier.yaml --seed 1 --set system.groups.store.options.queueLimit=10 --out short-queue

finish
