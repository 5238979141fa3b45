#!/bin/bash
# The recovery test and every other command, on a program that has `setup`, `ready` and a child process.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir app
${CC:-cc} -o app/slow "$root/tests/process/slow_server.c" || exit 2
# The capacity is 10/s. With one retry, a storm therefore persists above 5/s.
cat >app/storm.yaml <<'END'
squall: 2
name: storm
time: {warmup: 0s, limit: 8s}
system:
  model: process
  nodes: 1
  options: {command: [./slow, 100], setup: [touch, data], ready: {port: 6379}, connections: 1, reads: any, onTimeout: wait}
load:
  users: {rate: 8/s, arrivals: uniform, workload: {readProportion: 100%}}
client: {timeout: 500ms, deadline: none, lateAnswers: ignore, retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}}
faults:
  - {name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 1s}
metastability: {within: 5s, for: 2s, probe: {kind: shed, to: 10%, for: 10s}}
accept: [no-cpu-cost]  # the program sleeps instead
seeds: 1
END

# storm COMMAND [OPTION...]
storm()
{
    verb=$1
    shift
    squall "$verb" app/storm.yaml --allow-processes "$@"
}

message()
{
    jq -r '.outcomes[].failures[0].message' "$json" | no_numbers
}

# replays: the last replay command in the latest output reproduces its stored run.
replays()
{
    line=$(grep -o 'squall replay .*' "$log" | tail -n 1)
    expect "$1" '"identical":true' '"stored":\{' -- sh -c "$line --format json"
}

expect_outcome 1 '.cells[0].arms.metastable == 1' -- storm run --recheck 100%
replays 1
for arm in control doubled probe; do
    expect 0 '"identical":true' -- squall replay --format json out/storm --allow-processes --arm $arm
done
expect_outcome 0 '.cells[0].arms.stable == 1' -- storm run --set load.users.rate=4/s --out low
expect_outcome 1 '.cells[0].arms.unstable == 1' -- storm run --set load.users.rate=12/s --out high
expect_outcome 1 '.cells[0].arms.metastable == 1' -- storm run --set metastability.probe=restart --out restart
snapshot restart message
expect_outcome 1 '.cells[0].arms.metastable == 1' -- storm run --set metastability.probe=retries-off --out off
snapshot retries-off message
# Without simulated retries, that mitigation changes nothing, so it cannot show that a failure is permanent.
expect_outcome 1 '.failures[0] | .reason == "did-not-recover" and (.message | test("retries-off.*shed"))' \
    '.cells[0].arms.permanent == 0' -- \
    storm run --set metastability.probe=retries-off --set client.retry.maxAttempts=1 --set load.users.rate=9.9/s --out idle

# This client program hides a backlog: requests fail at once until the load has been low for as long as its argument.
cat >app/hidden.py <<'END'
import json, sys, time
backlog_s, last_s, was_paused = 0, time.monotonic(), False
for line in sys.stdin:
    gap_s, last_s = time.monotonic() - last_s, time.monotonic()
    if gap_s > 0.2:
        backlog_s, was_paused = backlog_s - gap_s if was_paused else float(sys.argv[1]), True
    print(json.dumps({'id': json.loads(line)['id'], 'type': 'fail' if backlog_s > 0 else 'ok', 'value': None}), flush=True)
END
hidden()
{
    storm run --set "system.options={protocol: client, copies: 1, command: [python3, -S, ./hidden.py, $1]}" \
        --set faults.stall.selector.node=n1 --set metastability.probe.for=2s --recheck 0% --out "hidden$1" "${@:2}"
}
expect_outcome 1 '.cells[0].arms | is({metastable: 1, probe_s: 32, probes_extended: 1})' -- hidden 15
expect_outcome 1 '.cells[0].arms.permanent == 1' -- hidden 100

