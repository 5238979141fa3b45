#!/bin/bash
# `estimator: decompose` on programs, with a service whose downtime is known by arithmetic.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -std=c23 -O1 -D_GNU_SOURCE -o takeover "$root/tests/process/takeover.c" || exit 2
cat >takeover.yaml <<'END'
squall: 2
name: takeover
time: {warmup: 0s, limit: 500ms}
system:
  groups:
    - name: db
      model: process
      nodes: 2
      options:
        protocol: none
        setup: [sh, -c, 'echo > prepared']
        files:
          start.sh: |
            test -f prepared || exit 1
            if [ ${{index}} = 1 ]; then echo primary; else echo standby; fi
        command: [sh, -c, '. ./start.sh; exec "$0"', WORK/takeover]
        ready: {port: 7}
        roles: {leader: primary, follower: standby}
    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        copies: 1
        command: [sh, -c, 'exec "$0" 950 ${{nodes db "{name}" " "}}', WORK/takeover]
load:
  writes: {executor: constant-arrival-rate, rate: 10/s, target: app, workload: {updateProportion: 100%}}
availability:
  mttf: 999s
  mttr: 1s
  services: [{name: writes, needed: any}]
  estimator: decompose
  episodes: {settle: 2s, window: 2s, pilot: 0, count: 10}
seeds: 1
END
sed -i "s|WORK|$work|" takeover.yaml

run()
{
    rm -rf out
    squall run takeover.yaml --allow-processes --recheck 0% "$@"
}

# A node is down for 0.1% of the time, so both are down for 31.56 s per year. The primary fails 31,558 times per year,
# in 99.9% of these while the standby is up. The client then fails for 1 s, or until the primary returns. That is 1 - 1/e = 0.632 s on
# average, which adds up to 5.54 hours. The requests are 0.1 s apart.
expect_outcome 0 '.downtime[0].seconds_per_year.value / 3600 | between(5.3; 5.8)' -- run --recheck 100%
# The rows are: no quorum, a failed leader, a failed follower, and a node that rejoins.
shows ' 31\.56 s +63\.12 ' 'leader .* 5\.[3-7][0-9]* h +3\.153e\+04 +6[0-9.]* ms' 'follower .* 0 s +3\.153e\+04 ' ' 0 s +6\.305e\+04 '
expect 0 '"identical":true' ' 1\.000000 s, recovered' -- \
    squall replay takeover.yaml --allow-processes --episode leader-lost:2-1#1 --format json

# Workers and shards divide the episodes. Other counts and rates reuse the stored ones, which keep their rows.
stores() { squall run takeover.yaml --allow-processes --recheck 0% "$@"; }
latest='SELECT max(rowid) FROM episode_record'
expect 0 -- stores --out kept -j1
digest=$(digest_of "$log")
count=$(rows kept/results.sqlite "$latest")
expect 0 "$digest" -- stores --out parallel -j2
for shard in 1 2; do
    expect 0 -- stores --shard $shard/2 --record-only --out parts
    stored parts/shard-$shard-of-2 "SELECT count(*) < $count FROM episode_record"
done
expect 0 "$digest" -- squall merge parts
expect 0 -- squall gate parts
# Both are down for 0.86 hours, and 30,970 failovers take 10 (1 - exp(-0.1)) = 0.952 s each.
expect_outcome 0 '.downtime[0].seconds_per_year.value / 3600 | between(9; 9.1)' -- stores --out kept --set availability.mttr=10s
stored kept "$latest" "$count"
expect 0 -- stores --out kept --set availability.episodes.count=13
stored kept "$latest" $((count + 3))
# Another build reuses them if it reproduces a sample. Records under each other's keys stand for a build that does not.
rows kept/results.sqlite "UPDATE episode_record SET build='other'"
expect 0 -- stores --out kept --set availability.mttr=2s
stored kept "$latest WHERE build<>'other'" $((count + 3))
rows kept/results.sqlite "UPDATE episode_record SET build='other', record=(SELECT record FROM episode_record
    WHERE instr(record, CAST('quorum-lost' AS BLOB)))"
