#!/bin/bash
# Shared volumes: coherence between nodes, initial files, locks, mappings, and what each fault does to them.
# The scripts in single quotes run in the containers.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -D_GNU_SOURCE -o sharing "$root/tests/process/sharing.c" || exit 2
mkdir -p layer/seeded/sub host/sub
echo image >layer/seeded/sub/file
ln layer/seeded/sub/file layer/seeded/hard
ln -s sub/file layer/seeded/link
echo host >host/sub/file
sh "$root/scenarios/compose/make-image.sh" -d layer oci box busybox "$work/sharing" >/dev/null || exit 2

# system [TOP-LEVEL-LINE...]: starts s.yaml.
system()
{
    printf '%s\n' 'squall: 2' 'name: s' 'time: {warmup: 0s, limit: 20s}' 'seeds: 1' "$@" 'system:' '  groups:' >s.yaml
}
# group NAME SCRIPT [OPTIONS]: the default mounts the volume `v` at /v.
group()
{
    echo "    - {name: $1, model: process, nodes: 1, options: {protocol: none, image: './oci:box',
        command: [sh, -ec, '${2//$'\n'/; }'], ${3:-$v}}}" >>s.yaml
}
# job NAME SCRIPT [OPTIONS]: the script must succeed.
job()
{
    group "$1" "$2" "oneShot: true, ${3:-$v}"
}
# server NAME SCRIPT [OPTIONS]: the script runs only in a boot at the start of the run.
server()
{
    group "$1" "if [ \$(date +%S) -lt 2 ]; then $2; fi; sleep 100" "${3:-$v}"
}
passes()
{
    expect_outcome 0 'none(claims("interference") | select(.topic | startswith("shared")))' -- run "$@"
}
reports()
{
    expect_outcome 3 ".claims[.answer.claim].topic == \"$1\"" -- run "${@:2}"
}
fault()
{
    echo "faults: [{name: f, kind: NodeChaos, at: 3s, duration: 1s, mode: all, $1}]"
}
v="mounts: {/v: 'shared:v'}"

# ---------------------------------------------------------------------------------------------- coherence
system
job a 'echo one >/v/new; mv /v/new /v/file; mkdir /v/dir; ln -s ../file /v/dir/link; chown 7:8 /v/file
    exec 3>>/v/log; echo a >&3; sleep 2; echo c >&3; [ "$(cat /v/file)" = two ]; [ ! -e /v/dir/link ]'
job b 'sleep 1; cd /w/x/dir; [ "$(cat link)" = one ]; [ "$(stat -c %u:%g ../file)" = 7:8 ]; [ "$(pwd -P)" = /w/x/dir ]
    [ "$(cd ../..; pwd -P)" = /w ]; echo b >>../log; echo two >../file; rm link; sleep 2; [ "$(echo $(cat ../log))" = "a b c" ]
    if ln ../file /hard || rmdir /w/x; then exit 1; fi; [ ! -e /v/file ]' "mounts: {/w/x: 'shared:v', /v: 'shared:other'}"
job reader 'sleep 3; [ "$(cat /v/file)" = two ]; grep -q "/v .* ro" /proc/mounts
    for change in "touch /v/x" "rm /v/file" "chmod 0 /v/file" "tee /v/file"; do $change 2>&1 </dev/null | grep Read-only; done' \
    "$v, readOnly: [/v]"
passes --seeds 1..2 --recheck 100%

# A mount inside a shared volume is private to its node.
system
job a 'echo own >/v/in/file; echo own >/v/tmp/file; echo all >/v/in/../file; sleep 2; [ "$(cat /v/in/file)" = own ]
    if rmdir /v/tmp; then exit 1; fi' "mounts: {/v: 'shared:v', /v/in: volume, /v/tmp: tmpfs}"
job b 'sleep 1; [ -z "$(ls /v/in)$(ls /v/tmp)" ]; [ "$(cat /v/file)" = all ]; echo other >/v/in/file'
passes

# ---------------------------------------------------------------------------------------------- initial files
# The first node to mount the volume has nothing at its mount point.
system
job a '[ "$(cat /v/link)" = image ]; echo changed >/v/hard; cp /usr/local/bin/sharing /v'
job b '[ "$(cat /seeded/sub/file)" = changed ]; /seeded/sharing flock /seeded/lock' \
    "mounts: {/seeded: 'shared:v'}, after: {a: completed}"
