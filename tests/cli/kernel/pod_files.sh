#!/bin/bash
# The files of pods: the lifetimes, owners and durability of volumes, projected files, memory limits, and sockets between containers.
# The scripts in single quotes run in the containers.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -D_GNU_SOURCE -o sharing "$root/tests/process/sharing.c" || exit 2
mkdir -p layer/{data,declared,etc}
echo image | tee layer/data/hidden layer/declared/initial layer/etc/app.conf >/dev/null
chmod -R a+rX,go-w layer
sh "$root/scenarios/compose/make-image.sh" -c '"Volumes": {"/declared": {}}' -d layer oci box busybox "$work/sharing" >/dev/null || exit 2

# system [TOP-LEVEL-LINE...]: starts s.yaml.
system()
{
    printf '%s\n' 'squall: 2' 'name: s' 'time: {warmup: 0s, limit: 20s}' 'seeds: 1' 'accept: [unsynced-data-survived, nothing-checked, untested-fault]' \
        "$@" 'system:' '  groups:' >s.yaml
}
# container NAME OPTIONS SCRIPT: a container of the pods `db`. `say NAME WORD...` logs a fact.
container()
{
    local script='say() { echo "fact $*"; }; idle() { trap exit TERM; sleep 999 & wait; }; '${3//$'\n'/; }
    echo "    - {name: $1, model: process, nodes: 1, options: {protocol: none, image: './oci:box', pod: db, $2,
        command: [sh, -c, '$script']}}" >>s.yaml
}
fault()
{
    echo "faults: [{name: f, kind: NodeChaos, at: 3s, mode: all, selector: {group: db}, $1}]"
}
# facts FACT... [-- ARGUMENT...]: the run passes, and logs exactly these facts.
facts()
{
    local listed=()
    while [ $# -gt 0 ] && [ "$1" != -- ]; do listed+=("$1") && shift; done
    expect 0 -- replay "${@:2}"
    sed -n 's/.* fact //p' "$log" >found
    expect 0 -- diff found <(printf '%s\n' "${listed[@]}")
}
lose='action: power-loss, duration: 1s, unsynced: lost'

# ---------------------------------------------------------------------------------------------- lifetimes
# survives FAULT FACT: the places that still have a synced file at the second start.
survives()
{
    system "$(fault "$1")"
    container db "mounts: {/data: 'claim:data', /common: 'shared-claim:c', /scratch: 'pod:s', /memory: 'pod:m'}, mountOptions: {/memory: tmpfs}" \
        'set -- /data /common /scratch /memory /dev/shm /declared /etc; say found $(for d; do ls $d/file 2>/dev/null; done)
        for d; do sharing sync $d/file x; done; sync; idle'
    facts found "$2"
}
survives 'action: kill, duration: 1s' 'found /data/file /common/file /scratch/file /memory/file /dev/shm/file'
survives "$lose" 'found /data/file /common/file /scratch/file'
survives 'action: delete' 'found /data/file /common/file'
survives 'action: wipe, duration: 1s' found

# Replicas share only a shared claim.
system
container db "mounts: {/data: 'claim:data', /common: 'shared-claim:c', /scratch: 'pod:s'}" 'for d in /data /common /scratch; do echo >>$d/f; done
    sleep 1; say $(cat /data/f | wc -l) $(cat /common/f | wc -l) $(cat /scratch/f | wc -l); idle'
facts '1 2 1' '1 2 1' -- --set system.groups.db.nodes=2

# ---------------------------------------------------------------------------------------------- initial files, subpaths
system
container db "mounts: {/data: 'claim:data', /all: 'pod:s', /part: 'pod:s', /made: 'pod:s', /memory: 'pod:m', /small: 'pod:e', /config: 'projected:c',
    /etc/app.conf: 'projected:c'}, mountOptions: {/data: size=64k, /small: size=32k, /part: subpath=a/b, /made: subpath=made, /memory: tmpfs,
    /etc/app.conf: subpath=app.conf}, volumeFiles: {c/app.conf: 'of \${{name}}', c/sub/key: AAH/},
    volumeFileOptions: {c: mode=0640, c/sub/key: 'mode=0400,base64'}, serviceAccount: app, namespace: shop" 'say empty $(ls -A /data)
    say $(stat -c %u:%g:%a /data /all /part /memory /config /etc/app.conf /config/sub/key)
    touch /part/new; say $(cat /made) $(ls /all/a/b) $(cat /declared/initial)
    say $(cat /etc/app.conf) $(od -An -tx1 /config/sub/key) $(ls /config) $(readlink /config/sub)
    touch /config/new /etc/app.conf 2>&1 | say $(grep -c Read-only)
    head -c 99999 /dev/zero >/data/large; say $(wc -c </data/large)
    head -c 99999 /dev/zero >/small/large; say $(wc -c </small/large)
    cd /var/run/secrets/kubernetes.io/serviceaccount; say $(ls) $(cat namespace) $(cut -d. -f2 token | base64 -d 2>/dev/null | grep -o system:[a-z:]*)
    say $(ls /.dockerenv /dev/termination-log 2>/dev/null); idle'
