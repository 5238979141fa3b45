#!/bin/bash
# Each limit of squall in sim/spec/doubt.def, in each kind of test. The verdict is never FAIL, and the summary names the limit.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || { skip "$topic" 'the build omits the model process' && finish; exit; }
compile -o helper "$root/tests/cli/interference/helper.c"
# These have their own clients.
for word in busy-clients busy-connections large-value long-reply; do
    sed -E '/^(time|checks|thresholds):/d' "$root/tests/cli/interference/$word.yaml" >"$word.yaml"
done
cp "$root/tests/cli/interference/slow_redis.py" .

# server WORD COMMAND [KEYS] [OPTIONS]: an HTTP server works for 2 s. Then the command runs, and its exit ends the server.
server()
{
    cat >"$1.yaml" <<END
squall: 2
system: {model: process, nodes: 1, options: {protocol: http, port: 8080, ready: {port: 8080}, cpuPerRequest: 1ms, ${4:-}
  command: [sh, -c, './helper http 0 0 & sleep 2; exec $2']}}
load: {ops: {rate: 10/s, requests: [{path: /}]}}
${3:-}
END
}
server file-limit './helper sockets 5000'
server thread-limit './helper fork 200'
server io-limit './helper unread 1500'
server cpu-limit 'yes >/dev/null' 'time: {cpuLimit: 300ms}'
server event-limit 'sleep 999' 'time: {eventLimit: 150}'
server unsent-requests 'sleep 999' $'client: {maxConcurrency: 1, callers: 1}\nnetwork: {clients: {latency: 100ms}}'
server unfinished-requests 'sleep 999' $'client: {timeout: 9s, deadline: 9s}\nnetwork: {clients: {latency: 300ms}}'
server pod-limit 'sleep 999' 'faults: [{name: stall, kind: NodeChaos, action: delete, at: 1500ms}]' \
    'pod: main, controller: {kind: Deployment}, preStop: {hook.sleep: 1s},'
sed -i 's/nodes: 1,/& spares: 0,/; s/ready: {port: 8080},//' pod-limit.yaml
# An outage test needs a group.
sed -i 's/^system: {/system: {groups: [{name: main, /; /^system.*}}$/s/$/]}/; /^  command/s/$/]}/' ./*-*.yaml

declare -A modes=(
    [always]='checks: [always: process.runs]'
    [eventually]='checks: [eventually: {predicate: goodput >= 0.8 * baseline, within: 3s, for: 1s}]'
    [threshold]='thresholds: {success: ["rate > 99%"]}'
    [recovery]='metastability: {trigger: stall, within: 3s, for: 1s}'
    [outage]='outages: {case: kill-main, minDuration: 1s, maxDuration: 1s, within: 3s}'
    [availability]='availability: {mttf: 999s, mttr: 1s, services: [{name: ops, needed: any}], estimator: decompose,
  episodes: {settle: 1s, window: 2s, pilot: 0, count: 2}}
thresholds: {"downtime{service:ops}": ["value < 1d"]}'
)
limits=$(${CC:-cc} -E -P -xc '-DDOUBT(kind, word, family, ...)=word family' "$root/sim/spec/doubt.def" | xargs -n 2 | sed -n 's/ LIMIT$//p')
holds 'the table has limits' [ "$(wc -l <<<"$limits")" -gt 10 ]
for word in $limits; do
    # programs_bundle_runs.sh and recordings.sh make the files that these need. Their runs have no verdict.
    [[ $word != incomplete-bundle && $word != recording-limit ]] || continue
    [ "$word" != queue-limit ] || continue # it only sheds load, so a failure stands
    for mode in "${!modes[@]}"; do
        case "$word $mode" in
        'unfinished-requests outage') continue ;; # its runs are too long to reach the limit
        'busy-clients outage') continue ;;        # a client is no service
        'long-reply availability') continue ;;    # it takes minutes
        esac
        printf 'extends: %s\nname: s\nseeds: 1\n%s\n' "$word.yaml" "${modes[$mode]}" >s.yaml
        [ "$mode" = outage ] || echo 'time: {warmup: 0s, limit: 7s}' >>s.yaml
        if [[ $mode =~ eventually|recovery && $word != pod-limit ]]; then
            echo 'faults: [{name: stall, kind: NodeChaos, action: pause, at: 1500ms, duration: 100ms}]' >>s.yaml
        fi
        [ "$word" != pod-limit ] || sed -i s/kill-main/delete-main/ s.yaml
        rm -f "$json"
        run --format "json=$json" >"$log" 2>&1
        check_json "$word, $mode, exit $?" outcome "$json" 'all(.claims[]; .status == 0 or .status == 3)' \
            "any(.claims[]; .topic == \"$word\")"
    done
done

# In an episode, the loss of n2 makes n1 reach a limit. That outage is squall's doing too.
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 2, options: {protocol: http, port: 8080, ready: {port: 8080},
  command: [sh, -c, './helper http 0 0 & sleep 1; while busybox ping -c1 -W1 n2; do sleep 0.2; done; exec ./helper fork 200']}}
load: {ops: {rate: 10/s, requests: [{path: /}]}}
client: {route: leader, callers: 1, timeout: 200ms, deadline: 200ms}
availability: {mttf: 90d, mttr: 1m, services: [{name: ops, needed: any}], episodes: {settle: 2s, window: 4s, wait: 8s, pilot: 0, count: 2}}
seeds: 1
END
expect_outcome 3 'any(.claims[]; .topic == "thread-limit")' -- run
expect_outcome 1 '.failures != []' -- run --set 'accept=[thread-limit]'

finish
