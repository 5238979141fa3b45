#!/bin/bash
# How programs start in a container image: command line, environment, user, directory, process 1 and stop signal.
# shellcheck source=tests/cli/lib.sh disable=SC2016 # the node's shell expands the variables
. "$(dirname "$0")/../lib.sh"

if ! command -v busybox >/dev/null; then
    skip "$topic" 'busybox is not installed'
    finish
    exit
fi
image()
{
    "$root/scenarios/compose/make-image.sh" "$@" || exit 2
}
mkdir -p layer/etc layer/opt/bin layer/opt/real
printf '%s\n' root:x:0:0::/root:/bin/sh app:x:70:71::/home/app:/bin/sh >layer/etc/passwd
printf '%s\n' root:x:0: app:x:71: staff:x:50:other,app audio:x:29:application >layer/etc/group
printf '#!/bin/sh\necho "words: $*; $(id -u) $(id -G); $HOME $PWD $HOSTNAME $A $B; $$ $PPID"; exec sleep 99\n' >layer/opt/real/show
printf '#!/bin/absent\n' >layer/opt/bin/broken
chmod +x layer/opt/real/show layer/opt/bin/broken
ln -s /opt/real/show layer/opt/bin/show
image -d layer -c '"Entrypoint": ["show", "first"], "Cmd": ["second"], "User": "app", "WorkingDir": "/new/place",
    "Env": ["PATH=/opt/bin:/bin", "A=image", "B=image"], "StopSignal": "USR1"' oci app busybox
image -d layer oci plain busybox
mkdir -p alone/usr/local/bin
cp "$(command -v busybox)" alone/usr/local/bin
image -c '"Cmd": ["busybox", "sleep", "99"]' -d alone oci no-shell

# node IMAGE OPTIONS [MORE]: writes node.yaml.
node()
{
    cat >node.yaml <<END
squall: 2
name: node
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {image: $1, imagePath: [./oci], protocol: none, $2}}
load: {app: {rate: 1/s}}
accept: [untested-load]  # the load only keeps the run going
checks: [{always: process.runs}]
seeds: 1
${3:-}
END
}

replay()
{
    node "$@"
    squall replay node.yaml --allow-processes --seed 1 --log node=n1 --no-syscalls
}

# --------------------------------------------------------------------------------------------- the image's configuration
expect 0 'words: first second; 70 71 50; /home/app /new/place n1 image image; 1 0$' -- replay app ''
expect 0 'words: first x y; 70 29 9 50; /x /tmp n1 image own; ' -- \
    replay app 'command: [x], arguments: {n1: y}, user: "70:audio", extraGroups: [staff, 9], workingDirectory: /tmp,
        environment: {B: own, HOME: /x}'
expect 0 'words: ; 1234 0; / ' -- replay app 'entrypoint: [/opt/bin/show], user: "1234"'
expect 0 'words: x; 0 0; /root .*; 7 1$' -- replay app 'entrypoint: [""], command: [show, x], user: root, init: true'
# A file next to the scenario does not replace the container's.
printf '#!/bin/sh\necho "script $1 as $(id -u) in $PWD"\n' >show
chmod +x show
expect 0 'words: ./show; ' -- replay app 'entrypoint: [./show, ./show], workingDirectory: /opt/real'

expect 0 'files 65536 100000$' -- \
    replay app 'entrypoint: [sh, -c, "echo files $(ulimit -Hn; ulimit -n 100000; ulimit -n); sleep 99"]'

# ------------------------------------------------------------------------------------------------------ other processes
run_command='faults: [{name: run, kind: AppChaos, signal: run, at: 1s}]'
expect 0 '\[run\] script one as 70 in /new/place$' -- replay app 'commands: {run: ./show one}' "$run_command"
expect 0 '\[run\] script  as 70 ' -- replay app 'commands: {run: ./show}' "$run_command"
expect 0 'n1 +by app$' -- replay app 'setup: [touch, /tmp/made], ready: {command: test -f /tmp/made},
    entrypoint: [sh, -c, "stat -c \"by %U\" /tmp/made; sleep 99"]'
expect 0 'words: first second;' 'words: first newer;' -- \
    replay app 'upgrade: [newer]' 'faults: [{name: up, kind: NodeChaos, action: upgrade, at: 1s, gracePeriod: 10ms}]'

# An upgrade to another image keeps the volume, including the first image's file in it, and nothing else.
for version in 1 2; do
    mkdir -p v$version/data
    echo "v$version" | tee v$version/version >v$version/data/seed
    printf 'echo "%s: $(cat /version /data/* /tmp/* 2>/dev/null | xargs)"; echo +%s | tee -a /data/written >/tmp/layer; sleep 99' \
        $version $version >v$version/run$version
    image -d v$version -c '"Cmd": ["sh", "/run'$version'"], "Volumes": {"/data": {}}' oci v$version busybox
done
upgrade='{name: up, kind: NodeChaos, action: upgrade, at: 500ms, gracePeriod: 10ms}'
expect 0 ' 1: v1 v1$' ' 2: v2 v1 \+1$' ' 2: v2 v1 \+1 \+2 \+2$' ' 1: v1 v1 \+1 \+2 \+2$' -- replay v1 'upgradeImage: v2' "faults: [$upgrade,
    {name: again, kind: NodeChaos, action: kill, at: 1s, duration: 10ms},
    {name: down, kind: NodeChaos, action: downgrade, at: 2s, gracePeriod: 10ms}]"
