#!/bin/bash
# Runs the same random system calls on Linux and under squall, and compares the results
# (tests/process/differential/; exclusions.c lists what is not compared). The file family needs Linux 6.6 or later.
#   DIFFERENTIAL_SEQUENCES  sequences per family (default 250)
#   DIFFERENTIAL_SEED       the first seed (default 1)
#   DIFFERENTIAL_FAMILIES   some of: pipe unix tcp file udp tcp6 udp6
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

sequences=${DIFFERENTIAL_SEQUENCES:-250}
first=${DIFFERENTIAL_SEED:-1}
families='pipe unix tcp file'
# Older kernels check some arguments in another order, and lack RWF_NOWAIT for sockets.
if ! printf '6.12\n%s\n' "$(uname -r)" | sort -C -V; then
    skip 'the comparison with Linux' 'it needs another version of Linux, 6.12 or later'
    finish
    exit
fi
if unshare -rn true 2>/dev/null; then
    families+=' udp'
    if unshare -rn test -e /proc/net/if_inet6; then
        families+=' tcp6 udp6'
    else
        skip 'the comparison of IPv6' 'the host cannot create IPv6 sockets'
    fi
else
    skip 'the comparison of UDP and IPv6' 'the host cannot create a network namespace'
fi
families=${DIFFERENTIAL_FAMILIES:-$families}
batch=1000

expect 0 -- "${CC:-cc}" -O2 -D_GNU_SOURCE -o differential "$root"/tests/process/differential/*.c

# replay FAMILY SEED COUNT squall|digest OPTION...
replay()
{
    cat >differential.yaml <<END
squall: 2
name: differential
time: {warmup: 0s, limit: 3600s, window: 600s, cpuLimit: 30m}
system:
  model: process
  nodes: 1
  host: {restart: {policy: never}}
  options: {command: [./differential, $1, "$2", "$3", $4], protocol: none}
checks:
  - always: {invariant: process.runs}
END
    shift 4
    squall replay differential.yaml --seed 1 --allow-processes "$@" 2>&1
}

# compare FAMILY SEED COUNT: prints the first differing call and the sequence before it.
compare()
{
    local isolate=()
    [[ $1 != @(udp|tcp6|udp6) ]] || isolate=(unshare -rn) # their sequences use fixed ports
    rm -rf native && mkdir native || return
    (cd native && exec "${isolate[@]}" ../differential "$@" linux) >linux.txt 2>>coverage.txt || { tail -n 20 linux.txt; return 1; }
    replay "$@" digest | grep -qF "$(tail -n 1 linux.txt)" && return
    replay "$@" squall --log node=n1 |
        awk '$2 == "n1" && $3 == "@" { print substr($0, index($0, "@")); if ($5 == "end") exit }' >squall.txt
    awk '$2 != seed { seed = $2; before = "" }
         (getline other <"squall.txt") <= 0 { other = "(no output)" }
         other != $0 { printf "%sseed %s differs\nLinux:  %s\nsquall: %s\n", before, seed, $0, other; exit }
         { before = before $0 "\n" }' linux.txt
    return 1
}

for family in $families; do
    compared=0
    while [ "$compared" -lt "$sequences" ]; do
        count=$((sequences - compared < batch ? sequences - compared : batch))
        compare "$family" $((first + compared)) "$count" >"$log" 2>&1 || break
        compared=$((compared + count))
    done
    if [ "$compared" -eq "$sequences" ]; then
        good
        echo "$family: $compared sequences, no difference"
    else
        cat "$log"
        : >"$log"
        bad "$family: the results differ"
    fi
done

# Added addresses, raw sockets and packet sockets need an eth0 like that of a node.
compare_addresses()
{
    local command="python3, -S, ./addresses.py, '$((sequences / 10))'"
    cp "$root/tests/process/addresses.py" .
    unshare -rn sh -ec "$make_eth0
        ip link set lo up && ip link set peer up && ip link set eth0 up
        ip address add 10.0.0.1/8 broadcast + dev eth0 && ip address add fd00::a00:1/64 dev eth0 nodad && ip route add default dev eth0
        echo 0 0 >/proc/sys/net/ipv4/ping_group_range
        for interface in all eth0; do echo 0 >/proc/sys/net/ipv4/conf/\$interface/promote_secondaries; done
        exec python3 -S addresses.py $((sequences / 10))" >linux.txt || return
    cat >addresses.yaml <<END
squall: 2
name: addresses
time: {warmup: 0s, limit: 60s, cpuLimit: 30m}
system: {model: process, nodes: 1, options: {command: [$command], protocol: none, oneShot: true}}
END
    squall replay addresses.yaml --seed 1 --allow-processes --program-log=n1 | sed -nE 's/^ *[^ ]+ +n1 +@ //p' >squall.txt
    diff <(sed 's/^@ //' linux.txt) squall.txt
}

make_eth0='ip link add eth0 index 2 type veth peer name peer index 3'
if [[ $families == *udp6* ]] && unshare -rn sh -c "$make_eth0" 2>/dev/null; then
    holds 'addresses and raw sockets differ from Linux' compare_addresses
elif [ -z "${DIFFERENTIAL_FAMILIES:-}" ]; then
    skip 'the comparison of addresses and raw sockets' 'the host cannot create a network namespace'
fi

# Kernel settings, ports and TIME_WAIT (tests/process/ports.py)
compare_ports()
{
    cp "$root/tests/process/ports.py" .
    unshare -rn python3 -S ports.py linux $((sequences / 10)) >linux.txt || return
    replay tcp 0 0 squall --set "system.options.command=[python3, -S, ./ports.py, squall, '$((sequences / 10))']" --log node=n1 |
        awk '$2 == "n1" && $3 == "@" { print substr($0, index($0, "@")); if ($4 == "end") exit }' | diff linux.txt -
}

if [[ $families == *udp* ]]; then
    holds 'ports or kernel settings differ' compare_ports
fi

# Prints the simulated calls and flags that no family has generated. The result of FICLONE depends on the host's file system.
generates_all()
{
    awk '{ is_covered[$2] += $1 == "covered" || $2 == "IOCTL:FICLONE" }
         END { for (name in is_covered) if (!is_covered[name]) { print name; status = 1 }
               exit status || NR == 0 }' coverage.txt
}

if [ "$families" = 'pipe unix tcp file udp tcp6 udp6' ] && [ "$sequences" -ge 100 ]; then
    holds 'these calls and flags are not generated' generates_all
fi

finish
