#!/bin/bash
# Forked simulations of real programs: shared boots, the arms of a recovery test, and the continuations of `pinpoint`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

compile -iquote "$root" -o bin/like-docker "$root/tests/process/like_docker.c" "$root/sim/cli/doctor/container_filter.c"
compile -pthread -o forked "$root/tests/process/forked.c"
compile -iquote "$root" -I "$root/sim/include" -o effects "$root/tests/process/fork_effects.c"
compile -o slow "$root/tests/process/slow_server.c"
mkdir host
seq 100 >host/early
chmod +x host/early # otherwise each failing run would open it, to look for certificates
echo one >host/late
cat >forked.yaml <<'END'
squall: 2
name: forked
time: {warmup: 0s, limit: 1200ms}
system:
  model: process
  nodes: 1
  options: {command: [sh, -c, 'exec $0 ${0%/*}/host $MODE', ./forked], protocol: none, ready: {log: ready}}
checks: [{always: process.runs}]
seedsPerBoot: 4
seeds: 1..8
END

# counted COMMAND [OPTION...]: runs squall under Docker's restrictions, and counts the starts of the program.
counted()
{
    python3 "$root/tests/process/count_opens.py" host/early like-docker squall "$@" --allow-processes
}

# run DIRECTORY [OPTION...]
run()
{
    counted run forked.yaml --jobs 1 --recheck 0% --out "$@"
}

# starts COUNT: squall opens the file too, to hash it.
starts()
{
    local count=$(($(cat opens) - own_opens))
    holds "the program started $count times, expected $1" [ $count -eq "$1" ]
}

# same QUERY DIRECTORY DIRECTORY
same()
{
    local left
    left=$(sqlite3 "$2/results.sqlite" "$1")
    holds "$2 and $3 differ in: $1" [ "${left:-nothing}" = "$(sqlite3 "$3/results.sqlite" "$1")" ]
}

digests='SELECT seed, trace_hash FROM run ORDER BY seed'
mode=system.options.environment.MODE
expect 0 -- run once --set seedsPerBoot=1 --seed 1
own_opens=$(($(cat opens) - 1))

# ------------------------------------------------------------------------------------------------------ shared boots
expect 0 '!@not-forked' -- run shared
starts 2
stored shared 'SELECT count(DISTINCT trace_hash) FROM run' 8
expect 0 -- run alone --set seedsPerBoot=1
starts 8
same "$digests LIMIT 1" shared alone
# A recheck boots by itself, and does not discard the shared boot.
expect 0 '!@not-forked' -- run rechecked --recheck 100%
starts 10
same "$digests" shared rechecked
expect 0 '"identical":true' -- squall replay shared --seed 7 --allow-processes --format json
expect 0 -- run parallel --jobs 3
same "$digests" shared parallel
expect 0 -- run resumed --seeds 3..6
expect 0 -- run resumed
same "$digests" shared resumed
# A sweep alternates its configurations.
echo "sweep: {$mode: [a, b, c]}" | cat forked.yaml - >swept.yaml
expect 0 '!@not-forked' -- counted run swept.yaml --jobs 1 --recheck 0%
starts 6

# drawn boot|run SEED...: how many different random numbers the program gets in that phase.
drawn()
{
    for seed in "${@:2}"; do
        squall replay forked.yaml --seed "$seed" --allow-processes --program-log --out none | grep -o "$1 drew .*"
    done | sort -u | wc -l
}
holds 'seeds 1 and 4 share a boot, and seed 5 does not' [ "$(drawn boot 1 4)$(drawn boot 4 5)" = 12 ]
holds 'the random bytes differ after time 0' [ "$(drawn run 1 2 3)" = 3 ]

# Only the forks read this file.
expect 0 -- run shared
simulated 0 shared
echo two >host/late
expect 0 @changed-input -- run shared
simulated 8 shared

# A seed has the faults that it has with a boot of its own. The fork also starts new processes.
faults=(--set system.nodes=2 --set 'faults=[
    {name: off, kind: NodeChaos, action: kill, selector: {node: n1}, every: {mean: 300ms}, duration: 10ms},
    {name: io, kind: NodeChaos, action: kill, when: {fsync: "*", count: 2, selector: {node: n2}}, selector: {as: event}, duration: 10ms}]')
expect 0 '!@not-forked' -- run faulty "${faults[@]}" --recheck 100% --seeds 1..4
expect 0 -- run faulty-alone "${faults[@]}" --set seedsPerBoot=1 --seeds 1..4
same 'SELECT seed, name, start_ns / 10000000 FROM run JOIN fault USING (run_id) ORDER BY 1, 2, 3' faulty faulty-alone

# A failure in a fork is that of the run by itself, with the same stack.
expect 1 '!@not-forked' -- run crashes --set $mode=crash --recheck 100%
stored crashes "SELECT count(DISTINCT verdict) FROM run" 2
# This host refuses mincore, so no run is forked.
REFUSE=27 expect 1 @not-forked -- run refused --set $mode=crash
same "$digests" crashes refused
same 'SELECT seed, message, detail FROM run JOIN violation USING (run_id) ORDER BY 1' crashes refused
expect 3 '!@not-forked' -- run spinning --set $mode=spin --set time.cpuLimit=400ms --seeds 1..2
stored spinning "SELECT count(*) FROM run WHERE reason = 'cpu-limit'" 2
# `squall plan` uses this cost. A run that has exceeded the limit has used at least that much.
stored spinning 'SELECT min(cpu_ns) > 200e6 FROM run_cost'

