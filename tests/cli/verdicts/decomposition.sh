#!/bin/bash
# The estimator `decompose`: downtime from separately simulated failures.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >parts.yaml <<'EOF'
squall: 2
name: parts
time: {warmup: 1s, limit: 3s}
system: {model: sqlite-single, nodes: 1}
load: {steady: {rate: 20/s, workload: {recordCount: 10, readProportion: 100%, updateProportion: 0%}}}
client: {deadline: 300ms, timeout: 100ms, retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 20ms}}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services: [{name: store, needed: any}]
  estimator: decompose
  episodes: {settle: 2s, phase: 500ms, window: 4s, pilot: 4, count: 40}
  validate: {life: 60s, repair: 10s, duration: 20m}
EOF
expect_outcome 0 '.downtime[0] | .method == "decompose" and (.seconds_per_year.value / 3600 | between(87; 89))' \
    '.downtime[0].causes | max_by(.share) | .cause == "node-failures" and .share > 0.995 and (.seconds_per_year / 3600 | between(87.65; 87.67))' \
    'claims("decomposition").status == 0' -- squall run parts.yaml --seed 1..2 -j1 --recheck 100 --out parts1
shows ' 87\.66 h' 'MTTF 1m .* MTTR 10s' ' 0\.1[0-9]+'
snapshot summary about '^  [A-Z]'
stored parts1 'SELECT count(*) FROM episode' 80
parts_digest=$(digest_of "$log")
expect 0 "$parts_digest" -- squall run parts.yaml --seed 1..2 -j2 --out parts2
expect 0 -- squall run parts.yaml --seed 1 --out parts3
expect 0 "$parts_digest" -- squall run parts.yaml --seed 1..2 --out parts3
simulated 1 parts3
for episode in quorum-lost:1-0 quorum-lost:1-0#1 quorum-back:0-1#0; do
    expect_replay 0 .identical -- squall replay parts.yaml --out parts1 --seed 2 --episode $episode
    # Without a quorum, nothing can recover.
    ending='! s, recovered'
    [ "${episode%:*}" = quorum-lost ] || ending=' s, recovered'
    shows "${episode%#*}#[01]: .* -?[0-9.]+ s, " "$ending"
done
expect 1 '✗ never +metastable-candidate ' ' ! [0-9]+ .* 40 .* 1ms' \
    'squall replay parts.yaml .* --episode quorum-back:0-1#0' -- \
    squall run parts.yaml --seed 1 --set availability.episodes.window=1ms --out parts-stuck
line=$(sed -n 's/^ *\(squall replay .* --episode .*\)/\1/p' "$log" | head -n 1)
expect_replay 1 .identical '.reason == "metastable-candidate"' -- typed "$line"
shows 'NOT RECOVERED'
expect_outcome 3 'claims("decomposition").status == 3' -- \
    squall run parts.yaml --seed 1 --set availability.validate.duration=1m --out parts-short
# Who is not served while nothing is wrong does not fail to recover.
expect_outcome 3 '.downtime[0].causes | max_by(.share) | .cause == "steady-state" and .share > 0.98' \
    '.cells[0] | is({fail: 0, unknown: 1})' -- \
    squall run parts.yaml --seed 1 --set system.model=server --set load.steady.rate=40/s \
    --set 'system.options={serviceTime: 100ms}' --set availability.validate=null --set time.warmup=0s --out parts-ill
snapshot steady-state about '^  [A-Z][a-z]|metastable-candidate| ! '
# A disagreement is planted: the sum is that of episodes whose clients wait for 1 s, the clients of the long run wait 300 ms;
# and the other way round.
cp -R parts1 parts-planted
expect_outcome 0 'claims("decomposition").status == 0' -- squall run parts.yaml --seed 1..2 --out parts-patient \
    --set client.deadline=1s --set client.retry.maxAttempts=9
plant()
{
    python3 -c 'import sqlite3, sys
file = sqlite3.connect(sys.argv[1])
file.execute("ATTACH ? AS other", (sys.argv[2],))
changed = file.execute("""UPDATE estimate SET down = (SELECT o.down FROM other.estimate o JOIN other.run r USING(run_id)
  WHERE r.seed = (SELECT seed FROM run WHERE run.run_id = estimate.run_id)
    AND (o.service, o.method) = (estimate.service, estimate.method))
  WHERE service = "store@fast" AND method = "decompose" """).rowcount
file.commit()
sys.exit(changed != 2)' "$1/results.sqlite" "$2/results.sqlite"
}
expect 0 -- plant parts-planted parts-patient
expect 0 -- plant parts-patient parts1
expect_outcome 99 'claims("decomposition").status == 99' -- squall run parts.yaml --seed 1..2 --out parts-planted
simulated 0 parts-planted
expect_outcome 99 'claims("decomposition").status == 99' -- squall run parts.yaml --seed 1..2 --out parts-patient \
    --set client.deadline=1s --set client.retry.maxAttempts=9
# A fleet that has to be simulated is simulated by each seed for itself.
maintenance='availability.maintenance={every: 720h, duration: 30m}'
expect_outcome 0 'claims("decomposition").status == 0' -- squall run parts.yaml --seed 1..2 -j2 --out parts-maint --set "$maintenance"
shows RESTART
parts_digest=$(digest_of "$log")
expect 0 "$parts_digest" -- squall run parts.yaml --seed 1..2 -j1 --out parts-maint1 --set "$maintenance"
stored parts-maint "SELECT count(DISTINCT down) FROM estimate WHERE service='store'" 2
expect 0 -- squall run -q parts.yaml --seed 1..2 --out parts1
snapshot quiet no_numbers
expect 2 @no-match 'availability.estimator' -- squall replay tiny.yaml --episode quorum-lost:1-0
expect 2 @no-match -- squall replay parts.yaml --episode leader-lost:3-2
snapshot too-few-nodes
expect 2 @conflicting-options -- squall replay parts.yaml --episode quorum-lost:1-0 --stop-before-failure
expect 2 @invalid-value "'leader-lost:2-3'" -- squall replay parts.yaml --episode leader-lost:2-3
expect 2 @conflicting-options -- squall replay parts.yaml --episode quorum-lost:1-0 --arm control
# shellcheck disable=SC2086 # an option and its value
for other in '--episode quorum-lost:1-0' '--arm control' --stop-before-failure '--until 1s' '--until 5' '--record r'; do
    expect 2 @conflicting-options "42/3/0/1 .* ${other%% *} " -- \
        squall replay parts.yaml --seed 42/3/0/1 $other
done
expect 2 @unsupported-estimator ' 2 .* 1 .* 1 ' '1 error' -- \
    squall check parts.yaml --set availability.machines=2
sed 's/services: .*/services: [{name: a, needed: any}, {name: b, needed: all}]/' parts.yaml >two.yaml
expect 2 @unsupported-estimator 'two.yaml:10:13: error: .* 2' '1 error' -- squall check two.yaml

finish
