#!/bin/bash
# squall's Redis client on a real Redis Cluster: the slot map, MOVED, ASK and hash tags.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! command -v redis-server >/dev/null || ! command -v redis-cli >/dev/null; then
    skip 'Redis Cluster' 'redis-server is not installed'
    finish
    exit
fi
squall new redis-cluster >/dev/null
cat >test.yaml <<'END'
extends: redis-cluster.yaml
time: {limit: 1s}
system:
  groups:
    redis:
      nodes: 3
      options:
        environment: {FLAGS: ""}
        command:
          - sh
          - -c
          - |
            [ ${{index}} != 1 ] || (sleep 0.1; redis-cli --cluster create ${{nodes "{address}:6379" " "}} --cluster-yes) &
            exec redis-server redis.conf $FLAGS
        ready: {command: null}
        commands: {migrate: sh ./redis_migrate_slot.sh 0.1}
load:
  writes: {rate: 200/s, workload: {recordCount: 100, requestDistribution: uniform}}
client: {count: 1}
faults: []
checks: [always: linearizable, always: process.replies]
thresholds: {success: ["rate > 10%"]}
seeds: 1
END

run()
{
    squall run test.yaml --allow-processes --recheck 0% --jobs 1 "$@"
}
flags=system.groups.redis.options.environment.FLAGS
all_succeed='.cells[0].success.value == 1'
# Without a slot map, two thirds of the requests would be redirected.
few_redirections='.cells[0] | .attempts - .offered | between(1; 5)'

expect_outcome 0 "$all_succeed" "$few_redirections" '.coverage.weakness == null' 'none(claims("unmet") | select(.name | test("server-error")))' -- run
# shellcheck disable=SC2016
expect_outcome 0 "$all_succeed" "$few_redirections" -- run --set load.writes.workload.type=compare-and-set \
    --set "$flags"='--cluster-announce-hostname ${{name}} --cluster-preferred-endpoint-type hostname'
expect_outcome 0 '.cells[0].unanswered | keys == ["temporarily-unavailable"]' 'claim("server-error: MOVED").status == 0' -- run \
    --set "$flags=--cluster-announce-hostname elsewhere --cluster-preferred-endpoint-type hostname" --set 'checks=[always: process.replies]' \
    --set load.writes.workload.updateProportion=0%

# ---------------------------------------------------------------------------------------------- transactions
bank=(--set 'load.writes.workload={type: bank, recordCount: 4}' --set 'checks=[always: bank, sometimes: {probe: client.redis-ask}]')
one_slot=(--set "system.groups.redis.options.keyPrefix='{a}'")
migrate=(--set 'faults=[{name: migrate, kind: AppChaos, signal: migrate, selector: {node: n3}, at: 300ms}]')
expect_outcome 99 'claims("interference").topic == "cross-slot"' -- run "${bank[@]}" --set 'checks=[always: bank]'
advice_works cross-slot run "${bank[@]}" --set 'checks=[always: bank]' "${one_slot[@]}"
expect 2 @invalid-option keyPrefix -- squall check test.yaml --set "system.groups.redis.options.keyPrefix=a b"

# ---------------------------------------------------------------------------------------------- a slot migrates
# The slot of {a} starts on n3. An append that is lost or applied twice is not linearizable.
expect_outcome 0 "$all_succeed" -- run "${one_slot[@]}" "${migrate[@]}" --set 'load.writes.workload={type: append, recordCount: 5}' \
    --set 'checks=[always: linearizable, sometimes: {probe: client.redis-ask}]'
# A transaction gets TRYAGAIN while its keys are on both nodes.
expect_outcome 0 '.cells[0].unanswered["temporarily-unavailable"] > 0' 'none(claims("unmet") | select(.name | test("server-error")))' -- \
    run "${one_slot[@]}" "${migrate[@]}" "${bank[@]}"

# ---------------------------------------------------------------------------------------------- replicas
# A lagging replica serves stale reads.
expect_outcome 1 "$all_succeed" 'claim("linearizable").status == 1' -- squall run redis-cluster.yaml --allow-processes --recheck 0% \
    --jobs 1 --seed 1 --set time.limit=1s --set system.groups.redis.options.reads=any --set 'checks=[always: linearizable]' \
    --set 'load.writes={rate: 200/s, workload: {recordCount: 5}}' \
    --set 'faults=[{name: lag, kind: NetworkChaos, action: delay, delay: {latency: 100ms}, mode: all, at: 0s, duration: 900ms}]'

finish
