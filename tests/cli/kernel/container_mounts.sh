#!/bin/bash
# Mounts as on Docker: data outside volumes, the host's permissions, mount options, and what the services of a Compose file share.
# shellcheck source=tests/cli/lib.sh
# shellcheck disable=SC2016
. "$(dirname "$0")/../lib.sh"

mkdir -p layer/{app/old,data,run,etc} site/public
echo image | tee layer/app/old/file layer/data/initial site/public/page key >/dev/null
printf 'root:x:0:0::/:/bin/sh\napp:x:4321:4321::/:/bin/sh\n' >layer/etc/passwd
chmod -R a+rX,go-w layer site
chmod 600 key
"$root/scenarios/compose/make-image.sh" -c '"Volumes": {"/data": {}}' -d layer oci box busybox >/dev/null || exit 2

# job SCRIPT [OPTIONS]: runs a script in one container.
job()
{
    printf '%s\n' 'squall: 2' 'name: s' 'seeds: 1' 'time: {warmup: 0s, limit: 9s}' \
        "system: {model: process, nodes: 1, options: {protocol: none, image: ./oci, oneShot: true, command: [sh, -ec, '$1']${2:+, $2}}}" >s.yaml
    run "${@:3}"
}
found()
{
    echo "claims(\"interference\") | select(.topic == \"$1\")"
}
nothing='none(claims("interference"))'

# ---------------------------------------------------------------------------------------------- data outside volumes
# server SCRIPT: `put FILE` writes and syncs a file.
server()
{
    job 'put() { mkdir -p ${1%/*}; echo data >$1; sync $1; }; '"$1; touch /tmp/done; sleep 99" \
        'mounts: {/volume: volume, /bind: ./site, /memory: tmpfs, /shared: "shared:v"}' \
        --set system.options.oneShot=false --set 'checks=[always: {name: done, command: test -e /tmp/done}]' "${@:2}"
}
expect_outcome 0 "$nothing" -- server 'for f in /data/a /volume/a /bind/a /memory/a /shared/a /dev/shm/a /tmp/a /run/a /etc/a.conf
    /var/log/a /app/a.pid /app/error.log; do put $f; done; echo unsynced >/app/state'
expect_outcome 0 "[$(found data-outside-volumes)] | length == 1" "$(found data-outside-volumes) | .name == \"data-outside-volumes: main\"" \
    "$(found data-outside-volumes) | .observed | contains(\"/app/dump\") and contains(\"/tmp/kafka/0001.log\") and (contains(\"temp\") | not)" -- \
    server 'put /app/temp1; mv /app/temp1 /app/dump; put /app/temp2; mv /app/temp2 /app/dump; put /tmp/kafka/0001.log' \
    --set system.nodes=2 --seeds 1..2

# ---------------------------------------------------------------------------------------------- the host's permissions
binds='mounts: {/key: ./key, /site: ./site, /shared: "shared:./site/public", /absent: ./absent}'
expect_outcome 0 "$nothing" -- job 'cat /site/public/page /shared/page; ! touch /absent/new' "user: app, $binds"
expect_outcome 0 "$nothing" -- job 'cat /key; touch /site/new /absent/new; chown app /site/public; su app -c "touch /site/public/new"' "$binds"
for use in 'cat /key' 'touch /site/new' 'touch /shared/new' 'chmod 700 /site'; do
    expect_outcome 3 "$(found host-permissions) | .status == 3" -- job "$use" "user: app, $binds"
    expect_outcome 1 "$nothing" -- job "$use" "user: app, hostPermissions: true, $binds"
done
expect_outcome 1 "$(found host-permissions) | .observed | contains(\"/key\")" -- job 'test $(stat -c %a /key) = 600' "$binds"
expect_outcome 0 "$nothing" -- job 'test $(stat -c %a:%u /key) = 600:'"$(id -u)" "hostPermissions: true, $binds"

nested()
{
    job true "mounts: {/site: ./site, /site/$1: volume}, readOnly: [/site]"
}
expect 0 @unreadable-file /site/cache -- nested cache
expect 0 '!@unreadable-file' -- nested public

# ---------------------------------------------------------------------------------------------- options
fill='fill() { dd if=/dev/zero of=$1/f bs=1024 count=$2; }; '
expect 0 -- job "$fill"'fill /a 1536; if fill /a 1540; then exit 1; fi; fill /b 1540; if fill /dev/shm 9; then exit 1; fi
    ; test "$(stat -c %a:%u:%g /a /b /run | xargs)" = "770:5:6 1777:0:0 755:0:0"; test ! -e /data/initial' \
    'mounts: {/a: tmpfs, /b: tmpfs, /run: tmpfs, /data: volume},
    mountOptions: {/a: "size=1.5MB,mode=0770,uid=5,gid=6", /run: mode=image, /dev/shm: size=8k, /data: nocopy}'
