#!/bin/bash
# The protocol etcd: wrong responses from an imitation, and the workloads on one real member.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

cp "$root/tests/process/etcd_mock.py" "$root/scenarios/servers/etcd.yaml" .

# mock DEFECT [ATTEMPTS]
mock()
{
    cat >mock.yaml <<END
squall: 2
name: mock
time: {warmup: 0s, limit: 600ms}
system: {model: process, nodes: 1, options: {protocol: etcd, command: [/usr/bin/python3, -S, ./etcd_mock.py, $1], ready: {port: 2379}}}
load: {all: {rate: 20/s, workload: {recordCount: 1}}}
client: {retry: {maxAttempts: ${2:-1}}}
checks: [{always: {invariant: process.replies}}]
END
    squall run mock.yaml --allow-processes --seed 1 --recheck 0% --out "mock-$1"
}

expect 0 ' 100.0000%' -- mock none
expect 0 ' 100.0000%' -- mock closes
expect 0 'server-error' 'the server replied "etcdserver: corrupt cluster"' -- mock error
expect 0 ' crash' -- mock unknown 3 # an update with an unknown outcome is not retried
expect 1 'POST /v3/kv/put, the header has no revision' -- mock revision
expect 1 'a key is outside the requested range' -- mock key
expect 1 'no client has written the value' -- mock value
expect 1 'a key or value is not base64' -- mock base64
expect 1 'differs from the number of pairs' -- mock count
expect 1 'it is not HTTP .*Reply: \+OK' -- mock http
expect 1 'no request is waiting for it' -- mock twice
expect 1 'the error has no gRPC code and message. Reply: not found' -- mock missing

if ! command -v etcd >/dev/null; then
    echo 'not run: workloads on etcd (etcd-server is not installed)'
    finish
    exit
fi
expect 0 'valid' -- squall check "$root/tests/bench/etcd.yaml"

# member WORKLOAD CHECK [KEYS]: the slow disk makes concurrent transactions conflict.
member()
{
    cat >member.yaml <<END
squall: 2
extends: etcd.yaml
name: member
time: {limit: 1s}
system: {nodes: 1}
disk: {default: {fsync: 10ms}}
load: {clients: {rate: 60/s, arrivals: poisson, workload: {type: $1${3:-}}}}
faults: []
checks: [{always: $2}, {always: {invariant: process.replies}}]
thresholds: {success: ["rate > 90%"]}
END
    squall run member.yaml --allow-processes --seed 1 --recheck 0% --out "member-$1"
}

for each in register:linearizable bank:bank list-append:strict-serializable rw-register:strict-serializable \
    queue:queue log:log set:set unique-ids:unique-ids; do
    expect 0 '!server-error' -- member "${each%:*}" "${each#*:}"
done
expect 0 '!server-error' -- member text 'sound-by-type}, {always: linearizable'
expect 0 '✓ always +watch' '✓ always +revisions' '!server-error' -- \
    member watch 'watch}, {always: revisions' ', valueSize: 100B, watch: {compactProportion: 10%, progress: 0%, duration: 300ms}'

# Without a log, the member's status shows that it leads.
sed 's/ready: .*/ready: {port: 2379}/' etcd.yaml >listening.yaml
cat >quiet.yaml <<'END'
squall: 2
extends: listening.yaml
name: quiet
time: {limit: 3s}
system: {nodes: 1, options: {command: [sh, -c, exec etcd >/dev/null 2>&1]}}
faults: [{name: pause, kind: NodeChaos, action: pause, selector: {role: leader}, at: 2s, duration: 100ms}]
END
expect 0 'process pause, .* 1 time' -- squall run quiet.yaml --allow-processes --seed 1 --recheck 0%
finish