passes

system
job a 'sleep 1; [ "$(cat /v/sub/file)" = host ]; echo changed >/v/sub/file; echo more >>/one' \
    "mounts: {/v: 'shared:./host', /one: 'shared:./host/sub/file'}, user: '1000'"
job b 'sleep 2; [ "$(cat /v/sub/file)" = changed ]; [ "$(echo $(cat /etc/two))" = "host more" ]; if rm /etc/two; then exit 1; fi' \
    "mounts: {/v: 'shared:./host/../host/', /etc/two: 'shared:./host/sub/file'}"
passes --seeds 1..2 --set 'accept=[host-permissions]'
holds 'the host keeps its file' grep -qx host host/sub/file

# ---------------------------------------------------------------------------------------------- locks and events
# The second node gets the lock when the first exits, and the third when a fault kills the second.
system "$(fault 'action: kill, selector: {group: b}')"
job a 'sharing flock /v/lock 2'
server b 'sleep 1; sharing flock /v/lock 50'
job c 'sleep 2.5; sharing flock /v/lock'
expect 0 '^ *0\.0[0-9]* .*a-1.* locked$' '^ *2\.0[0-9]* .*b-1.* locked$' '^ *3\.0[0-9]* .*c-1.* locked$' -- replay

# Both programs have the same pid.
system
job a 'sharing both /v/lock 0'
job b 'sharing both /v/lock 1'
job c 'sharing watch /v'
job d 'sleep 5; touch /v/new; mv /v/new /v/config; sleep 5'
expect 0 'a-1.* holder writes 0$' 'b-1.* deadlock$' 'a-1.* both$' '^ *5\.0[0-9]* .*c-1.* moved config$' -- replay

# ---------------------------------------------------------------------------------------------- channels
system
server a 'sharing socket /v/socket listen & sleep 1; sharing socket /v/socket connect; mkfifo /v/fifo; cat /v/fifo & echo own >/v/fifo'
job b 'sleep 2; ls -l /v'
passes
reports shared-ipc --set 'system.groups.b.options.command=[sh, -c, "sleep 2; sharing socket /v/socket connect; true"]'
fails='system.groups.b.options.command=[sh, -c, "sleep 2; sharing socket /v/socket connect"]'
reports shared-ipc --set "$fails"
waits='system.groups.b.options.command=[sh, -c, "sleep 2; sharing socket /v/socket connect; true"]'
load=(--set "$waits" --set 'system.groups.a.options.protocol=http' --set 'system.groups.a.options.port=80' --set 'load={web: {rate: 1/s, target: a}}'
    --set 'system.groups.a.options.command=[sh, -c, "sharing socket /v/socket listen & exec httpd -f"]' --set 'thresholds={success: [rate > 99%]}')
reports shared-ipc "${load[@]}"
expect 99 -- run "${load[@]}" --set 'accept=[shared-ipc]'
expect 1 -- run --set "$fails" --set 'accept=[shared-ipc]'
reports shared-ipc --set 'system.groups.b.options.command=[sh, -c, "sleep 2; echo lost 1<>/v/fifo"]'
system
job a 'sharing store /v/map'
job b 'sharing store /v/map'
reports shared-ipc

# ---------------------------------------------------------------------------------------------- faults
# survives FAULT FILES: what a third node finds afterwards. A completed program has left `init`. Each of two servers
# has a synced file, an unsynced write and an unsynced name.
survives()
{
    system "$(fault "$1")" 'accept: [unsynced-data-survived]'
    job init 'echo kept >/v/init'
    server a 'sharing sync /v/a old; sleep 1; printf new >>/v/a; touch /v/a-name'
    server b 'sharing sync /v/b old; sleep 1; printf new >>/v/b; touch /v/b-name'
    job c 'sleep 6; cd /v; echo found $(for name in *; do echo $name=$(cat $name); done)'
    expect 0 " found $2\$" -- replay
    passes
}
lose='action: power-loss, unsynced: lost'
survives 'action: kill, selector: {group: a}' 'a=oldnew a-name= b=oldnew b-name= init=kept'
survives "$lose, selector: {group: a}" 'a=old b=oldnew b-name= init=kept'
survives "$lose, selector: {group: [init, a, b]}" 'a=old b=old init=kept'
survives 'action: wipe, selector: {group: b}' 'a=oldnew a-name= init=kept'