expect 0 -- job 'cp /bin/busybox /a/true; /a/true' 'mounts: {/a: tmpfs}, mountOptions: {/a: "noexec,exec"}'
expect 1 -- job 'cp /bin/busybox /a/true; /a/true' 'mounts: {/a: tmpfs}, mountOptions: {/a: noexec}'
# mv copies a directory that it cannot rename.
moves='before=$(stat -c %i /app/old); mv /app/old /app/new; test $before = $(stat -c %i /app/new)'
expect 1 -- job "$moves"
expect 0 -- job "$moves" 'mountOptions: {/: redirect_dir=on}'
for wrong in '/a: size=big' '/a: mode=99' '/a: nocopy' '/a: fast' '/b: exec' '/s: subpath=../key' '/s: size=1m'; do
    expect 2 @invalid-option mountOptions -- job true "mounts: {/a: tmpfs, /s: \"shared:./site\"}, mountOptions: {$wrong}"
done

expect 1 -- job 'su app -c "echo >/dev/stdout"'
expect 0 -- job 'chown app /dev/stdout; chmod o+w /dev/stderr; su app -c "echo >/dev/stdout && echo >/dev/stderr"'
expect 1 -- job 'renice -n -1 -p $$'
expect 0 -- job 'renice -n -1 -p $$' 'extraCapabilities: [cap_sys_nice]'
expect 2 @invalid-option extraCapabilities -- job true 'extraCapabilities: [NICE]'
expect 1 -- job 'exec 3<&0; cat <&3 & sleep 1; kill $!'
expect 0 -- job 'exec 3<&0; cat <&3 & sleep 1; kill $!' 'stdinOpen: true'

# ---------------------------------------------------------------------------------------------- Compose
# project CHECK [OPTION...]: the command must succeed on all nodes of the service `web`.
project()
{
    printf '%s\n' 'squall: 2' 'name: s' 'seeds: 1' 'time: {warmup: 0s, limit: 9s}' 'system: {compose: {files: ./compose.yml, imagePath: ./oci}}' \
        "checks: [always: {name: holds, command: '$1', selector: {group: web}}]" >s.yaml
    run "${@:2}"
}
cat >compose.yml <<'END'
services:
  web:
    image: box
    command: [sh, -c, 'for d in /named /site /own; do echo >>$$d/count; done; exec sleep 99']
    volumes: [named:/named, ./site:/site, /own]
volumes: {named: {}}
END
counts='test $(cat /named/count /site/count | wc -l):$(wc -l </own/count) ='
expect 0 -- project "$counts 2:1"
expect 0 -- project "$counts 6:1" --set system.groups.web.nodes=3

# A tmpfs volume outlasts a power loss of one node, but not a stop of all.
cat >compose.yml <<'END'
services:
  web: {image: box, command: [sh, -c, 'echo >>/v/count; exec sleep 99'], volumes: [memory:/v], scale: 2}
volumes: {memory: {driver_opts: {type: tmpfs, device: tmpfs, o: size=1m}}}
END
loss='name: f, kind: NodeChaos, action: power-loss, unsynced: lost, at: 1s, duration: 1s'
expect 0 -- project 'test $(wc -l </v/count) = 3' --set "faults=[{$loss, mode: one}]"
expect 0 -- project 'test $(wc -l </v/count) = 2' --set "faults=[{$loss, mode: all}]"

# The sources of `web` are parts of the one that `build` writes.
cat >compose.yml <<'END'
services:
  web:
    image: box
    command: [sleep, '99']
    volumes: ['./site/public:/www:ro', './site/public/page:/page:ro', ./site/later:/app/later]
    depends_on: {build: {condition: service_completed_successfully}}
  build:
    image: box
    command: [sh, -ec, 'cd /site; echo new >public/page; echo moved >draft; mv draft public/moved; mkdir later; echo made >later/file']
    volumes: [./site:/site]
END
parts='cd /www; test "$(echo $(/bin/pwd) $(ls) $(cat page /page moved ../app/later/file))" = "/www moved page new new moved made"'
expect 0 -- project "$parts" --set 'faults=[{name: f, kind: NodeChaos, action: power-loss, selector: {group: web}, at: 1s, duration: 1s}]'
unreadable='faults=[{name: f, kind: IOChaos, action: fault, methods: [read], path: www/page, selector: {group: web}, at: 0s, duration: 2s}]'
sed -i "s|command: \[sleep, '99'\]|command: [sh, -c, 'sleep 1; cat /www/moved \&\& ! cat /www/page \&\& touch /tmp/hit; exec sleep 99']|" compose.yml
expect 0 -- project 'test -e /tmp/hit' --set "$unreadable"

finish
