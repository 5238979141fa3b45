#!/bin/bash
# Programs give the same run on every host, and a host that lacks something gets a message that names it.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

compile -iquote "$root" -o bin/like-docker "$root/tests/process/like_docker.c" "$root/sim/cli/doctor/container_filter.c"
compile -c "$root/tests/process/memory.c"
compile -o dynamic memory.o
compile -o static -static memory.o 2>/dev/null
cat >node.yaml <<'END'
squall: 2
name: node
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {command: [./dynamic], protocol: none, expectedExit: {status: [0]}}}
load: {app: {rate: 1/s}}
accept: [untested-load]  # the load only keeps the run going
checks: [{always: process.runs}]
seeds: 1
END

# replay WORDS [WRAPPER...]: runs the comma-separated words as the node's command.
replay()
{
    words=$1
    shift
    "$@" squall replay node.yaml --allow-processes --out none --seed 1 --program-log --set "system.options.command=[$words]"
}

digest()
{
    replay "$@" | sed -n 's/^ *digest \([0-9a-f]*\),.*/\1/p' | grep .
}

# Wrappers that change the host.
limited()
(
    # shellcheck disable=SC3045 # dash and bash have it
    ulimit "$1" "$2"
    shift 2
    "$@"
)

on_overlay()
{
    unshare --mount sh -c 'mount -t tmpfs tmpfs empty && mount -t overlay -o lowerdir=empty:/usr overlay /usr && exec "$@"' sh "$@"
}

# The scratch directory is on tmpfs, at the same path.
on_tmpfs()
{
    # shellcheck disable=SC2016
    unshare --mount sh -c 'mount -t tmpfs tmpfs empty && cp -a bin dynamic static node.yaml empty/ &&
        mount --bind empty "$PWD" && cd "$PWD" && exec "$@"' sh "$@"
}

mkdir empty
hosts='like-docker'
for host in on_overlay on_tmpfs; do
    if $host true 2>/dev/null; then hosts="$hosts $host"; else skip "$host" 'the host cannot mount it'; fi
done

# ------------------------------------------------------------------------------------------------------ as on Linux
for test in calls shuffle title; do
    expect 0 '^passed' -- ./dynamic $test
done
for program in dynamic static; do
    for test in calls shuffle limits title; do
        expect 0 'n1 +passed' -- replay "./$program, $test" like-docker
    done
done
expect 0 'n1 +passed' -- replay './dynamic, calls' limited -s 2048
expect 0 'n1 +passed' -- replay './dynamic, limits' limited -v 1000000000
expect 5 -- replay "sh, -c, 'ulimit -d 900000000; exec \$0 calls', ./dynamic" limited -v 1000000000
expect 0 'n1 +passed' -- replay "sh, -c, 'ulimit -v 20000; exec \$0 title', ./dynamic"

# --------------------------------------------------------------------------------------------------- the same run
# An unlimited stack makes the kernel use another layout.
for words in './dynamic, addresses' './static, addresses' './dynamic, leftovers' \
    "sh, -c, 'ulimit -s unlimited; exec \$0 addresses', ./dynamic"; do
    expect 0 'n1 +passed' -- replay "$words"
    first=$(digest "$words")
    for host in $hosts; do
        holds "$words: the same digest with $host" [ "$(digest "$words" "$host")" = "$first" ]
    done
    setarch -LR true 2>/dev/null &&
        holds "$words: the same digest with the legacy layout" [ "$(digest "$words" setarch -LR)" = "$first" ]
done
# The size of ld.so.cache depends on all installed libraries.
with_larger_cache()
{
    unshare --mount sh -c 'mount --bind cache /etc/ld.so.cache && exec "$@"' sh "$@"
}
{ cat /etc/ld.so.cache; head -c 300000 /dev/zero; } >cache
compile -shared -o empty.so -xc /dev/null
if with_larger_cache true 2>/dev/null; then
    for words in './dynamic, addresses' "sh, -c, 'cp \$1 .; LD_PRELOAD=./empty.so exec \$0 addresses', ./dynamic, ./empty.so"; do
        first=$(digest "$words")
        holds "$words: the same digest with a larger ld.so.cache" [ "$(digest "$words" with_larger_cache)" = "${first:-none}" ]
    done
fi

# Sanitizers accept only some address ranges.
echo 'int __lsan_is_turned_off(void) { return 1; }' >no_leaks.c
for sanitizer in address thread; do
    compile -fsanitize=$sanitizer -o $sanitizer no_leaks.c "$root/tests/process/memory.c"
    expect 0 'n1 +passed' -- replay "./$sanitizer, file, /bin/sh" like-docker
done

# ------------------------------------------------------------------------------------------- the digest covers data
for how in sendmsg pipe file log; do
    echo a >byte
    first=$(digest "./dynamic, $how, ./byte")
    holds "$how: equal data gives an equal digest" [ "$(digest "./dynamic, $how, ./byte")" = "${first:-none}" ]
    echo b >byte
    holds "$how: other data of equal length gives another digest" [ "$(digest "./dynamic, $how, ./byte")" != "$first" ]
done

# ------------------------------------------------------------------------------------- the CPU's random numbers
# programs_start.sh tests the instructions that squall replaces.
if grep -qw rdrand /proc/cpuinfo; then
    compile -DUNTESTED -o random "$root/tests/process/entropy.c"
    expect 4 ' DIFFERS' -- \
        squall doctor node.yaml --allow-processes --set 'system.options.command=[./random]'
    holds 'doctor stops at the first variant, which changes nothing' [ "$(grep -c ' DIFFERS' "$log")" = 1 ]
fi

# --------------------------------------------------------------------------------------------------- failed starts
# Each message has the name of its own cause, and none of the others.
causes='seccomp filter|PR_SET_TSC|close_range|libgone\.so|/lib/gone|noexec|ulimit -d'
# fails_with CAUSE WORDS [WRAPPER...]
fails_with()
{
    cause=$1
    shift
    others=$(echo "$causes" | tr '|' '\n' | grep -vxF "$cause" | paste -sd '|')
    expect 5 "$cause" "!$others" -- replay "$@" # not squall's wording
}
fails_with 'seccomp filter' ./dynamic env REFUSE=317 like-docker
fails_with PR_SET_TSC ./dynamic env REFUSE=157,26 like-docker
fails_with close_range ./dynamic env REFUSE=436 like-docker
compile -shared -o libgone.so -xc /dev/null
compile -o needy memory.o -L. -Wl,--no-as-needed -lgone
fails_with 'libgone\.so' ./needy
expect 5 'libgone' '!libother' -- squall replay node.yaml --allow-processes --out none \
    --set 'system.options.command=[./needy]' --set system.options.environment.LD_PRELOAD=libother.so # not squall's wording
compile -o foreign memory.o -Wl,--dynamic-linker=/lib/gone/ld-linux-x86-64.so.2
fails_with /lib/gone ./foreign
fails_with 'ulimit -d' "sh, -c, 'ulimit -d 1000; exec \$0', ./dynamic"
if on_tmpfs true 2>/dev/null; then
    compile -o needy memory.o -L. -Wl,--no-as-needed,-rpath,"$work/empty" -lgone
    fails_with noexec ./needy unshare --mount sh -c 'mount -t tmpfs -o noexec tmpfs empty && cp libgone.so empty/ && exec "$@"' sh
fi

finish
