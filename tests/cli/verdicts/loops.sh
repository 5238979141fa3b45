#!/bin/bash
# A loop inside a store that no client sees: in a recovery test, under the fault mix, and in the other commands.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
# The writes during a full resync overflow the replica's output buffer, which starts the next one.
cat >system.yaml <<'END'
squall: 2
name: resync
time: {warmup: 0s, limit: 20s}
system:
  model: process
  nodes: 2
  options:
    requires: {redis-server: redis-server}
    environment: {LIMIT: 64kb, STALE: "yes"}
    setup: [sh, -ec, 'redis-server --enable-debug-command yes & sleep 1; redis-cli debug populate 400 key 1000; redis-cli shutdown save; wait']
    command:
      - sh
      - -c
      - >
        case $(redis-server --version) in *v=[1-7].*) ;; *) set -- --repl-rdb-channel no ;; esac;
        [ ${{index}} = 1 ] || set -- "$@" --replicaof n1 6379;
        exec redis-server --protected-mode no --save '' --rdbcompression no --repl-diskless-sync-delay 0 --hz 2
        --repl-backlog-size 16kb --client-output-buffer-limit replica $LIMIT 0 0 --replica-serve-stale-data $STALE
        --repl-timeout 3 --repl-ping-replica-period 1 "$@"
    ready: {log: Finished with success|Synchronization with replica .* succeeded}
network:
  default: {latency: 200us, bandwidth: 500kbit}
  clients: {latency: 200us, bandwidth: unlimited}
load:
  writes: {rate: 6/s, arrivals: uniform, workload: {recordCount: 10, updateProportion: 100%, valueSize: 4KB}}
accept: [no-cpu-cost]
END
cat >test.yaml <<'END'
extends: system.yaml
faults: [{name: cut, kind: NetworkChaos, action: partition, selector: {node: n2}, at: 2s, duration: 5s}]
metastability: {trigger: cut}
seeds: 1
END
printf 'extends: system.yaml\nfaultMix: true\nseeds: 8..8\n' >mix.yaml
run()
{
    squall run "$@" --allow-processes --restart -j1
}
fixed=--set=system.options.environment.LIMIT=4mb
metastable='[.failures[].reason] == ["metastable"]'
named='.causes[0] | .kind == "loop" and (.text | test("n2.*n1")) and (.output | contains("output buffer limits"))' # not squall's wording
# last_rate ARM: of the loop's gauge.
last_rate()
{
    echo "(SELECT sum FROM gauge WHERE name GLOB 'squall.loop *' AND node GLOB '$1' ORDER BY t_ns DESC)"
}

# --------------------------------------------------------------------------------------------- outage test
cat >outage.yaml <<'END'
squall: 2
name: outage
time: {warmup: 0s}
system:
  groups:
    - name: n1
      model: process
      nodes: 1
      options:
        requires: {redis-server: redis-server}
        environment: {LIMIT: 64kb}
        files: &files
          redis.conf: "protected-mode no\nsave ''\nrdbcompression no\nrepl-diskless-sync-delay 0\nhz 2\nrepl-backlog-size 16kb\n"
        setup: [sh, -ec, 'redis-server --enable-debug-command yes & sleep 1; redis-cli debug populate 400 key 1000; redis-cli shutdown save; wait']
        command: [sh, -c, exec redis-server redis.conf --client-output-buffer-limit replica $LIMIT 0 0]
        ready: {port: 6379}
    - name: n2
      model: process
      nodes: 1
      options: {files: *files, command: [redis-server, redis.conf, --replicaof, n1-1, 6379], ready: {log: Finished with success}}
network: {default: {bandwidth: 500kbit}, clients: {bandwidth: unlimited}}
load:
  writes: {rate: 6/s, target: n1, workload: {recordCount: 10, updateProportion: 100%, valueSize: 4KB}}
outages: {case: partition-n2}
seeds: 1
END
expect_outcome 1 "$metastable" "$named" -- run outage.yaml --recheck 0%
expect 0 -- run outage.yaml --recheck 0% --set system.groups.n1.options.environment.LIMIT=4mb

# ------------------------------------------------------------------------------------------- recovery test
expect_outcome 1 "$metastable" "$named" '.cells[0].arms.metastable == 1' -- run test.yaml --recheck 100% --out loop
stored loop "SELECT min(goodput_ratio) > 0.99 FROM arm"
stored loop "SELECT d.since_ns + d.looked_ns >= p.since_ns + p.looked_ns FROM arm d, arm p WHERE d.arm='doubled' AND p.arm='probe'"
stored loop "SELECT $(last_rate 'with *trigger') > 0 AND $(last_rate 'without*') + $(last_rate '*mitigation') = 0"
for arm in doubled probe; do
    expect 0 '"identical":true' -- squall replay --format json loop --allow-processes --arm $arm
done
expect 0 -- squall report loop
holds 'the chart of the loop' test -s loop/report/data/loop-1-1.csv
renders loop/report/img/loop-1.svg
expect_outcome 0 '.cells[0].arms.stable == 1' -- run test.yaml --recheck 0% "$fixed"
# Without a mitigation, the lag alone is a failure.
expect_outcome 1 '[.failures[].reason] == ["degraded"]' "$named" -- run test.yaml --recheck 0% --set metastability.probe=none
# A replica that needs minutes to catch up is none.
expect_outcome 0 -- run test.yaml --recheck 0% "$fixed" --set load.writes.rate=13/s
expect 2 @missing-prerequisite -- run test.yaml --set load=null

# ----------------------------------------------------------------------------------------------- plain run
expect_outcome 1 "$metastable" "$named" -- run test.yaml --recheck 0% --set metastability=null
open='[claims("untested") | .topic | select(. == "untested-replicas")] | length'
expect_outcome 0 "$open == 0" -- run test.yaml --recheck 0% --set metastability=null "$fixed"
# Too little time follows the fault.
expect_outcome 0 "$open == 1" -- run test.yaml --recheck 0% --set metastability=null --set time.limit=12s

# ----------------------------------------------------------------------------------------------- fault mix
expect_outcome 1 "$metastable" "$named" -- run mix.yaml --recheck 100% --out found
stored found 'SELECT group_concat(name) FROM fault' mix-long-partition
expect 1 '"identical":true' -- squall replay --format json found --allow-processes
expect_outcome 0 -- run mix.yaml --recheck 0% "$fixed" --seeds 6..8 --out fixed
stored fixed 'SELECT group_concat(name) FROM (SELECT name FROM fault ORDER BY 1)' mix-long-partition,mix-long-pause,mix-long-surge
expect_outcome 0 "$metastable" -- run mix.yaml --recheck 0% --set 'expect={violated: [metastable]}'
expect_outcome 0 '.findings[0].accepted' -- run mix.yaml --recheck 0% --set 'knownDefects=[{signature: metastable, reason: small buffer}]'
expect 0 -- squall shrink mix.yaml --allow-processes --seed 8 -j1 --output shrunk.yaml
expect 0 '^metastability' '!faultMix' -- cat shrunk.yaml
expect 0 -- squall map shrunk.yaml --allow-processes -j1 --arms stuck --load 6/s --trigger 100ms,5s --out map
stored map 'SELECT group_concat(verdict) FROM (SELECT verdict FROM metastability ORDER BY 1)' degraded,stable
expect 0 -- squall tip shrunk.yaml --allow-processes -j1 --arms stuck --trigger 100ms..5s --tolerance 50% --out tip
stored tip 'SELECT group_concat(verdict) FROM (SELECT DISTINCT verdict FROM metastability ORDER BY 1)' degraded,stable
finish
