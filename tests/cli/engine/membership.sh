#!/bin/bash
# Nodes that join and leave a cluster. new_address.sh tests changes of addresses.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

# given FAULTS [OPTIONS [CHECKS]]. A node is ready 300 ms after it starts.
given()
{
    scenario cluster.yaml <<END
time: {warmup: 0s, limit: 4s}
system:
  model: process
  nodes: 3
  spares: ${spares:-1}
  options:
    protocol: none
    command: [sh, -c, 'echo "peers \${{nodes}} of \${{size}}"; ${program:-sleep 0.3; echo started}; exec sleep 999']
    ready: {log: started}
    readyTimeout: 1s
    commands:
      tell-cluster: echo "\$SQUALL_MEMBER \$SQUALL_MEMBER_INDEX \$SQUALL_MEMBER_ADDRESS with \${{nodes}}"; sleep 0.5
      refuse: 'false'
    ${2:-}
faults: [$1]
checks: [${3:-always: process.runs}]
seeds: 1
END
}
run()
{
    squall run "${file:-cluster.yaml}" --allow-processes --jobs 1 --restart "$@"
}
replay()
{
    squall replay "${file:-cluster.yaml}" --allow-processes --out none --program-log "$@"
}
join='name: add, kind: NodeChaos, action: join'
leave='name: remove, kind: NodeChaos, action: leave'
changed='.changed == 1'

# ------------------------------------------------------------------------------------------ a replacement
# The join waits for the leave's command. Only members are compared and checked.
given "{$leave, selector: {node: n1}, command: tell-cluster, at: 1s}, {$join, command: tell-cluster, at: 1100ms}" \
    'compare: echo same' "always: process.agrees, always: {name: member, command: 'test \${{name}} != n1'}, sometimes: {probe: process.joined}"
expect_outcome 0 'claim("process.agrees").result == "PASS"' 'claim("member").result == "PASS"' \
    "fault(\"add\") | $changed" "fault(\"remove\") | $changed" 'probe("process.left") == 1' \
    '.cells[0].gone == 0' -- run --recheck 100%
expect 0 '^ *1\.0.* n2 .*n1 1 10.0.0.1 with n1,n2,n3$' '^ *1\.5.* n2 .*n4 4 10.0.0.4 with n2,n3$' \
    '^ *2\.0.* n4 .*peers n2,n3,n4 of 3$' ' n1 .*peers n1,n2,n3 of 3$' ' n1 .*SIGTERM' -- replay
holds 'n1 does not start again' test "$(grep -c ' n1 .*peers' "$log")" = 1
expect_outcome 1 'signatures == ["process.agrees"]' -- run --set 'system.options.compare=echo ${{index}} | tr 3 2'
expect 0 '^ *1\.0.* n3 .*n1 1 ' -- replay --set 'faults[0].runOn={node: n3}'

# A dead node can leave, and the end of the run does not restart it. A leaving program may exit with 0.
given "{name: dead, kind: NodeChaos, action: kill, selector: {node: n3}, at: 1s, duration: forever},
    {$leave, selector: {node: n3}, at: 2s}, {$join, when: {probe: process.left}}" 'compare: echo same' 'always: process.agrees'
expect 0 '^ *2\.0.* n4 .*peers n1,n2,n4' -- replay
holds 'n3 does not start again' test "$(grep -c ' n3 .*peers' "$log")" = 1
exits='echo started; [ ${{name}} = n1 ] && sleep 1.2 && exit'
for status in 0 1; do
    program="$exits $status" given "{$leave, selector: {node: n1}, command: tell-cluster, at: 1s}, {$join, at: 2s}"
    expect_outcome "$status" "fault(\"remove\") | $changed" -- run
done

# A node whose crash ends during a leave that fails is restarted.
given "{name: crash, kind: NodeChaos, action: kill, selector: {node: n1}, at: 500ms, duration: 700ms},
    {$leave, selector: {node: n1}, command: refuse, at: 1s}"