# The second power loss still reaches the data, but the first one has synced the name.
sed -i "s/^faults: .*/faults: [{name: f, kind: NodeChaos, at: 3s, duration: 1s, mode: all, $lose, selector: {group: a}},\\
  {name: g, kind: NodeChaos, at: 4s, duration: 1s, mode: all, $lose, selector: {group: b}}]/" s.yaml
expect 3 ' found a=old b=old b-name= init=kept$' -- replay
reports shared-durability

# The unsynced writes of two nodes to one file cannot be separated.
system "$(fault "$lose, selector: {group: a}")" 'accept: [unsynced-data-survived]'
server a 'sharing sync /v/log 0; sleep 1; printf a >>/v/log'
server b 'sleep 2; printf b >>/v/log'
job c 'sleep 6; [ "$(cat /v/log)" = "$KEPT" ]' "$v, environment: {KEPT: 0ab}"
reports shared-durability
passes --set 'faults.f.selector={group: [a, b]}' --set system.groups.c.options.environment.KEPT=0

# A wipe cannot restore a file that the node has only changed.
system "$(fault 'action: wipe, selector: {group: a}')"
server a 'sharing sync /seeded/hard x' "mounts: {/seeded: 'shared:v'}"
job b 'sleep 6'
reports shared-durability

# A reader's mapping shows stores immediately, outlives the writer, and loses the unsynced store with the writer's power.
system "$(fault "$lose, selector: {group: a}, at: 4s" | sed 's/at: 3s, //')"
server a 'sharing store /v/map 50'
job b 'sleep 1; sharing follow /v/map 3' "$v, readOnly: [/v]"
expect 0 ' look 0 S-$' ' look 1 SU$' ' look 2 S-$' -- replay
expect 0 ' look 2 SU$' -- replay --set 'faults.f={name: f, kind: NodeChaos, action: kill, at: 4s, duration: 1s, mode: all, selector: {group: a}}'

# A sync in flight survives the power loss of the node that wrote the data.
system "$(fault "$lose, selector: {group: a}")" 'disk: {default: {fsync: 2s}}' 'accept: [unsynced-data-survived]'
server a 'echo one >/v/file; echo two >>/v/file'
job b 'sleep 2; sharing sync /v/file ""; sleep 2'
passes

# A disk fault affects the calls of its own node, and selects files by that node's paths.
system "faults: [{name: f, kind: IOChaos, action: fault, methods: [write], path: '*data/bad', at: 0s, duration: 9s, mode: all,
    selector: {group: a}}]"
job a 'sleep 1; echo x >/data/good; if echo x >/data/bad; then exit 1; fi' "mounts: {/data: 'shared:v'}"
job b 'sleep 2; echo x >/data/bad' "mounts: {/data: 'shared:v'}"
passes

# Crash testing visits the states of a shared volume. This writer renames without a sync.
system 'faults: [{name: f, kind: NodeChaos, action: power-loss, crashAt: every-state, between: [0s, 2s], duration: 1s,
    mode: all, selector: {group: a}}]' 'disk: {default: {filesystem: posix}}'
group a 'if [ ! -e /v/file ]; then sleep 1; echo new >/v/new; mv /v/new /v/file; fi; sleep 100'
job b 'sleep 8; [ -s /v/file ]'
expect_outcome 1 'signatures | length == 1' -- run --seeds 1..16

# ---------------------------------------------------------------------------------------------- refusals
system
job a true "mounts: {/v: 'shared:a/b'}"
expect 2 @invalid-option 'shared:a/b' -- run
system
job a true "$v, setup: ['true']"
expect 2 @invalid-option "'/v'" -- run

# A sync covers another node's unfinished write only if a call has shown its data.
for case in '1:true' '0:cat /v/f'; do
    system 'disk: {default: {filesystem: posix, write: 1500ms}}' 'checks: [always: process.runs]' 'accept: [nothing-checked]' \
        "$(fault 'action: power-loss, unsynced: lost')"
    server a ': >/v/f; sync; echo x >>/v/f'
    group b "if [ \$(date +%S) -lt 2 ]; then sleep 1; ${case#*:}; sync; else grep x /v/f; fi; sleep 100"
    expect_outcome "${case%%:*}" -- run
done

finish
