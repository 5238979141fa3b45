#!/bin/bash
# The repetition of a run that a known bug has spoiled is a run of its own, in every command.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! has_programs; then
    skip 'repetitions' 'the build omits the model process'
    finish
    exit
fi
${CC:-cc} -o notes "$root/tests/verdicts/notes.c" || exit 2

# ---------------------------------------------------------------------------------------------- the bug of an image
# The store does not sync the last file of its installation. With UNSYNCED, it also loses notes.
cat >s.yaml <<'END'
squall: 2
name: spoiled
system:
  groups:
    - name: store
      model: process
      nodes: 1
      options:
        protocol: http
        ready: {port: 80}
        probes: {image.postgres-lost-hba: no pg_hba.conf entry}
        environment: {KEYED: "1", UNSYNCED: "1"}
        command:
          - busybox
          - sh
          - -c
          - >-
            [ -e installed ] || { : >installed; { sleep 1; echo all >installed; } & exec "$0" store; };
            [ -s installed ] || { echo no pg_hba.conf entry; exit 1; }; exec "$0" store
          - ./notes
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  app: {target: store, rate: 2/s, requests: [{operation: insert, path: "/add/{value}?{key}"}, {operation: find, path: "/one/{key}"}]}
checks: [always: no-lost-acked-write]
outages: {case: fresh-power-loss}
knownDefects:
  - {signature: process.runs *, after: image.postgres-lost-hba, reason: no sync}
  - {signature: requests-recover *, after: image.postgres-lost-hba, reason: no sync}
seeds: 1
END
campaign() { squall run --allow-processes -j1 --restart "$@"; }
command_of() { jq -r "first(.outcomes[0].findings[] | select($1)).replay" "$json"; }
lost=('.findings[0] | is({signature: "no-lost-acked-write", accepted: false, first_in: 1})'
    '.findings[1] | is({accepted: true, spoiled_runs: 1})' '.causes | length == 1'
    'any(.outage_notes[]; .topic == "image-defect")' '.outage_loads[0].recovery == "in-time"')
same_loss=('.reason == "no-lost-acked-write"' '.identical')

expect_outcome 1 "${lost[@]}" -- campaign s.yaml --recheck 100%
snapshot lost-write answer_and_table
failure=$(command_of '.accepted | not')
known=$(command_of .accepted)
stored out/spoiled 'SELECT count(*) > 0 FROM story'
stored out/spoiled 'SELECT min(start_ns) > 35e9 FROM fault'
expect_outcome 1 "${lost[@]}" -- squall gate out/spoiled

expect_replay 1 "${same_loss[@]}" -- typed "$failure"
expect_replay 1 "${same_loss[@]}" -- squall replay out/spoiled --allow-processes
expect_replay 0 '.verdict == "stopped"' -- typed "$failure" --stop-before-failure
expect_replay 3 '.identical' -- typed "$known"
shows process.runs
expect 4 -- typed "${failure% *} 0123456789abcdef"
expect 0 no-lost-acked-write -- typed "${failure/replay/trace}"
expect 0 -- squall history out/spoiled --allow-processes
expect 0 -- squall history out/spoiled --allow-processes --expect-hash "${known##* }"
expect 0 -- typed "$failure" --pack failure.squall
expect 0 -- squall corpus add out/spoiled --allow-processes
sed -i "s/^seeds: 1/seeds: 2..2/" s.yaml
expect_outcome 1 'any(.failures[]; .seed == "0x0000000000000001")' -- campaign s.yaml --recheck 0%
sed -i "s/^seeds: .*/seeds: 1/" s.yaml

# The commands find the repetition without stored results too.
rm -r out regressions.txt
expect_replay 1 "${same_loss[@]}" -- typed "$failure"
expect_replay 1 "${same_loss[@]}" -- squall replay failure.squall --allow-processes
expect 0 no-lost-acked-write -- squall trace s.yaml --allow-processes --seed 1
expect 0 no-lost-acked-write -- squall pinpoint s.yaml --allow-processes --seed 1 -j1 --continuations 2
expect 0 -- squall shrink s.yaml --allow-processes --seed 1 -j1 --max-runs 12 -o small.yaml
expect_outcome 1 '[.findings[].signature] == ["no-lost-acked-write"]' -- campaign small.yaml --recheck 0%

# Thresholds and their stories are about the repetition. In the first run, most requests fail.
sed 's/, UNSYNCED: "1"//' s.yaml >synced.yaml
expect_outcome 0 -- campaign synced.yaml --set 'thresholds={success: [rate > 80%]}'
expect_replay 0 '.identical' -- typed "$(command_of .accepted)"
expect_outcome 99 -- campaign synced.yaml --set 'thresholds={success: [rate > 99.9%]}'
stored out/spoiled 'SELECT min(start_ns) > 30e9 FROM story WHERE start_ns > 0'

# The cases of one service are forks of one boot. Here, a restart meets the image's bug at random.
# shellcheck disable=SC2016
unreliable='[ ! -e notes.data ] || [ $(od -An -N1 -tu1 /dev/urandom) -gt 80 ] || { echo no pg_hba.conf entry; exit 1; }; exec $0 store'
sed 's/^outages: .*/outages: {kill: [store], powerLoss: [store], partition: [], freshPowerLoss: false}/' s.yaml >cases.yaml
cases=(cases.yaml --set "system.groups.store.options.command=[busybox, sh, -c, '$unreliable', ./notes]")
expect 1 -- campaign "${cases[@]}" --seeds 1..4 --recheck 0%
seed=$(rows out/spoiled/results.sqlite "SELECT seed FROM run JOIN note USING(run_id) WHERE kind='spoiled-run' AND verdict='fail'")
expect_outcome 1 '.outages[0].data == "lost"' -- campaign "${cases[@]}" --seed "$seed" --recheck 100%
expect_replay 1 "${same_loss[@]}" -- typed "$(command_of '.accepted | not')"