sed -i "s/refuse: 'false'/refuse: sleep 0.5; false/" cluster.yaml
expect 0 '1\.[5-9].* n1 .*started' -- replay --until 3s

# A leaving node is not checked, and a spare that joins during a memory fault has no limit.
given "{$leave, selector: {node: n1}, command: tell-cluster, runOn: {node: n1}, at: 1s}, {$join, at: 2s}" '' \
    "always: {name: healthy, command: 'test ! -e removed', every: 100ms}"
sed -i 's/tell-cluster: /&: >removed; /; s/tell-cluster: \(.*\)/tell-cluster: |\n        \1/' cluster.yaml
expect_outcome 0 'claim("healthy").status == 0' -- run
given "{name: full, kind: StressChaos, action: memory, headroom: 64KiB, mode: all, at: 500ms, duration: 3s}, {$join, at: 1s}"
expect 0 'n4 .* joined' -- replay --until 3s

# A name for the group lists its members. A node that is still joining can leave.
given "{$leave, selector: {node: n1}, at: 1s}, {$join, at: 2s}" '' \
    "always: {command: 'echo \$(getent hosts all | cut -d\" \" -f1 | sort)'}"
expect 0 ' n4 .*\] 10.0.0.2 10.0.0.3 10.0.0.4$' -- replay --set 'dns={names: [{name: all, selector: {}}]}'
given "{$join, at: 1s}, {$leave, selector: {node: n4}, at: 1100ms}" 'compare: echo same' 'always: process.agrees'
expect_outcome 3 'fault("add").changed == 0' "fault(\"remove\") | $changed" 'claim("process.agrees").result == "PASS"' -- run

# A rolling join waits until each node is ready.
spares=2 given "{$join, mode: rolling, interval: 100ms, at: 1s}"
expect 0 '^ *1\.0.* n4 .*peers' '^ *1\.4.* n5 .*peers n1,n2,n3,n4,n5 of 5' -- replay

# ---------------------------------------------------------------------------- changes that do not happen
unmet='claim("failed-command: add").result == "UNKNOWN"'
given "{$join, command: refuse, at: 1s}"
expect_outcome 3 "$unmet" 'probe("process.joined") == 0' 'none(probe("process.left"))' -- run
given "{$join, at: 3900ms}"
expect_outcome 3 "$unmet" -- run
given "{name: outage, kind: NodeChaos, action: kill, mode: all, at: 1s, duration: forever}, {$join, command: tell-cluster, at: 2s}"
expect_outcome 3 "$unmet" -- run
program='[ ${{name}} = n4 ] || echo started' given "{$join, at: 1s}"
expect_outcome 1 '.failures[0].message | startswith("n4 ")' 'fault("add").changed == 0' -- run
given "{$join, at: 1s}, {name: again, kind: NodeChaos, action: join, at: 2s}"
expect_outcome 3 'fault("again").changed == 0' -- run
given "{$join, at: 1s}, {$leave, selector: {node: n1}, command: refuse, at: 2s}" '' "always: {command: 'echo with \${{nodes}}'}"
expect_outcome 3 'claim("failed-command: remove").result == "UNKNOWN"' -- run
expect 3 ' n1 .*with n1,n2,n3,n4$' -- replay

# --------------------------------------------------------------------------------------------- selectors
# kills COUNT FAULT: the fault kills this many processes.
kills()
{
    given "{$leave, selector: {node: n1}, at: 1s}, {$join, at: 2s}, {name: crash, kind: NodeChaos, action: kill, duration: 100ms, $2}"
    expect_outcome 0 "fault(\"crash\").changed == $1" -- run
}
kills 3 'mode: all, at: 500ms'
kills 2 'mode: all, at: 1500ms'
kills 1 'mode: fixed-percent, value: 50%, at: 1500ms'
kills 3 'mode: all, at: 3s'
# With two members, both are needed for a quorum.
spares=0 given "{$leave, selector: {node: n1}, at: 1s, swarm: false},
    {name: crash, kind: NodeChaos, action: kill, duration: 100ms, at: 2s, swarm: true}"
