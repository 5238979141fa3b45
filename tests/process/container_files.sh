#!/bin/sh
# The program of tests/cli/kernel/container_files.sh, for BusyBox. The argument names the part to run.
# shellcheck disable=SC2016,SC2317

# is TEXT COMMAND: the command prints this text. Line breaks count as spaces.
is() {
    output=$(eval "$2" 2>&1 | tr '\n' ' ')
    [ "${output% }" = "$1" ] || { echo "'$2' printed '$output', not '$1'" && exit 1; }
}

# fails ERROR COMMAND: the command fails with this text of strerror(3).
fails() {
    if output=$(eval "$2" 2>&1); then output=success; fi
    case $output in
    *"$1"*) ;;
    *) echo "'$2' gave '$output', not '$1'" && exit 1 ;;
    esac
}

as_nobody() {
    su -s /bin/sh nobody -c "$1"
}

image() {
    is '/ 3 2' 'pwd; stat -c %h /app /app/first'
    is 'changed 1' 'echo changed >/app/first; rm /app/first; cat /var/second; stat -c %h /var/second'
    is 'image more' 'echo more >>/app/conf; cat /app/conf'
    fails 'not empty' 'rmdir /app/old'
    is 'image conf large moved test.sh' 'mv /app/old /app/moved; rm /app/gone; cat /app/moved/file; ls /app'
    is ran 'cp /bin/busybox /tmp/echo; /tmp/echo ran'
    is 1 'stat -c %d / /tmp /run | uniq | wc -l'
    fails 'No such file' 'ls /usr/bin/env /proc/self/root/usr/bin'
}

system() {
    is 'fd full mqueue null pts random sdk.jsonl shm stderr stdin stdout tty urandom zero' 'ls /dev'
    is '1:3 4' 'stat -c %t:%T /dev/null; head -c 4 /dev/urandom | wc -c'
    fails 'No space' 'cat /app/conf >/dev/full'
    is tmpfs 'stat -f -c %T /dev/shm'
    for path in /proc/.. /proc/self/../.. /sys/devices/../.. /dev/shm/../.. /proc/1/root /proc/thread-self/cwd /proc/sys/../1/cwd; do
        is image "cat $path/app/conf"
    done
    is '/proc/sys image' 'cd /proc/sys; /bin/pwd; cat ../../app/conf'
    is /app 'cd /app; readlink /proc/self/cwd'
    is '/bin/sh /bin/readlink' 'readlink /proc/1/exe; /bin/readlink /proc/self/exe'
    is '/bin /tmp' 'cp /bin/cat /tmp; for cat in /bin/cat /tmp/cat; do $cat /proc/self/maps | grep " 00000000 .*/" | cut -d / -f 2; done | sed s,^,/,'
    is 'n1 1' 'cat /etc/hostname; grep -c n1 /etc/hosts'
    fails 'Permission denied' 'as_nobody "echo >>/etc/hosts"'
    is '1 1' 'echo 10.9.9.9 other >>/etc/hosts; grep -c n1 /etc/hosts; grep -c other /etc/hosts'
    fails busy 'rm /etc/resolv.conf'
    echo via-stdout >/dev/stdout
    echo via-stderr >/dev/stderr
    echo via-link >>/var/log/access.log
    is '' 'echo via-process-1 >>/var/log/main.log'
}

mounts() {
    is 'image image host host' 'cat /data/initial /seed/initial /bind/file /run/secrets/key'
    is '/missing:  /new/volume:' 'ls /missing /new/volume'
    is 'changed host' 'echo changed >/bind/file; touch /bind/new /missing/new; cat /bind/file /frozen/file'
    is 'inlinememory444' 'cat /app/conf /run/new/conf; stat -c %a /app/conf'
    is '/bind/sub/nested changed' 'cd /bind/sub/nested; /bin/pwd; cat ../../file'
    is 'tmpfs rw ext4 ro' 'awk "\$2 ~ /nested|key/ { print \$3, substr(\$4, 1, 2) }" /proc/mounts'
    is ' /data ' 'grep -o " /data " /proc/self/mountinfo'
    for command in 'echo >/frozen/file' 'mkdir /frozen/new' 'rm /frozen/file' 'chmod 600 /frozen/file' 'echo >/run/secrets/key'; do
        fails Read-only "$command"
    done
    for command in 'rmdir /new/volume' 'mv /data /other' 'mv /new /other' 'rm /run/secrets/key' 'rmdir /bind/sub/nested'; do
        fails busy "$command"
    done
    fails cross-device 'ln /data/initial /seed/link'
    fails cross-device 'ln /run/new/conf /tmp/link'
    is image 'mv /data/initial /run/moved; cd /run; mv moved /run/again; cat again'
}

read_only() {
    is /made/here pwd
    for command in 'touch /tmp/new' 'echo >>/app/conf' 'mv /app/conf /app/other' 'echo >>/etc/hosts'; do
        fails Read-only "$command"
    done
    is '' 'touch /data/new /bind/new /run/new /dev/shm/new'
}

owner() {
    is '1000:1001 1000:1001 0:0' 'stat -c %u:%g /bind /bind/file /seed'
    is '' 'touch /bind/new /run/new; echo >>/bind/file; chgrp 7 /bind/file'
    fails 'not permitted' 'chgrp 8 /bind/file'
    fails 'Permission denied' 'touch /seed/new'
    fails 'Permission denied' 'touch /missing/new'
}

permissions() {
    is '' 'cd /tmp; echo >root; echo >group; chmod 600 root; chmod 640 group; chgrp nogroup group; mkdir -m 2777 shared; chgrp 9 shared'
    fails 'Permission denied' 'as_nobody "cat /tmp/root"'
    is '' 'as_nobody "cat /tmp/group"'
    fails 'Permission denied' 'as_nobody "echo >/tmp/group"'
    for command in 'rm -f /tmp/root' 'mv /tmp/group /tmp/mine' 'chmod 666 /tmp/root' 'chown nobody /tmp/root' 'touch -d 2001-01-01 /tmp/root'; do
        fails 'not permitted' "as_nobody '$command'"
    done
    is '65534:9:2755' 'as_nobody "mkdir /tmp/shared/sub"; stat -c %u:%g:%a /tmp/shared/sub'
    is '' 'as_nobody "echo >/tmp/own; chmod 0 /tmp/own"; cat /tmp/own; rm /tmp/own'
}

capacity() {
    is 2000000 'chown -R nobody /app; cat /app/large | wc -c'
    fails 'No space' 'echo >>/app/large'
    is small 'echo small >/app/large; cat /app/large'
}

faults() {
    is 'image 2000000' 'cat /app/conf; cat /app/large | wc -c'
    fails 'Input/output' 'echo more >>/app/conf; cat /app/conf'
}

change() {
    for file in /app/conf /app/first /data/initial /bind/file /run/file /dev/shm/file; do
        echo "$1" >$file
    done
    rm /app/first
}

prepare() {
    change setup
}

show() {
    cat "$1" 2>/dev/null || echo none
}

survive() {
    [ -e /app/gone ] && removed=no || removed=yes
    echo "found layer=$(show /app/conf) removed=$removed link=$(show /var/second) volume=$(show /data/initial) bind=$(show /bind/file)" \
        "tmpfs=$(show /run/file) shm=$(show /dev/shm/file) unsynced=$(show /seed/initial)"
    change kept
    echo kept >/var/second
    rm -f /app/gone
    sync
    echo kept >/seed/initial
    exec sleep 99
}

"$1"
echo "done $1"
