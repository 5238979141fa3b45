#!/bin/bash
# Availability estimators and decomposition.
# shellcheck disable=SC2015,SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# ---------------------------------------------------------------------------------- estimates of a fleet
cat >fleet.yaml <<'EOF'
squall: 1
name: fleet
description: three machines that fail
system: {model: server, nodes: 3}
availability:
  life: {mean: 99h}
  repair: {mean: 1h}
  services: [{name: any-copy, needed: any}, {name: writes, needed: majority, failover: 10s}]
  estimator: is
seeds: 1..40
EOF
expect 0 'any-copy +31.56 s +exact +99.999900% +0.0263$' 'writes +2.865 h +exact +99.9673%' '^    exact: computed' \
    '!RESULTS BY' '!CHECKS' '^PASS' -- \
    squall run fleet.yaml --set availability.estimator=exact --out f-exact
holds 'every seed is run' [ "$(rows f-exact/results.sqlite 'SELECT count(*) FROM run')" = 40 ]
expect 0 'writes +2.8[5-7][0-9] h +2.8[56][0-9] h .. 2.8[0-9]+ h ' 'writes: is, 40 runs, [0-9]+ samples' '!longest outage' '!wider' -- \
    squall run fleet.yaml --out f-is
holds 'every number has what it was worked out from' [ "$(rows f-is/results.sqlite "SELECT estimator||method||interval_method||
    (events>1000)||(simulated_h>1000)||(hits>30)||(effective>30)||(weight_share<.05)||(abs(unavailability/3.27e-4-1)<.05)
    FROM v_estimate WHERE service='writes'")" = "isistwo means, t111111" ]
expect 0 '[0-9]+ events, [0-9.e+]+ h simulated, largest weight [0-9.]+%; CI method: ratio' \
    '[0-9.]+ .. [0-9.]+ outages per year \(Poisson CI\)' -- squall run fleet.yaml --set availability.estimator=crude --seed 1 --out f-crude
expect 0 'CI method: batch means, t' '!auto chose' -- squall run fleet.yaml --seed 1..6 --out f-batch --set availability.estimator=crude \
    --set 'availability.life={mean: 99h, distribution: weibull, shape: 0.7}'
expect 0 "auto chose 'restart' because some times are not exponential" -- squall run fleet.yaml --seed 1 --out f-auto \
    --set availability.estimator=auto --set 'availability.life={mean: 99h, distribution: weibull, shape: 0.7}'
expect 0 "auto chose 'exact' because all times are exponential" 'exact .* 0.0263' -- squall run fleet.yaml --seed 1 --out f-auto2 \
    --set availability.estimator=auto
expect 0 'any-copy: is, 10 runs, [0-9]+ samples' '!NONDETERMINISM' '^PASS' -- squall run fleet.yaml --quick --recheck 100% --out f-quick
expect 0 'any-copy +none observed +<= [0-9.]+ (s|min|h) +- +-$' 'any-copy: crude, 1 run$' 'only an upper bound is known' '!fs' -- \
    squall run fleet.yaml --set system.nodes=8 --set availability.estimator=crude --seed 1 --out f-bound
# What an estimator cannot do is an error of the scenario, not of its runs.
expect 2 "error: 'life' needs identical machines, so it cannot be used with 'each'" '1 error' -- \
    squall run fleet.yaml --set 'availability.each=[{life: 99h, repair: 1h}]'
expect 2 'fleet.yaml:[0-9]+:14: error: importance sampling needs exponential times .* and no maintenance' '1 error' -- \
    squall check fleet.yaml --set 'availability.maintenance={every: 100h, duration: 1h}'
expect 2 "error: 'correlation' is a static model" -- squall run fleet.yaml --set availability.correlation=5% --out f-no
expect 2 '99th percentile of a lognormal distribution can be at most 14.96 times its mean, not 100 times' -- \
    squall check fleet.yaml --set 'availability.repair={mean: 1h, p99: 100h}'