expect_outcome 3 'fault("crash").changed == 0' -- run --set 'swarm={quorum: true}' --seeds 1..12
# A fault that names only a spare applies when it joins.
given "{name: skew, kind: TimeChaos, timeOffset: 1h, selector: {node: n4}, between: [0s, 3s]}, {$join, at: 1s}"
expect_outcome 0 'fault("skew").changed > 0' -- run --set 'system.options.command=[sh, -c, "date; echo started; exec sleep 999"]'

# ----------------------------------------------------------------------------------------------- clients
# Every request succeeds only if no client calls a spare, or a node that has left.
answer='s/.*"id":\([0-9]*\).*/{"id":\1,"type":"ok"}/'
scenario clients.yaml <<END
time: {warmup: 0s, limit: 3s}
system:
  model: process
  nodes: 2
  spares: 2
  options: {protocol: client, copies: 1, command: [sed, -u, '$answer'], commands: {drain: sleep 0.1}}
load: {writes: {rate: 20/s, workload: {readProportion: 0%}}}
client: {retry: {maxAttempts: 1}}
faults:
  - {$join, selector: {node: n3}, at: 500ms}
  - {$leave, selector: {node: [n1, n2]}, mode: all, command: drain, at: 1s}
thresholds: {success: [rate >= 100%]}
sweep:
  client.route: [leader, first, random, round-robin, least-requests, pick-first, nearest]
  client.connection.enabled: [false, true]
seeds: 1
END
file=clients.yaml expect_outcome 0 '.cells | length == 14' -- run

# The processes of a user's client restart with the servers that are ready, at their current addresses.
scenario own.yaml <<END
time: {warmup: 0s, limit: 4s}
system:
  groups:
    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        copies: 1
        environment: {ANSWER: '$answer'}
        command: [sh, -c, 'echo "servers \${{nodes db "{address}"}}" >&2; exec sed -u "\$ANSWER"']
    - name: db
      model: process
      nodes: 2
      spares: 1
      options: {protocol: none, command: [sh, -c, 'sleep 0.5; echo started; exec sleep 999'], ready: {log: started}}
load: {writes: {rate: 50/s, arrivals: uniform, workload: {readProportion: 0%}}}
faults:
  - {$join, at: 1s}
  - {$leave, selector: {node: db-1}, at: 2s}
  - {name: move, kind: NodeChaos, action: restart, newAddress: true, selector: {node: db-2}, at: 3s}
thresholds: {success: [rate >= 100%]}
seeds: 1
END
file=own.yaml expect 0 '^ *0\.0.*servers 10.0.0.2,10.0.0.3$' '^ *1\.5.*servers 10.0.0.2,10.0.0.3,10.0.0.4$' \
    '^ *2\.0.*servers 10.0.0.3,10.0.0.4$' '^ *3\.0.*servers 10.1.0.3,10.0.0.4$' -- replay

# ---------------------------------------------------------------------------------------------- mistakes
check()
{
    squall check cluster.yaml "$@"
}
given "{$join, at: 1s}"
expect 0 '!warning' -- check
expect 2 '@missing-prerequisite' -- check --set system.spares=0
expect 0 '@missing-prerequisite' -- check --set 'faults=[]'
expect 2 '@empty-selection' -- check --set 'faults[0].selector={node: n1}'
expect 2 '@unknown-value' -- check --set 'faults[0].command=missing'
expect 2 '@missing-prerequisite' -- check --set 'faults[0].runOn={node: n1}'
expect 2 '@inapplicable-key' -- check --set 'faults[0].duration=1s'
expect 2 '@unsupported-by-model' -- check --set system.options.protocol=maelstrom
for keys in "spares: 1}" "nodes: 3}
faults: [{$leave, at: 1s}]"; do
    scenario cluster.yaml <<<"system: {model: quorum, $keys"
    expect 2 '@unsupported-by-model' -- check
done

finish
