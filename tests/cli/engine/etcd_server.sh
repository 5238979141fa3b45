#!/bin/bash
# The protocol `etcd` with a real server.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/scenarios/servers/etcd.yaml" .
if ! command -v etcd >/dev/null; then
    skip 'workloads on etcd' 'etcd is not installed'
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
expect_outcome 0 'fault("pause").strikes == 1' -- squall run quiet.yaml --allow-processes --seed 1 --recheck 0%

finish
