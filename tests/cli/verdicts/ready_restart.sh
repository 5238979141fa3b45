#!/bin/bash
# A restarted or upgraded program must become ready again, unless a fault or a missing peer holds it back.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

# `server listen` listens on port 7000. `server join` first connects to n1, with exponential backoff, and sends a byte.
cat >server.c <<'END'
#include <arpa/inet.h>
#include <string.h>
#include <unistd.h>

int main(int count, char **words)
{
    struct sockaddr_in address = {AF_INET, htons(7000), {inet_addr("10.0.0.1")}};
    for (int pause_us = 100000; count > 1 && strcmp(words[1], "join") == 0; pause_us *= 2) {
        const int peer = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(peer, (struct sockaddr *)&address, sizeof(address)) == 0 && write(peer, "x", 1) == 1) {
            break;
        }
        close(peer);
        usleep(pause_us);
    }
    const int own = socket(AF_INET, SOCK_STREAM, 0);
    address.sin_addr.s_addr = INADDR_ANY;
    return bind(own, (struct sockaddr *)&address, sizeof(address)) != 0 || listen(own, 16) != 0 || pause();
}
END
${CC:-cc} -o server server.c || exit 2

# given AGAIN OPTIONS FAULTS: a restarted node runs the shell command AGAIN before its server. $0 is the server.
given()
{
    scenario restart.yaml <<END
time: {warmup: 0s, limit: ${limit:-10s}}
system:
  model: process
  nodes: 2
  host: {${host:-}}
  options:
    protocol: none
    command: [sh, -c, 'if [ -e used ]; then $1; else : >used; echo first start; fi; exec \$0 listen', ./server]
    readyTimeout: 2s
    $2
faults: [$3]
checks: [always: process.runs]
seeds: 1
END
}
run()
{
    squall run restart.yaml --allow-processes --jobs 1 --restart "$@"
}
late()
{
    expect_outcome 1 'signatures | length == 1 and (.[0] | startswith("process.runs restarted"))' -- run
}
on_n2='kind: NodeChaos, selector: {node: n2}'
crash="{name: crash, $on_n2, action: restart, at: 1s}"
port='ready: {port: 7000}'
hang='echo recovering; exec sleep 999'

# ---------------------------------------------------------------------------------------------- a program that hangs
for condition in 'port: 7000' 'log: first start' 'command: test ! -e hung'; do
    given ": >hung; $hang" "ready: {$condition}" "$crash"
    late
done
shows '\| recovering'
expect_outcome 0 -- run --set "knownDefects=[{signature: 'process.runs restarted*', reason: known}]"
# The run continues until the timeout, also for a node that only the end of the run restarts.
for fault in 'action: restart, at: 9900ms' 'action: kill, at: 1s, duration: forever'; do
    given "$hang" "$port" "{name: crash, $on_n2, $fault}"
    late
    given 'sleep 1.5' "$port" "{name: crash, $on_n2, $fault}"
    expect 0 -- run
done
given 'sleep 2.5' "$port" "$crash"
late
# A fault that never ends only postpones the verdict.
given "$hang" "$port" "$crash, {name: slow, kind: StressChaos, action: cpu, slowdown: 2, mode: all, at: 0s, duration: forever}"
late

# ---------------------------------------------------------------------------------------------- a program that is held back
join='[ ${{index}} = 1 ] || exec $0 join'
limit=30s
for fault in 'kind: NodeChaos, action: kill, selector: {node: n1}' "$on_n2, action: pause" \
    'kind: NetworkChaos, action: partition, selector: {node: n1}'; do
    # After 7 s, the next attempt is more than readyTimeout away.
    given "sleep 0.2; $join" "$port" "$crash, {name: other, $fault, at: 1100ms, duration: 7500ms}"
    expect 0 -- run
done
given 'echo data >file; sync file' "$port" \
    "$crash, {name: slow, kind: IOChaos, action: latency, delay: 5s, selector: {node: n2}, at: 500ms, duration: 4s}"
expect 0 -- run
limit=''
given 'sleep 1.5' "$port" "{name: crash, $on_n2, action: restart, every: 1s}"
expect 0 -- run
# A peer that never returns leaves the question open.
host='restart: {policy: never}'
given "[ \${{index}} = 2 ] || exit 0; $join" "$port
    expectedExit: {status: 0}" '{name: crash, kind: NodeChaos, action: restart, mode: all, at: 1s}'
expect_outcome 3 'claim("failed-command: ready").result == "UNKNOWN"' -- run
expect 0 '!@no-effect' -- run --set 'accept=[failed-command: ready]'
host=''

# ---------------------------------------------------------------------------------------------- conditions of the first start
given "$join" 'ready: {log: first start}' "$crash"
expect 0 -- run
expect 1 'n2 .*7001' -- run --set 'system.options.readyAfterRestart={port: 7001}'
expect 1 "n2 .*'caught up'" -- run --set 'system.options.readyAfterRestart={log: caught up}'
given : 'ready: {log: first start}
    readyAfterRestart: {port: 7000, command: test -e used}' "$crash"
expect 0 -- run
expect 2 @unknown-key=port readyAfterRestart -- run --set 'system.options.readyAfterRestart={prot: 1}'

# Ports and log lines are observed without changing the run.
digest()
{
    squall replay restart.yaml --allow-processes --out none --format json "$@" | jq -r .digest
}
given 'sleep 1' 'readyAfterRestart: {port: 7000}' "$crash"
holds 'waiting keeps the digest' test "$(digest --set system.options.readyAfterRestart=null | grep -Ex '[0-9a-f]{16}')" = "$(digest)"

# ---------------------------------------------------------------------------------------------- upgrades
upgrade="{name: up, $on_n2, action: upgrade, at: 1s}"
given : "$port
    upgrade: [sleep, '999']" "$upgrade"
late
expect 0 -- run --set 'system.options.upgrade=[./server, listen]'
# Communication does not excuse a new version.
given : 'ready: {log: first start}
    upgrade: [./server, join]' "$upgrade"
late
given "$hang" "$port
    upgrade: [./server, listen]" "$upgrade, {name: back, $on_n2, action: downgrade, at: 4s}"
late
finish
