#!/bin/bash
# The socket tables of /proc/net, and the tools that read them (tests/process/socket_tables.py).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/socket_tables.py" .
cat >tables.yaml <<'END'
squall: 2
name: tables
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, command: [python3]}}
checks: [{always: process.runs}]
seeds: 1
END

# simulate CASES [OPTION...]
simulate()
{
    cases=$1
    shift
    squall run tables.yaml -j1 --restart --allow-processes \
        --set "system.options.command=[python3, ./socket_tables.py, simulated, $cases]" "$@"
}

expect 0 -- python3 socket_tables.py natively tcp udp unix
expect 0 '!refused-' -- simulate 'tcp, udp, ipv6, unix' --recheck 100%
for tool in ss netstat lsof; do
    if ! command -v $tool >/dev/null; then
        skip $tool "$tool is not installed"
    elif [ $tool = lsof ]; then
        expect 0 -- simulate lsof # it also looks for files that squall does not simulate
    else
        expect 0 '!refused-' -- simulate $tool
    fi
done

finish
