#!/bin/bash
# Packs runs on this machine, and replays the bundles on other kernels and CPUs (guest.sh). Each must give its original digest.
# Without a SUBJECT, it replays two probes on one kernel. `all` also selects failing runs of real servers, on three kernels.
#   guests.sh SQUALL MINE_SO [all | SUBJECT...]
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../cli/lib.sh"

guest=$root/tests/platform/guest.sh
servers=$root/scenarios/servers
guests=(5.10:EPYC-Milan 6.12:Haswell-v4 6.1:Icelake-Server)
subjects=("${@:3}")
probed_kinds=99 # of memory and files
if [ $# -eq 2 ]; then
    guests=("${guests[0]}") subjects=(machine kernel) probed_kinds=2
elif [ "$3" = all ]; then
    subjects=(machine kernel musl redis etcd node dotnet postgres zookeeper)
    # A release takes one kernel (tests/runner/turns.py).
    [ -z "${SQUALL_TEST_PART:-}" ] || guests=("${guests[${SQUALL_TEST_PART%/*} % ${#guests[@]}]}")
fi
if [ "$(uname -m)" != x86_64 ] || ! has_programs || ! command -v qemu-system-x86_64 >/dev/null; then
    skip guests 'the host cannot boot x86-64 guests with its programs'
    finish
    exit
fi

# pack NAME VERDICT [OPTION...]: packs the first seed of NAME.yaml with that verdict. Emulation needs a higher CPU limit.
pack()
{
    local seed
    for seed in $(seq 10); do
        squall replay "$1.yaml" --allow-processes --seed "$seed" --set time.cpuLimit=1h --reruns 0 --pack "$1.tgz" "${@:3}" >"$log" 2>&1 ||
            break
        gunzip <"$1.tgz" >"root/bundles/$1.tar"
        if tar -xOf "root/bundles/$1.tar" --occurrence squall-bundle.json | jq -e ".verdict == \"$2\"" >/dev/null; then
            packed+=("$1")
            good
            return
        fi
    done
    bad "$1: no run with the verdict '$2' was packed"
}

# program NAME OPTIONS: writes a scenario of one program without clients.
program()
{
    scenario "$1.yaml" <<END
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, $2}}
checks: [{always: process.runs}]
END
}

# variant NAME BASE: writes a scenario that extends another.
variant()
{
    printf 'squall: 2\nname: %s\nextends: %s\nseedsPerBoot: 1\n' "$1" "$2" | cat - /dev/fd/3 >"$1.yaml"
} 3<&0

pack_machine()
{
    compile -o machine "$root/tests/platform/guests/machine.c"
    program machine 'command: [./machine]'
    pack machine pass
}

pack_kernel()
{
    compile -iquote "$root" -o probes "$root/tests/process/kernel_version.c"
    program kernel "command: [./probes, '$probed_kinds']"
    pack kernel pass
}

pack_musl()
{
    mkdir -p layer/lib
    cp -L /lib/ld-musl-x86_64.so.1 layer/lib
    musl-gcc -O1 -pthread -o layer/pauses "$root/tests/process/pauses.c"
    "$root/scenarios/compose/make-image.sh" -d layer images musl
    variant musl "$root/tests/cli/shared/pauses.yaml" <<<'system: {options: {image: "./images:musl", command: [/pauses, threads]}}'
    pack musl fail
}

pack_redis()
{
    scenario redis.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options: {protocol: redis, command: [redis-server, --save, "", --protected-mode, "no"], ready: {port: 6379}}
load: {writes: {rate: 100/s, workload: {recordCount: 100}}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 500ms, duration: 100ms}]
checks: [{always: no-lost-acked-write}]
END
    pack redis fail
}

pack_etcd()
{
    variant etcd "$servers/etcd.yaml" <<'END'
time: {limit: 600ms}
system: {options: {reads: any}}
load: {clients: {rate: 100/s}}
client: {timeout: 100ms, deadline: 100ms}
faults: [{name: isolate, kind: NetworkChaos, action: partition, selector: {role: follower}, at: 100ms, duration: 400ms}]
END
    pack etcd fail
}

pack_node()
{
    variant node "$root/tests/process/counter.yaml" <<<'time: {warmup: 0s, limit: 3s}'
    pack node fail --cell 'environment=#2:LAST'
}

pack_dotnet()
{
    local home
    home=$(dirname "$(realpath "$(command -v dotnet)")")
    local compilers=("$home"/sdk/*/Roslyn/bincore/csc.dll) runtimes=("$home"/shared/Microsoft.NETCore.App/*)
    mkdir bank
    dotnet "${compilers[0]}" -nologo -out:bank/bank.dll "-lib:${runtimes[0]}" -r:System.Private.CoreLib.dll -r:System.Runtime.dll \
        -r:System.Console.dll "$root/tests/platform/guests/bank.cs"
    printf '{"runtimeOptions": {"framework": {"name": "Microsoft.NETCore.App", "version": "%s"}}}\n' "${runtimes[0]##*/}" \
        >bank/bank.runtimeconfig.json
    program dotnet 'oneShot: true, cpus: 2, command: [dotnet, ./bank/bank.dll], environment: {DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: 1}'
    pack dotnet fail
}