expect 0 ' 8/s +\.# .* vulnerable' ' 4/s +\.\. .* stable' -- storm map --load 4/s..8/s/2 --trigger 0.2s..1s/2
replays 0
cp -r app "it's here"
expect 0 -- squall map "it's here/storm.yaml" --allow-processes --load 4/s --trigger 1s --out quoted
expect 0 '"identical":true' -- squall replay --format json quoted --allow-processes --seed 1
# A request waits for the pause and is then served in 100 ms, so a pause below 400 ms causes no timeout.
expect 0 ' 1 +0\.(3[5-9]|4)[0-9]*s' -- storm tip --trigger 0.2s..1s --tolerance 100ms
expect 0 ' 2/s +1 [^0-9]+ 1 ' ' 8/s +0 [^0-9]+ 1 ' -- storm recovery --load 2/s..8/s/2
expect 0 'collapses [^0-9]+ 12/s' 'recovers [^0-9]+ 1/s' -- storm hysteresis --load 1/s,8/s,12/s --dwell 30s \
    --set client.timeout=2s --set client.retry.maxAttempts=1
line=$(grep -o 'squall replay .*' "$log")
stored=$(squall replay out/storm-hysteresis --allow-processes --seed 1 | grep -o 'digest [0-9a-f]*,')
expect 0 "${stored:-no digest}" -- sh -c "$line"

# A slower build of the program, at the same path, is not mistaken for the stored one.
measure()
{
    storm run --seeds 1..8 --set metastability=null --set faults=null --set time.limit=2s --set load.users.rate=4/s \
        --recheck 0% --out "$1"
}
expect 0 PASS -- measure old
sed 's/service_ms \* 1000/service_ms * 1500/' "$root/tests/process/slow_server.c" | ${CC:-cc} -xc -o app/slow - || exit 2
expect 0 PASS -- measure new
expect 99 'worse +latency p\(50\) \.* 152ms [^0-9]+, 101ms ' ' 100% ' -- squall compare old new
expect 0 '!worse +latency' -- squall compare old old
expect 0 ' 8/s +uu ' -- storm map --load 4/s..8/s/2 --trigger 0.2s..1s/2

# Every command that reads a scenario, including future ones, accepts --allow-processes. Without the option it runs no
# program. With it, the command does not crash, and the replay commands that it prints have the option too.
options_of()
{
    case $1 in
    map | recovery) echo --load 4/s ;;
    hysteresis) echo --load 1/s,2/s --dwell 1s ;;
    shrink) echo --max-runs 2 --output small.yaml ;;
    diff) echo --seed 1 --seed 2 ;;
    esac
    case $1 in
    map | tip) echo --trigger 0.2s..1s ;;
    esac
}
sed 's/limit: 8s/limit: 3s/; s/within: 5s, for: 2s, .*/within: 1s, for: 1s, probe: none}/; s/slow, 100/slow, 60/' \
    app/storm.yaml >app/short.yaml
count=0
for verb in $(squall --help | sed -n 's/^  \([a-z][a-z-]*\) .*/\1/p'); do
    squall "$verb" --help | head -n 1 | grep -q SCENARIO || continue
    [ "$verb" != explain ] || continue # it only prints the description
    count=$((count + 1))
    expect 0 '--allow-processes' -- squall "$verb" --help
    [ "$verb" != corpus ] || continue # it needs stored results
    # shellcheck disable=SC2046 # several words
    set -- "$verb" app/short.yaml $(options_of "$verb")
    rm -rf out "$XDG_CACHE_HOME"
    squall "$@" >"$log" 2>&1
    holds "$verb runs no program without --allow-processes" [ ! -e "$XDG_CACHE_HOME/squall/setup" ]
    case $verb in
    calibrate | doctor) continue ;; # they are slow, and other topics run them on programs
    esac
    SQUALL_DIAGNOSTICS=said.json squall "$@" --allow-processes >said 2>&1
    status=$?
    holds "$verb: exit status $status" [ $status -le 3 ]
    holds "$verb passes --allow-processes on" sh -c \
        "grep -q status said.json && ! grep processes-not-allowed said.json &&
        ! grep 'squall replay [^R]' said | grep -v -e --allow-processes"
done
holds "only $count commands were found" [ $count -ge 15 ]
finish