for obstacle in vfork truncate seal; do
    expect 0 @not-forked -- run $obstacle --set $mode=$obstacle --recheck 100% --seeds 1..2
done
expect 0 '!@not-forked' -- run remapped --set $mode=remap --recheck 100% --seeds 1..2

# effect MODE [OPTION...]
effect()
{
    run "effect-${1##*.}" --set "system.options.command=[./effects, $1]" --seeds 1..3 "${@:2}"
}
# After two boots, one unforked run confirms the signature and two explain it. A recheck also confirms.
failing=(--set 'checks=[{always: {command: "false", name: broken, every: 500ms}}]')
expect 1 '!@not-forked' -- run confirmed "${failing[@]}"
starts $((5 + own_opens)) # the worker that explains hashes the file again
expect 1 '!@not-forked' -- run all-confirmed "${failing[@]}" --recheck 100%
starts $((12 + own_opens))
expect 0 -- run unconfirmed "${failing[@]}" --record-only
starts $((4 + own_opens))
# A failure that only forks have is discarded.
expect 0 @not-forked 'differed' -- effect peek
for name in seal grow; do
    expect 0 @not-forked '!differed' -- effect $name
done
mkdir site-packages
touch site-packages/module.py
python3 -m compileall -q --invalidation-mode timestamp site-packages
for name in huge tail "$work"/site-packages/__pycache__/*.pyc; do
    expect 0 '!@not-forked' -- effect "$name" --recheck 100%
done

expect 1 '!@not-forked' -- run unready --set 'system.options.command=["false"]' --seeds 2..3
stored unready "SELECT group_concat(substr(seed, -1)) FROM run WHERE verdict = 'fail'" 2,3

# -------------------------------------------------------------------------------------------------------------- kills
living()
{
    pgrep --runstates D,R,S,T -f "$1"
}

# await COUNT PATTERN: waits until that many processes match.
await()
{
    for _ in $(seq 600); do
        [ "$(living "$2" | wc -l)" -ne "$1" ] || return 0
        sleep 0.05
    done
    return 1
}

# Only an absolute path appears in the programs' command lines, and tells them from those of other tests.
sed -i "s|, ./forked]|, $work/forked]|" forked.yaml
for signal in KILL TERM; do
    squall run "$work/forked.yaml" --allow-processes --jobs 1 --out killed --set $mode=spin >"$log" 2>&1 &
    holds 'two frozen processes and their copies exist' await 4 "^$work/.*host spin"
    kill -$signal $!
    wait $! 2>/dev/null
    holds "SIG$signal leaves no process" await 0 "$work/.*forked"
done
# The host's kill of the programs is no finding.
squall run forked.yaml --allow-processes --jobs 1 --out victim --set $mode=spin --set time.cpuLimit=2s --seed 2 --recheck 0% >"$log" 2>&1 &
await 4 "^$work/.*host spin" && living "^$work/.*host spin" | xargs kill -KILL
wait $!
stored victim 'SELECT reason FROM run' cpu-limit

# ----------------------------------------------------------------------------------------------- arms and continuations
cat >storm.yaml <<'END'
squall: 2
name: storm
time: {warmup: 0s, limit: 8s}
system:
  model: process
  nodes: 1
  options: {command: [sh, -c, '$0 ${0%/*}/host & exec $1 100', ./forked, ./slow], ready: {port: 6379}, connections: 1, reads: any, onTimeout: wait}
load:
  users: {rate: 8/s, arrivals: uniform, workload: {readProportion: 100%}}
client: {timeout: 500ms, deadline: none, lateAnswers: ignore, retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}}
faults:
  - {name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 1s}
metastability: {within: 5s, for: 2s, probe: {kind: shed, to: 10%, for: 10s}}
accept: [no-cpu-cost]
seeds: 1
END
# The recheck runs each arm from its beginning.
expect_outcome 1 '.cells[0].arms.metastable == 1' -- counted run storm.yaml --recheck 100%
forked_opens=$(cat opens)
# A command changes what the programs do, and only the trigger arm has checks, so the others must repeat its past.
expect_outcome 1 '.cells[0].arms.metastable == 1' -- counted run storm.yaml --recheck 100% \
    --set 'checks=[{always: {command: "true", name: alive, every: 1s}}]'
holds 'the longer arms fork from the trigger arm' [ "$forked_opens" -lt "$(cat opens)" ]
# Every arm evaluates assertions, whether or not a check lists them.
expect_outcome 1 '.cells[0].arms.metastable == 1' -- counted run storm.yaml --recheck 100% --set 'checks=[always: antithesis]'
holds 'assertions prevent no fork' [ "$forked_opens" -eq "$(cat opens)" ]

seed=$(rows crashes/results.sqlite "SELECT max(seed) FROM run WHERE verdict = 'fail'")
pinpoint()
{
    counted pinpoint forked.yaml --set $mode=crash --seed "$seed" --continuations 5 --jobs 1 --out none
}
expect 0 '!@not-forked' -- pinpoint
cp "$log" forked.txt
forked_opens=$(cat opens)
REFUSE=27 expect 0 @not-forked -- pinpoint
grep -v '^squall: ' "$log" >unforked.txt
holds 'the forks find the same instant' diff forked.txt unforked.txt
holds "pinpoint opened the file $forked_opens times, and $(cat opens) times without forks" [ $((3 * forked_opens / 2)) -lt "$(cat opens)" ]
finish