# A replay repeats the setup, so initdb has a run of its own.
pack_postgres()
{
    cat >initdb.sh <<'END'
initdb --username=postgres --auth=trust --no-locale --wal-segsize=1 --no-sync data
echo 'CREATE TABLE kv (key bigint PRIMARY KEY, value bigint, list bigint[])' | postgres --single -D data postgres
echo 'host all all all trust' >>data/pg_hba.conf
rm -r data/base/1 data/base/4
exec sleep infinity
END
    program initdb 'command: [sh, -e, ./initdb.sh], requires: {postgres: postgresql}'
    squall replay initdb.yaml --allow-processes --seed 1 --set time.limit=1m --set time.cpuLimit=1h --until 50s --node n1 \
        --copy-files cluster >"$log" 2>&1
    scenario postgres.yaml <<'END'
time: {warmup: 0s, limit: 600ms}
system:
  model: process
  nodes: 1
  options:
    protocol: postgres
    setup: [sh, -ec, 'cp -R "$0" data && chmod -R u=rwX,go= data', ./cluster/data]
    command: [postgres, -D, data, -k, /tmp, -h, 0.0.0.0, -B, 4MB, --synchronous_commit=off, --recovery_init_sync_method=syncfs]
    ready: {log: ready to accept connections}
load: {writes: {rate: 100/s, workload: {recordCount: 1000}}}
faults: [{name: blackout, kind: NodeChaos, action: power-loss, at: 350ms, duration: 50ms}]
checks: [{always: no-lost-acked-write}]
END
    pack postgres fail
}

# The thread that writes ZooKeeper's log dies if a sync fails.
# One server without the recipe's setup starts the JVM only once.
pack_zookeeper()
{
    variant zookeeper "$servers/zookeeper.yaml" <<'END'
time: {limit: 1s}
system:
  groups:
    zk:
      nodes: 1
      options: {setup: null, command: [java, "@jvm.options", zoo.cfg]}
    app: {options: {copies: 1}}
faults: [{name: eio, kind: IOChaos, action: fault, methods: [fsync], selector: {node: zk-1}, at: 500ms, duration: 400ms}]
checks: [{always: {name: logging, command: 'grep -q SyncThread /proc/*/task/*/comm', selector: {node: zk-1}, every: 400ms}}]
END
    pack zookeeper fail
}

# start VERSION:CPU NAME...: replays the bundles in a guest, in the background. Its results go to the directory VERSION:CPU.
start()
{
    local kernel
    if ! kernel=$("$guest" kernel amd64 "${1%:*}" 2>"$log"); then
        skip "Linux ${1%:*}" 'the kernel is unavailable'
        return
    fi
    started+=("$1")
    GUEST_SECONDS=7200 "$guest" run disk.img "$kernel" "${1#*:}" "$work/$1" >"$1.log" 2>&1 <<END &
for name in ${*:2}; do
    squall replay /bundles/\$name.tar --allow-processes --reruns 0 --program-log --format json=/out/\$name.json >/out/\$name.log 2>&1
    echo "\$name: exit status \$?"
done
END
}

# check GUEST NAME FILTER...
check()
{
    cat "$1.log" "$1/$2.log" >"$log" 2>&1
    if [ -s "$1/$2.json" ]; then check_json "$2 in $1" . "$1/$2.json" "${@:3}"; else bad "$2 in $1 has no result"; fi
}

started=()
packed=()
mkdir -p root/bundles root/usr/local/bin
for subject in "${subjects[@]}"; do
    "pack_$subject"
done
"$guest" copy root "$squall_path" "${squall_path%/*}"/{squall-load,libvoidstar.so} /usr/lib/x86_64-linux-gnu/{libarchive.so.13,libdw.so.1}
ln -s "$squall_path" root/usr/local/bin/squall
"$guest" image amd64 root disk.img 2>"$log"
case $? in
0) ;;
77) guests=() && skip guests 'the kernel is unavailable, or its BusyBox' ;;
*) guests=() && bad 'the disk image is made' ;;
esac

for pair in "${guests[@]}"; do
    start "$pair" "${packed[@]}"
done
# QEMU's default CPU has no XSAVE. It gets a smaller virtual CPU, so the digest differs, but the program must run.
old=5.10:qemu64
[ ${#guests[@]} -eq 0 ] || [ "${packed[0]:-}" != machine ] || start $old machine
wait

for pair in "${started[@]}"; do
    if [ "$pair" = $old ]; then
        check $old machine '.verdict == "pass"'
        continue
    fi
    for name in "${packed[@]}"; do
        check "$pair" "$name" '.identical' '.verdict == "pass" or (.verdict == "fail" and .failure_recurred)'
    done
done
finish