container db-init "container: init, mounts: {/work: 'pod:s'}" 'echo by-init >/work/made'
facts empty '0:0:755 0:0:777 0:0:777 0:0:1777 0:0:777 0:0:640 0:0:400' 'by-init new image' 'of db-0 00 01 ff app.conf sub ..data/sub' 2 65536 32768 \
    'ca.crt namespace token shop system:serviceaccount:shop:app' /dev/termination-log
expect 0 -- replay --copy-files copied
expect 0 -- test -s copied/db-0/data/large -a -e copied/db-0/part/new -a -s copied/db-0/made -a ! -e copied/db-0/part/made
expect 0 -- squall check s.yaml --set 'system.groups.db-init.options.mountOptions={/work: "mode=0777,noexec"}'

options=system.groups.db-init.options
for wrong in 'mounts={/a: "claim:"}' 'mounts={/a: "pod:a/b"}' 'mountOptions={/work: size=much}' 'mountOptions={/work: "subpath=../a"}' \
    'mountOptions={/work: tmpfs}' 'exclusiveClaims=[s]' 'droppedCapabilities=[NICE]' 'volumeFiles={c/a: text}' fsGroup=staff fsGroupChangePolicy=OnRootMismatch; do
    expect 2 @invalid-option -- squall check s.yaml --set "$options.$wrong"
done
options=system.groups.db.options
for wrong in 'volumeFiles={c/sub: x}' 'volumeFiles={c/..data: x}' 'volumeFiles={c/sub/key: "%"}' 'volumeFileOptions={c/absent: base64}' \
    'volumeFileOptions={c: mode=999}'; do
    expect 2 @invalid-option -- squall check s.yaml --set "$options.$wrong"
done

# ---------------------------------------------------------------------------------------------- exclusive claims
# A replacement waits for the terminating pod. A rollout's surge needs both pods on one machine.
system "$(fault 'action: delete')"
container db "mounts: {/c: 'shared-claim:c'}, exclusiveClaims: [c], controller: {kind: Deployment}" \
    'say start; trap "sleep 3; say end; exit" TERM; sleep 999 & wait'
facts start end start
facts start start end -- --set "$options.exclusiveClaims=[]"
expect_outcome 3 '.claims[.answer.claim].topic == "exclusive-claim"' -- run --set faults.f.action=rollout
replays_doubt exclusive-claim
advice_works exclusive-claim run --set faults.f.action=rollout --set "$options.controller={kind: Deployment, maxUnavailable: 1}"
facts start end start -- --set faults.f.action=rollout --set "$options.controller={kind: Deployment, maxUnavailable: 1}"

# ---------------------------------------------------------------------------------------------- users and capabilities
system
container db 'droppedCapabilities: [ALL], workingDirectory: /new' 'touch /dev/f; chown 7 /dev/f && say chown
    say $(id -u) $(su -s /bin/sh -c "echo su" root); idle'
facts 0
facts chown 0 -- --set "$options.extraCapabilities=[CHOWN]"
facts 7 -- --set "$options.user=7" --set "$options.runAsNonRoot=true" --set "$options.command=[sh, -c, 'echo fact \$(id -u); sleep 99']"
for user in '' 0:7 root; do
    expect 2 @invalid-option -- run --set "$options.user='$user'" --set "$options.runAsNonRoot=true"
done

# ---------------------------------------------------------------------------------------------- kernel settings
system
container db-init 'container: init' 'echo 5 >/proc/sys/net/core/somaxconn'
container db 'sysctls: {net.ipv4.tcp_syn_retries: 2}' 'sleep 1; echo 6 >/proc/sys/net/core/somaxconn; idle'
container db-side 'container: app' 'cd /proc/sys/net; say $(cat core/somaxconn ipv4/tcp_syn_retries); sleep 2; say $(cat core/somaxconn); idle'
sed -i "s|image: './oci:box', ||" s.yaml # in an image, the settings are read-only
facts '5 2' 6

# System V segments are not shared, also after the end of the container that has created them.
for kind in init sidecar; do
    system
    container db-first "container: $kind" "sharing segment 7; [ $kind = init ] || idle"
    container db 'container: app' 'sharing segment ${KEY:-7}; idle'
    expect_outcome 3 '.claims[.answer.claim].topic == "shared-ipc"' -- run