expect 2 '99th percentile of a lognormal distribution is 2h, which is below its mean, 2000h' -- \
    squall check fleet.yaml --set 'availability.life={mean: 2000h, p99: 2h}'
expect 2 "correlation: the value must be below 100%" -- squall check fleet.yaml --set availability.correlation=100%
# The longest outage of a splitting comes with the path of its trajectory, which can be replayed from nothing.
expect 0 'longest outage [0-9.]+ h: squall replay fleet.yaml' -- \
    squall run fleet.yaml --set availability.estimator=restart --seed 1..3 --out f-restart
for name in any-copy writes; do
    line=$(sed -n "s/^ *longest outage .* h: \\(squall replay .* --service $name\\)\$/\\1/p" "$log" | head -n 1)
    cp "$log" split.log
    expect 0 'machine [0-2] fails' 'of 3 available  DOWN' 'longest outage' 'digest matches the stored digest' -- sh -c "$line"
    expect 4 'NONDETERMINISM: the expected digest is 0123456789abcdef' -- sh -c "$line --expect-hash 0123456789abcdef"
    cp split.log "$log"
done
expect 0 'digest [0-9a-f]{16}, [0-9]+ events, until' -- \
    squall replay fleet.yaml --set availability.estimator=restart --seed 0x2a/3 --trace text
expect 2 'is not a trajectory path' -- squall replay fleet.yaml --set availability.estimator=restart --seed 42/x
expect 2 'branch 99999, at position 2 of the path, does not exist' -- squall replay fleet.yaml --set availability.estimator=restart --seed 42/3/99999
expect 2 "no service 'reads'" -- squall replay fleet.yaml --set availability.estimator=restart --seed 42/3 --service reads
expect 2 'has no availability estimate' -- squall replay tiny.yaml --seed 42/3
expect 2 '18/1/9 is a trajectory path of the .restart. estimator' -- \
    squall replay fleet.yaml --set availability.estimator=crude --seed 18/1/9
expect 0 'writes: unavailability 0.000[0-9]+' 'digest matches the stored digest' -- squall replay fleet.yaml --seed 3 --out f-is
for estimator in crude is restart; do
    expect 0 'same trace .1 records' '8 seeds with -j1 and -j4 +same results' '^deterministic: all replays are identical' -- \
        squall doctor fleet.yaml --seed 3 --set availability.estimator=$estimator
done
# Campaigns that stop when the estimate is precise enough stop at the same seed with any number of workers, and when
# they were interrupted; two cells are compared seed by seed.
cat >crews.yaml <<'EOF'
squall: 1
name: crews
description: one repair crew and two
system: {model: server, nodes: 3}
availability:
  life: {mean: 99h}
  repair: {mean: 1h}
  services: [{name: writes}]
  estimator: restart
  precision: {halfWidth: 4%, minRuns: 5}
seeds: 1..400
sweep: {availability.crews: [1, 2]}
EOF
scenario pairs.yaml <<'END'
system: {model: raft, nodes: 3}
time: {warmup: 1s, limit: 6s}
load: {steady: {rate: 50/s}}
client: {deadline: 1s, retry: {maxAttempts: 5, backoff: fixed, initialBackoff: 50ms}}
faults: [{name: kill, kind: NodeChaos, action: kill, mode: one, selector: {role: leader}, at: 2s, duration: 2s}]
sweep: {system.options.electionTimeout: [300ms, 1s], client.route: [random, leader]}
seeds: 1..3
END
cat >placement.yaml <<'END'
squall: 1
name: placement
system: {model: server, nodes: 3}
availability: {placement: {policy: copysets, nodes: 300, lost: 2%, scatter: 4, name: mine, trials: 1000}}
sweep: {availability.placement.policy: [copysets, random]}
seeds: 1..3
END
expect 0 'mine +probability of loss -9[0-9.]+ .* percentage points' '!per year|/year' -- squall run placement.yaml
expect 0 'mine: fraction of failures that lose data 0.9' -- squall replay placement.yaml --cell policy=random
expect 0 -- squall report placement
holds 'the page speaks of loss' grep -q 'difference in loss probability' out/placement/report/index.html
expect 0 'crews=1 writes: restart, (6|8|12|18|26|39|58|87|130) runs, [0-9]+ samples' 'shown 14% wider' '[0-9]+ runs were not needed' \
    'DIFFERENCE +crews=1 minus crews=2' 'writes +[0-9.]+ (h|min|s) \+- .* downtime per year.*paired seeds' '!interrupted' -- \
    squall run crews.yaml -j1 --out p1
