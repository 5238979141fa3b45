#!/bin/bash
# A request and the server's close can cross on the network. A built-in client loses as many requests as a client program.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/cli/connection_races/compare.sh
. "$root/tests/cli/connection_races/compare.sh"

cp "$root/tests/process/etcd_mock.py" .
server() { echo "command: [python3, -S, ./server.py, $1], ready: {port: 2379}"; }
closed='["temporarily-unavailable"]'

# ---------------------------------------------------------------------------------------------- idle timeouts
arrivals=poisson
scenarios http 8 60 "$(server idle)"
both_lose "$closed"
# A request is lost if the pause before it is between the timeout and a round trip more.
# every MILLISECONDS [OPTION...]: sends 10 requests.
every()
{
    run_load --set "load.users={rate: $((3600000 / $1))/h, arrivals: uniform, duration: $((10 * $1 - 1))ms,
        requests: [{path: /}]}" "${@:2}"
}
expect_outcome 0 '.cells[0].ok == 10' -- every 99
expect_outcome 99 '.cells[0].ok == 5' -- every 101
expect_outcome 99 '.cells[0].ok == 5' -- every 139
expect_outcome 0 '.cells[0].ok == 10' -- every 141
expect_outcome 99 '.cells[0].ok == 5' -- every 139 --set network.default.transport=datagram
expect_outcome 0 '.cells[0] | .ok == 10 and .attempts > 10' -- every 139 --set client.retry.maxAttempts=2
# A delay in both directions adds 60 ms.
expect_outcome 99 '.cells[0].ok == 5' -- every 199 --set load.users.startTime=1s \
    --set 'faults=[{name: lag, kind: NetworkChaos, action: delay,
    delay: {latency: 30ms}, direction: both, clients: true, selector: {group: server}, at: 0s, duration: 5s}]'
# The second request reaches the paused server's socket before the close.
expect_outcome 0 '.cells[0].ok == 10' -- every 200 \
    --set 'faults=[{name: nap, kind: NodeChaos, action: pause, selector: {group: server}, at: 50ms, duration: 200ms}]'

# A lost write has an unknown outcome.
scenarios etcd 8 40 'command: [python3, -S, ./etcd_mock.py, idle], ready: {port: 2379}'
both_lose '["crash", "temporarily-unavailable"]'

# ---------------------------------------------------------------------------------------------- reloads
arrivals=uniform
scenarios http 97 8 "$(server reload)"
both_lose "$closed"
scenarios http 50 4 "$(server announce)"
neither_loses
scenarios http 50 4 "$(server third)"
neither_loses

# ---------------------------------------------------------------------------------------------- rollouts
# rollouts MODE SECONDS
rollouts()
{
    scenarios http 97 "$2" "command: [python3, -S, ./server.py, $1], pod: server, labels: {app: server},
        controller: {kind: Deployment}, readinessProbe: {port: 2379, period: 1s}" \
        "services: [{name: server, selector: {app: server}, ports: [{port: 2379}]}]
faults: [$(for ((at = 1; at + 5 <= $2; at += 3)); do
        echo -n "{name: deploy-$at, kind: NodeChaos, action: rollout, selector: {group: server}, at: ${at}s}, "
    done)]"
}
rollouts exit 15
both_lose "$closed"
rollouts drain 6
neither_loses

finish