done
expect_outcome 0 'none(claims("interference") | select(.topic == "shared-ipc"))' -- run --set "$options.environment={KEY: 8}"

# ---------------------------------------------------------------------------------------------- fsGroup
# owners FAULT FACT [ARGUMENT...]: the modes of a private directory and file at the second start.
owners()
{
    system "$(fault "$1")"
    container db "user: '70:70', fsGroup: 99, mounts: {/data: 'claim:data', /secret: 'projected:s'}, volumeFiles: {s/key: k},
        volumeFileOptions: {s: mode=0400}" 'say $(id -G) $(cat /secret/key) $(stat -Lc %g:%a /secret/key /data /data/pg /data/pg/f 2>/dev/null)
        umask 077; mkdir /data/pg; chgrp 70 /data/pg; chmod 00700 /data/pg; touch /data/pg/f; sync; idle'
    facts '70 99 k 99:440 99:2775' "70 99 k 99:440 99:2775 $2" -- "${@:3}"
}
owners 'action: kill, duration: 1s' '70:700 70:600'
owners 'action: delete' '99:2770 99:660'
owners "$lose" '99:2770 99:660'
owners 'action: delete' '70:700 70:600' --set "$options.fsGroupChangePolicy=OnRootMismatch"
# It does not apply to a hostPath.
system "$(fault 'action: kill, duration: 1s')"
container db "user: '70:70', fsGroup: 99, mounts: {/data: 'shared-claim:host_data'}" 'say $(stat -c %g:%a /data); idle'
facts 0:755 0:755 --

# ---------------------------------------------------------------------------------------------- durability
# Three containers append to one file, and the init container has a file of its own. Only their first start writes.
claim="mounts: {/data: 'claim:data'}"
system "$(fault "$lose")"
container db "$claim" 'say $(cat /data/log) $(ls /data); [ -e /data/done ] || { sleep 1; printf m >>/data/log; sharing sync /data/done; }; idle'
container db-init "container: init, $claim" '[ -e /data/done ] || { sharing sync /data/log 0; printf i >>/data/log; }'
container db-side "$claim" '[ -e /data/done ] || { sleep 2; printf s >>/data/log; }; idle'
facts '0i log' '0 done log'
facts '0i log' '0ims done log' -- --set faults.f.unsynced=kept
expect_outcome 0 'none(claims("interference") | select(.topic | startswith("shared")))' -- run

system "faults: [{name: f, kind: IOChaos, action: fault, methods: [write], path: 'data/bad', at: 0s, duration: 9s, mode: all,
    selector: {group: db}}]"
container db "$claim, mountOptions: {/data: subpath=part}" 'sleep 1; for f in good bad; do echo >/data/$f && say $f; done; idle'
facts good

# ---------------------------------------------------------------------------------------------- memory limits
system
container db "memoryLimit: 32MiB, mounts: {/s: 'pod:s'}" 'say $(cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/cpu.max) $(ls /s)
    [ -e /s/again ] || { touch /s/again; sleep 1; dd if=/dev/zero of=/dev/null bs=64M count=1; say survived; }; idle'
facts '33554432 max 100000' survived -- --set 'accept=[nothing-checked, exceeded-memory]'
expect_replay 3 '.reason == "exceeded-memory"' -- replay
advice_works exceeded-memory run --set "$options.memoryLimit=128MiB"
facts '33554432 max 100000' '33554432 max 100000 again' -- --set "$options.memoryLimitKills=true"

# ---------------------------------------------------------------------------------------------- sockets
# The data exceeds all buffers. The server that sleeps is killed with a request unread.
system
container db "mounts: {/run: 'pod:run'}" 'umask 0; sharing echo /run/s & sharing echo @name & sharing datagrams /run/d 99 & true
    timeout 4 sharing echo /run/slow 9; idle'
container db-side "user: '7', mounts: {/sockets: 'pod:run'}" 'sleep 1; say $(seq 300000 | sharing call /sockets/s | md5sum)
    say $(echo abstract | sharing call @name); say $(echo lost | sharing call /sockets/slow 2>&1); say $(sharing call /sockets/slow 2>&1); idle'
facts "$(seq 300000 | md5sum | tr -s " ")" abstract 'sharing: Connection reset by peer' 'sharing: Connection refused'
expect 0 'echoed 1988895 to 7 pid 0$' -- replay
expect_outcome 3 '.claims[.answer.claim].topic == "shared-ipc"' -- \
    run --set 'system.groups.db-side.options.command=[sh, -c, "sleep 1; sharing datagrams /sockets/d 0"]'
finish