# ---------------------------------------------------------------------------------------------- a known crash
# A crash in the store's first 5 s leaves a lock file, and the store then exits at each start.
cat >locked.yaml <<'END'
squall: 2
name: locked
time: {warmup: 0s, limit: 20s}
system:
  model: process
  nodes: 1
  options:
    protocol: http
    environment: {KEYED: "1", STALE: "true"}
    command:
      - busybox
      - sh
      - -c
      - >-
        [ ! -e broken ] || exec sleep 999; mkdir lock || { $STALE; exit 1; }; sync;
        { sleep 5; rmdir lock; sync; } & exec "$0" store
      - ./notes
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  app: {rate: 10/s, requests: [{operation: insert, path: "/add/{value}?{key}"}, {operation: find, path: "/one/{key}"}]}
faults: [{name: blow, kind: NodeChaos, action: power-loss, unsynced: lost, every: {min: 4s, max: 7s}, between: [0s, 7500ms], duration: 1s}]
checks: [always: stays-writable]
knownDefects: [{signature: process.runs exited with status 1*, reason: a stale lock}]
seeds: 1..6
END
spoiled='any(.findings[]; .spoiled_runs > 0)'
early='--set=faults=[{name: blow, kind: NodeChaos, action: kill, at: 4s, duration: 1s}]'
for check in 'always: stays-writable' 'eventually: {predicate: goodput >= 0.9 * baseline, within: 5s}'; do
    expect_outcome 0 "$spoiled" -- campaign locked.yaml --set "checks=[$check]" --recheck 100%
    # No repetition avoids this crash, so the check is never tested.
    expect_outcome 3 'all(.findings[]; .accepted)' -- campaign locked.yaml --set "checks=[$check]" "$early" --seed 1
    # The store runs again after the known crash, so that crash does not excuse it.
    expect_outcome 1 'any(.findings[]; .accepted)' -- campaign locked.yaml --set "checks=[$check]" "$early" --seed 1 \
        --set 'system.options.environment.STALE=touch broken' --set 'system.host.restart={policy: always, delay: 1s}'
done
# shellcheck disable=SC2016
expect_outcome 3 'all(.findings[]; .accepted)' -- campaign synced.yaml --set 'knownDefects=[{signature: process.runs *, reason: a crash}]' \
    --set 'system.groups.store.options.command=[busybox, sh, -c, "mkdir lock && sync && exec $0 store", ./notes]'
# The summary admits a death in a run that was then repeated, and calls no service running.
expect_outcome 0 '.cells[0].nodes.down_runs == 0' 'any(.answer.rows[]; .text | contains("died"))' 'all(.tested[]; .topic != "services")' -- \
    campaign locked.yaml
expect 0 'process.runs exited' -- command squall run locked.yaml --allow-processes -j1 --restart
seed=$(rows out/locked/results.sqlite "SELECT seed FROM run JOIN note USING(run_id) WHERE kind='spoiled-run'")
expect 3 'process.runs exited' -- command squall run locked.yaml --allow-processes -j1 "$early" --seed 1 --out always

# This bug is no crash, so only its entry can say that it leaves the notes unreadable.
hung=(locked.yaml --seed "$seed" --set 'system.options.environment.STALE=exec sleep 999'
    --set 'system.options.forbiddenLog={stale: File exists}' --set 'checks=[always: no-lost-acked-write]')
expect_outcome 3 'all(.findings[]; is({accepted: true, spoiled_runs: 0}))' -- \
    campaign "${hung[@]}" --set 'knownDefects=[{signature: stale*, reason: a stale lock}]'
expect_outcome 0 "$spoiled" -- \
    campaign "${hung[@]}" --set 'knownDefects=[{signature: stale*, consequences: missing-evidence, reason: a stale lock}]'
# Now every start logs the error. The row counts the runs with the bug, all runs, and those that were repeated.
expect_outcome 0 '.findings[0].spoiled_runs | between(1; 5)' \
    'numbers_in(.answer.rows[] | select(.topic == "known bugs").text) == [6, 6, .findings[0].spoiled_runs]' -- \
    campaign locked.yaml "${hung[@]:3}" --set 'knownDefects=[{signature: stale*, consequences: missing-evidence, reason: a stale lock}]' \
    --set "system.options.command[3]='mkdir d d; mkdir lock || exec sleep 999; sync; { sleep 5; rmdir lock; sync; } & exec \$0 store'"

# A fork of a shared boot is repeated too.
lossy=(locked.yaml --set system.options.environment.UNSYNCED=1 --set 'checks=[always: no-lost-acked-write]' --seed "$seed")
for boots in 1 6; do
    expect_outcome 1 "$spoiled" -- campaign "${lossy[@]}" --set "seedsPerBoot=$boots" --recheck 100%
    expect_replay 1 "${same_loss[@]}" -- typed "$(command_of '.accepted | not')"
done

# The controls apply to a repetition. This find never returns a note, so no note was lost.
expect_outcome 3 "$spoiled" '.cells[0].fail == 0' -- campaign locked.yaml --seed "$seed" --set 'checks=[always: no-lost-acked-write]' \
    --set 'load.app.requests=[{operation: insert, method: POST, path: /notes, body: "{value}"}, {operation: find, path: /notes}]'
finish
