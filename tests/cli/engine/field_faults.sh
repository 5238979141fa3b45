#!/bin/bash
# The default faults find bugs that need many resets, a cut reply, a short restart, a long pause or the kill of a certain group.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/field.py" .
cat >s.yaml <<'END'
squall: 2
name: s
system:
  groups:
    - name: api
      model: process
      nodes: 1
      options: {protocol: http, port: 80, ready: {port: 80}, command: [python3, -S, ./field.py, api], environment: {BUG: none}}
    - {name: store, model: process, nodes: 1, options: {protocol: none, ready: {port: 80}, command: [python3, -S, ./field.py, store]}}
load: {users: {target: api, rate: 2/s, requests: [{path: /}]}}
client: {timeout: 3s, deadline: 3s, retry: {maxAttempts: 1}}
seeds: 1
END
bug() { run --set "system.groups.api.options.environment.BUG=$1" "${@:2}"; }
outage() { bug "$1" --set 'outages={kill: [], partition: [], freshPowerLoss: false}' "${@:2}"; }
line() { echo "[.tested[] | select(.topic == \"$1\").text]"; }
search=(--set 'time={warmup: 0s, limit: 2m}' --set faultMix=true)

# ------------------------------------------------------------------------------------------------------ resets
for faults in outages.reset=true faultMix=true; do
    expect_outcome 1 '.findings[0].check == "requests-recover"' -- outage leak --set "$faults"
    expect_outcome 1 '.findings[0].check == "process.runs"' -- outage half --set "$faults"
    expect_outcome 0 'any(.faults[]; .action == "reset" and .changed > 9)' -- outage none --set "$faults"
done
# The case shares the boot of the others, and is the same run as alone.
digest="SELECT trace_hash FROM run JOIN cell USING (cell_id) WHERE label = 'outage=reset'"
expect_outcome 0 'any(.outage_notes[]; .topic == "reset")' -- outage none --set outages.reset=true --out alone
expect_outcome 0 '.runs == 2' -- outage none --set outages.reset=true --set outages.kill=store --out shared
# Many resets lose the request itself, such as a COMMIT that nobody awaits.
stored alone "SELECT 5 * total(value) FILTER (WHERE name GLOB '*before store receives*') > total(value) FROM metric WHERE name GLOB 'step: *LLEN*'"
stored shared "$digest" "$(rows alone/results.sqlite "$digest")"
# In a search, the third of ten seeds has these resets, and no fault that restarts a program.
expect_outcome 1 '.findings[0].check == "process.runs"' -- bug half "${search[@]}" --seed 3
expect 0 in-use '!NodeChaos|mix-idle' -- squall replay s.yaml --allow-processes --until 1ms "${search[@]}" --seed 13
expect 0 mix-idle -- squall replay s.yaml --allow-processes --until 1ms "${search[@]}" --seed 3 \
    --set system.groups.store.nodes=2 --set 'system.groups.store.options.compare=cat log'

# ---------------------------------------------------------------------------------------------- short restarts
expect_outcome 0 '.outages[0].restart_recovery_s > 15' 'any(.outage_notes[]; .topic == "slow-restart")' -- \
    outage backoff --set outages.restart=store
expect_outcome 0 '.outages[0].restart_recovery_s < 2' 'all(.outage_notes[]; .topic != "slow-restart")' -- \
    outage none --set outages.restart=store
stored out/s 'SELECT (end_ns - start_ns) / 1e9, sim_ns < 50e9 FROM fault JOIN run USING (run_id)' '2.0|1'

# ------------------------------------------------------------------------------------------------ expiry times
lock=(lock --set system.groups.api.nodes=2 --set 'system.groups.store.faultModel={tolerates: []}'
    --set 'checks=[{always: {name: unique, selector: {group: store}, command: "! sort log | uniq -d | grep ."}}]')
expect_outcome 1 '.findings[0].check == "unique"' -- bug "${lock[@]}" "${search[@]}" --set time.limit=5m --seed 4,9 --fail-fast --keep-series none
expect_outcome 0 "$(line expiry)[0] | contains(\"30s\")" -- bug "${lock[@]}" "${search[@]}" --set time.limit=20s --seed 4
# An outage test makes room for the pause.
expect_outcome 0 "$(line expiry) == []" -- outage lock --set faultMix=true --seed 2
stored out/s "SELECT max(end_ns - start_ns) > 30e9 FROM fault WHERE action = 'pause'"

# ------------------------------------------------------------------------------------------------------- kills
search+=(--set time.limit=15s)
expect_outcome 0 "$(line kills) == []" -- bug none "${search[@]}" --seed 1
stored out/s "SELECT group_concat(target) FROM (SELECT target FROM fault WHERE name GLOB '*-kill-once' ORDER BY 1)" api-1,store-1
expect_outcome 0 "$(line kills)[0] | endswith(\"api, store\")" -- bug none "${search[@]}" --seed 3

finish
