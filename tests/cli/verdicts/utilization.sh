#!/bin/bash
# Utilization, retry policies, and loads that are given as a utilization.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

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
expect_outcome 0 '[.utilization[] | [.group, .resource]] == [["main", "CPU"], ["main", "workers"]]' \
    '.utilization[] | .mean, .busiest_node, .peak | between(0.6995; 0.7005)' '.tiers == [] and .capacity == []' \
    '.retry_policies[] | is({caller: "web", attempts: "4", timeout: "1s", deadline: "none"})' -- squall run known.yaml
snapshot known
expect 0 '^    CPU +17\.5% ' '^    workers +35\.0% ' -- \
    squall run known.yaml --set system.host.cores=4 --set system.options.servers=2 --out cores
expect 0 '!^    CPU +[0-9]' "^    workers$seventy" -- squall run known.yaml --set system.options.uses=time --out time
expect 0 '^    CPU +35\.0% +70\.0% +70\.0%$' -- squall run known.yaml --set system.nodes=2 --set client.route=first --out two
# Half of the measured time is spent down.
expect 0 '^    CPU +3[45]\.[0-9]% +3[45]\.[0-9]% +70\.0%$' '^    workers +3[45]\.[0-9]% ' -- squall run known.yaml --out down \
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
expect 0 '^    disk +20\.[0-9]% ' -- squall run disk.yaml

sed 's/name: known/name: share/; s|rate: 70/s|utilization: 70%|' known.yaml >share.yaml
chosen='^    web +100/s +70\.0% +70/s$'
expect 0 "$chosen" "^    CPU$seventy" -- squall run share.yaml -j1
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
expect 0 '^    CPU +50\.0% ' '!^    web +100/s' -- squall run share.yaml --set load.web.rate=50/s --out rate
expect 0 '^    web +100/s +20\.0% +20/s$' -- squall run known.yaml --set load.web.utilization=20% --out swapped
sed 's|utilization: 70%|&, rate: 5/s|' share.yaml >both.yaml
expect 2 @conflicting-keys "'rate'.*'utilization'" -- squall run both.yaml
expect 2 @inapplicable-key "'utilization'.*'constant-vus'" -- squall run share.yaml --set load.web.vus=3
expect 2 @unknown-capacity '^share.yaml:10:' -- squall run share.yaml --set system.options.serviceTime=0s
snapshot infinite-capacity
expect 2 @unknown-capacity -- squall run share.yaml --set system.options.errors=100%
snapshot no-capacity
expect 0 '' -- squall report share
holds 'the page has the chosen rate' grep -q 'id="capacity"' out/share/report/index.html

sed 's/name: known/name: presets/' known.yaml >presets.yaml
echo 'sweep: {client.retry.preset: [none, aws-standard]}' >>presets.yaml
expect 0 'web \(preset=none\) +1 +1s +none +none +none$' \
    'web \(preset=aws-standard\) +3 +1s +none +50ms .* 20s, jitter +500 tokens$' -- squall run presets.yaml
sed 's/name: known/name: rates/' known.yaml >rates.yaml
echo 'sweep: {load.web.rate: [10/s, 20/s]}' >>rates.yaml
expect 0 '^    web +4 +1s ' '!web \(rate' '^    CPU \(rate=20/s\) +20\.0% ' -- squall run rates.yaml # not squall's wording

finish