expect 0 @changed-build -- stores --out kept --set availability.mttr=3s
stored kept 'SELECT count(DISTINCT record) FROM episode_record' "$count"
# With measured CPU time, rechecks and replays follow the recordings of the stored episodes.
measured=(takeover.yaml --allow-processes --out measured --set system.cpuTime=measured)
expect 0 -- squall run "${measured[@]}" -j2 --recheck 100%
rows measured/results.sqlite "UPDATE episode_record SET build='other'"
expect 0 -- squall run "${measured[@]}" --recheck 0% --set availability.mttr=10s
stored measured 'SELECT count(*) = 2 * count(DISTINCT e.trace_hash) FROM episode e'
expect_replay 0 .identical -- squall replay "${measured[@]}" --set availability.mttr=10s --episode leader-lost:2-1#1
expect 1 -- squall run "${measured[@]}" --recheck 0% --set availability.episodes.window=500ms
stored measured 'SELECT count(*) > 0 FROM story'
# A file that only a restarted node reads is an input of the stored episodes.
echo true >restart.sh
restart=(--out read --set "system.groups.db.options.files={start.sh: 'test -f started && . $work/restart.sh; echo >started; sync'}")
expect 0 -- stores "${restart[@]}"
echo 'exit 7' >restart.sh
expect 1 -- stores "${restart[@]}"

# Without a window, a failover of 30 s is observed to its end, and its replay finds the same times.
sed 's/ 950 / 29950 /; s/settle: 2s, window: 2s, //; s/rate: 10/rate: 1/; s/mttf: 999s/mttf: 999h/; s/mttr: 1s/mttr: 1h/' takeover.yaml >slow.yaml
expect 0 -- squall run slow.yaml --allow-processes --recheck 0% --out slow
stored slow "SELECT min(outage_ns) BETWEEN 29e9 AND 31e9 FROM episode WHERE class='leader-lost:2-1'"
expect_replay 0 .identical -- squall replay slow.yaml --allow-processes --out slow --episode leader-lost:2-1#1

# A client that backs off recovers more slowly from a real outage than from that of an episode. Shards agree.
sed 's/ 950 / backoff /; s/settle: 2s, window: 2s, //; s/count: 10/count: 4/; s/rate: 10/rate: 1/; /roles:/d' \
    takeover.yaml >backoff.yaml
set -- backoff.yaml --allow-processes --recheck 0% --set availability.services.writes.needed=all \
    --set availability.mttf=1d --set availability.mttr=1m
expect 3 'episodes\.phase=' -- squall run "$@"
for shard in 1 2; do
    expect 0 -- squall run "$@" --shard $shard/2 --record-only --out backoff
done
expect 0 -- squall merge backoff
expect 3 'episodes\.phase=' -- squall gate backoff
expect 0 -- squall run "$@" --set availability.episodes.phase=2m

# Without roles, the episodes pick any node.
sed '/roles:/d' takeover.yaml >plain.yaml
expect 0 ' [0-9.]+ h +6\.305e\+04' '! 3\.153e\+04' -- \
    squall run plain.yaml --allow-processes --recheck 0% --out plain --set availability.episodes.count=24 # not squall's wording

# An outage that outlasts the window is a lower bound, which satisfies no threshold.
expect_outcome 1 '.downtime[0].seconds_per_year | .value > 3600 and (.high / 3600 | round) == 8766' '.cells[0].success.value == null' \
    'claims("threshold").result == "UNKNOWN"' -- \
    run --set availability.episodes.window=500ms --set 'thresholds={"downtime{service:writes}": ["value < 100h"]}'
snapshot lower-bound grep -m1 -o ' 500ms, .*'

# A node that cannot restart fails the run, although the other node serves all requests.
once=(--set 'system.groups.db.options.files={start.sh: "test -f started && exit 7; echo > started; sync"}')
expect 1 'process.runs.*db-[12].*--episode (quorum|machine)-back' 'host\.restart\.policy' -- run "${once[@]}"
expect_outcome 1 '.savings[0].change == "restart-policy"' \
    '.failures[0] | (.replay | split(" ")[-1]) == (.message | split(" ")[-1])' -- squall gate out/takeover
expect 1 'NOT RECOVERED' -- squall replay takeover.yaml --allow-processes "${once[@]}" --episode machine-back:1-2
# A restart policy does not help it, and the advice still points to the exit.
expect 1 ' ! [0-9]+ .*\(process\.runs\)' -- run "${once[@]}" --set system.groups.db.host.restart.policy=always

# A system that never starts has no estimate, whatever the scenario accepts.
expect_outcome 1 '.downtime == []' '.cells[0].availability.value == null' -- \
    run --set 'system.groups.db.options.files={start.sh: "exit 7"}' --set 'accept=[discarded-episodes, never-fails]'

# A lookup that only a restarted node makes is reported.
expect 3 'refused-lookup.*elsewhere' -- run --set \
    'system.groups.db.options.files={start.sh: "test -f started && getent ahostsv4 elsewhere; echo > started; sync"}'

expect 2 @too-small "'pilot'" -- run --set availability.episodes.pilot=1
finish