expect 0 ' 1: v1 v1 set up$' ' 2: v2 v1 set up$' -- replay v1 'upgradeImage: v2, setup: [sh, -c, "echo set up >/data/setup"]' \
    "faults: [$upgrade, {name: wipe, kind: NodeChaos, action: wipe, at: 1s, duration: 10ms}]"

# ------------------------------------------------------------------------------------------------------------- mistakes
expect 5 "'absent'.*/opt/bin:/bin" -- replay app 'entrypoint: [absent]'
expect 5 "'/bin/absent'" -- replay app 'entrypoint: [/bin/absent], init: true'
expect 5 "'/opt/bin/broken'.*#!" -- replay app 'entrypoint: [broken]'
expect 5 "'nemo'" -- replay app 'user: nemo'
expect 5 "'nemo'" -- replay app 'extraGroups: [nemo]'
expect 5 "'/etc/passwd'" -- replay app 'workingDirectory: /etc/passwd'
expect 0 -- replay no-shell ''
expect 5 "'/bin/sh'" -- replay no-shell 'ready: {command: "true"}'
expect 2 @invalid-option -- replay plain ''
expect 2 @invalid-option upgradeImage -- replay app 'upgradeImage: plain' "faults: [$upgrade]"
expect 2 @invalid-option -- replay app 'entrypoint: [""]'
expect 2 @invalid-option -- replay app 'workingDirectory: relative'
expect 2 @invalid-option -- replay app 'requires: {sh: dash}'
for option in 'entrypoint: [a]' 'user: a' 'extraGroups: [a]' 'workingDirectory: /a' 'init: true' 'upgradeImage: a' 'imageHint: a'; do
    node '""' "command: [sh], $option"
    sed -i 's|imagePath: [^ ]*||' node.yaml
    expect 2 @invalid-option "${option%%:*}" -- squall check node.yaml
done

# ------------------------------------------------------------------------------------------------------------ process 1
script()
{
    replay plain "command: [sh, -c, '$1'], ${2:-}" "${3:-}"
}
stop='faults: [{name: stop, kind: NodeChaos, action: kill, gracePeriod: 1s, at: 1s, duration: 100ms}]'
expect 0 'alive$' 'via-proc$' -- script 'kill 1; kill -9 1; kill -STOP 1; echo alive; echo via-proc >/proc/1/fd/1; sleep 99'
expect 0 'parent 1$' -- script '(sh -c "sleep 1; echo parent \$(cut -d\" \" -f4 /proc/\$\$/stat)" &); sleep 99'
expect 1 'process.runs.*SIGKILL' -- script 'sleep 99' 'commands: {run: kill -9 $MAINPID}' "$run_command"
expect 0 'SIGTERM' '^ +1\.5[0-9]+ +n1 +survived$' -- script 'sleep 1.5; echo survived; sleep 99' '' "$stop"
expect 0 'status 143' -- script 'exec sleep 99' 'init: true' "$stop"
expect 1 'process.runs.*status 3' -- script 'exit 3' 'init: true'
expect 0 'zombies 0$' -- script '(true &); sleep 1; echo zombies $(cat /proc/[0-9]*/stat | grep -c ") Z"); sleep 99' 'init: true'
traps='entrypoint: [sh, -c, "for s in USR1 WINCH; do trap \"echo got $s; exit\" $s; done; sleep 99 & wait"]'
expect 0 'got USR1$' -- replay app "$traps" "$stop"
expect 0 'got WINCH$' -- replay app "$traps, stopSignal: SIGWINCH" "$stop"

# ------------------------------------------------------------------------------------------ credentials, as on this kernel
mkdir -p probe/usr/local/bin native
${CC:-cc} -D_GNU_SOURCE -O1 -static -o probe/usr/local/bin/users "$root/tests/process/users.c" || exit 2
image -d probe oci probe
walks=${WALKS:-100}
replay probe "command: [/usr/local/bin/users, $walks], workingDirectory: /w, oneShot: true" | grep -o 'walk [0-9]*:.*' >simulated
holds 'each walk reaches its last program' [ "$(grep -c ' auxv ' simulated)" = "$walks" ]
chmod 755 "$work"
if (cd native && "$work/probe/usr/local/bin/users" "$walks" >../real) && grep -q ' ./as-7 Uid: 0 7 ' real; then
    expect 0 -- diff real simulated
else
    skip 'credentials as on Linux' 'the host cannot run setuid programs as root'
fi

# ------------------------------------------------------------------------------------------------- one digest on any host
mkdir -p installed/bin installed/lib/squall elsewhere
cp "$squall_path" installed/bin/
cp "${squall_path%/*}"/{squall-load,libvoidstar.so} installed/lib/squall/
${CC:-cc} -D_GNU_SOURCE -iquote "$root" -o installed/bin/like-docker "$root/tests/process/like_docker.c" \
    "$root/sim/cli/doctor/container_filter.c" || exit 2
image -d layer oci dynamic busybox bash
digest=$(replay dynamic 'command: [bash, -c, "ls -lai / /etc; echo $RANDOM; id; env; sleep 99"], commands: {run: ./show}' \
    "$run_command" | grep -Eo 'digest [0-9a-f]{16}')
cp -R node.yaml oci show elsewhere
chmod -R a+rwX elsewhere
other_user=()
[ "$(id -u)" -ne 0 ] || other_user=(setpriv --reuid 54321 --regid 54321 --clear-groups)
expect 0 "${digest:-no digest}" -- env -i -C elsewhere HOME="$work/elsewhere" PATH="$work/installed/bin:/usr/bin:/bin" \
    "${other_user[@]}" like-docker squall replay node.yaml --allow-processes --seed 1
finish