precise_digest=$(digest_of "$log")
expect 0 -- squall report p1
holds 'the report has the difference' grep -q 'writes,crews=1,crews=2' p1/report/data/differences.csv
# Clients of the real code are compared as well, and sweeps over more than one thing along each of them.
expect 0 'DIFFERENCE +electionTimeout=300ms route=random minus electionTimeout=1s route=random' \
    '  With [^,]+, the clients. unavailability is [0-9.e-]+ \+- [0-9.e+-]+ percentage points (higher|lower) \(95% CI, 3 paired seeds' \
    'DIFFERENCE +electionTimeout=300ms route=random minus electionTimeout=300ms route=leader' '!electionTimeout=300ms route=random minus electionTimeout=1s route=leader' -- \
    squall run pairs.yaml --out pairs
# Placements lose data at once: their differences have no year in them.
cat >placed.yaml <<'EOF'
squall: 1
name: placed
description: two ways to scatter copysets
system: {model: raft, nodes: 3}
availability: {placement: {policy: copysets, nodes: 30, lost: 20%, trials: 100}}
sweep: {availability.placement.scatter: [10, 4]}
seeds: 1..3
EOF
expect 0 'DIFFERENCE +scatter=10 minus scatter=4' '  copysets +probability of loss -?[0-9.]+ \+- ' '!(a|per) year' -- \
    squall run placed.yaml --out placed
expect 0 -- squall report placed
holds 'differences of placements are of a chance' grep -q 'difference in loss probability' placed/report/index.html
expect 0 "$precise_digest" -- squall run crews.yaml -j4 --out p4
expect 3 'runs were not done \(time budget\)' -- squall run crews.yaml -j2 --time-budget 0s --out p2
expect 0 '!were not needed' -- squall run crews.yaml -j2 --seed 1..3 --out p2
expect 0 "$precise_digest" '[0-9]+ runs were not needed' -- squall run crews.yaml -j2 --out p2
expect 0 "$precise_digest" 'of the runs were reused' '[0-9]+ runs were not needed' -- squall run crews.yaml -j3 --out p2
expect 0 'writes +2.612 h +exact +99.9702%' '399 runs were not needed' -- \
    squall run crews.yaml --set availability.crews=unlimited --set availability.estimator=exact --out p-exact
expect 2 'minRuns' -- squall check crews.yaml --set availability.precision.minRuns=1

# ---------------------------------------------------------------------------------------------- decomposition
cat >parts.yaml <<'EOF'
squall: 1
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
expect 0 'store +8[78]\.[0-9]+ h ' 'store: decompose, 2 runs, 80 episodes' 'DOWNTIME BY EVENT' 'no quorum +87.66 h' \
    'quorum is restored' 'largest cause is node failures \(100%\)' 'all nodes up +0 s +\(measured for 0\.[0-9]+ h' \
    'validated, with MTTF 1m and MTTR 10s' \
    'predicted by the decomposition +0\.1[0-9]+' -- squall run parts.yaml --seed 1..2 -j1 --recheck 100 --out parts1
parts_digest=$(digest_of "$log")
expect 0 "$parts_digest" -- squall run parts.yaml --seed 1..2 -j2 --out parts2
expect 0 -- squall run parts.yaml --seed 1 --out parts3
expect 0 "$parts_digest" '1 of the runs were reused' -- squall run parts.yaml --seed 1..2 --out parts3
for episode in quorum-lost:1-0 quorum-lost:1-0#1 quorum-back:0-1#0; do
    expect 0 'digest matches the stored digest' "episode ${episode%#*}#[01]: transition at [0-9.]+s, outage -?[0-9.]+ s, recovered" -- \
        squall replay parts.yaml --out parts1 --seed 2 --episode $episode
done
expect 1 'never +metastable-candidate .* failed in 1' ' ! [0-9]+ of 40 episodes did not recover within 1ms' \
    'squall replay parts.yaml .* --episode quorum-back:0-1#0' -- \
    squall run parts.yaml --seed 1 --set availability.episodes.window=1ms --out parts-stuck
line=$(sed -n 's/^ *\(squall replay .* --episode .*\)/\1/p' "$log" | head -n 1)
expect 0 'digest matches the stored digest' 'NOT RECOVERED' -- sh -c "$line"
expect 3 'NOT VALIDATED: too few failures' -- \
    squall run parts.yaml --seed 1 --set availability.validate.duration=1m --out parts-short
# Who is not served while nothing is wrong does not fail to recover.
expect 3 'metastable-candidate: requests fail even while all machines are up' 'steady-state errors \(99%\)' \
    'Requests also' '!This may be' -- squall run parts.yaml --seed 1 --set system.model=server --set load.steady.rate=40/s \
    --set 'system.options={serviceTime: 100ms}' --set availability.validate=null --out parts-ill
# A disagreement is planted: the sum is that of episodes whose clients wait for 1 s, the clients of the long run wait 300 ms;
# and the other way round.
cp -R parts1 parts-planted
expect 0 'validated' -- squall run parts.yaml --seed 1..2 --out parts-patient \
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
expect 99 'DISAGREES with the episodes' 'of the runs were reused' -- \
    squall run parts.yaml --seed 1..2 --out parts-planted
expect 99 'DISAGREES with' -- squall run parts.yaml --seed 1..2 --out parts-patient \
    --set client.deadline=1s --set client.retry.maxAttempts=9
# A fleet that has to be simulated is simulated by each seed for itself.
maintenance='availability.maintenance={every: 720h, duration: 30m}'
expect 0 'no quorum .* RESTART' 'validated' -- squall run parts.yaml --seed 1..4 -j2 --out parts-maint --set "$maintenance"
parts_digest=$(digest_of "$log")
expect 0 "$parts_digest" -- squall run parts.yaml --seed 1..4 -j1 --out parts-maint1 --set "$maintenance"
[ "$(rows parts-maint/results.sqlite "SELECT count(DISTINCT down) FROM estimate WHERE service='store'")" = 4 ] && good ||
    bad "four seeds have one fleet"
expect 0 '!DOWNTIME' '!validated' -- squall run -q parts.yaml --seed 1 --out parts-quiet
expect 2 'has no such episode: .availability.estimator. is not decompose' -- squall replay tiny.yaml --episode quorum-lost:1-0
expect 2 'has no such episode: it has too few nodes' -- squall replay parts.yaml --episode leader-lost:3-2
expect 2 'cannot be combined with' -- squall replay parts.yaml --episode quorum-lost:1-0 --stop-before-failure
expect 2 "not 'leader-lost:2-3'" -- squall replay parts.yaml --episode leader-lost:2-3
expect 2 'cannot be combined with' -- squall replay parts.yaml --episode quorum-lost:1-0 --arm control
for other in '--episode quorum-lost:1-0' '--arm control' --stop-before-failure '--until 1s' '--until 5' '--record r'; do
    expect 2 "42/3/0/1 selects a trajectory of an availability estimate, but ${other%% *} needs a simulated run" -- \
        squall replay parts.yaml --seed 42/3/0/1 $other
done
expect 2 'first group must have a node for each of the 2 machines.* there are 1 nodes on 1 hosts' '1 error' -- \
    squall check parts.yaml --set availability.machines=2
sed 's/services: .*/services: [{name: a, needed: any}, {name: b, needed: all}]/' parts.yaml >two.yaml
expect 2 'two.yaml:10:13: error: decompose measures one service, not 2' '1 error' -- squall check two.yaml

finish
