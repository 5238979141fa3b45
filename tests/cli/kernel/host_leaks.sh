#!/bin/bash
# The host does not show through in runs of programs, and other CPU features are no nondeterminism.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------------------- files of the host
mkdir app
cp "$root/tests/process/host_files.py" app/
echo 'x = 1' >app/helper.py
python3 -m compileall -q app/helper.py
ln app/host_files.py app/second-name
chmod 666 app/host_files.py
ln -s /dev/urandom app/random
ln -s /proc/uptime app/uptime
ln -s "$(ldd /bin/sh | sed -n 's/.*libc\.so\.6 => \([^ ]*\).*/\1/p')" app/libc
cat >app/host.yaml <<'END'
squall: 2
name: host
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: none, command: [python3, -S, ./host_files.py]}}
checks: [{always: process.runs}]
seeds: 1
END
expect_outcome 0 "[claims(\"unmet\") | .name, .observed] | length == 2 and all(contains(\"$work/app/uptime\"))" -- \
    squall run app/host.yaml -j1 --allow-processes --recheck 100%

# ---------------------------------------------------------------------------------------------- doctor
chmod 755 .
# A row of doctor's table has a variation and a result. Only an identical run has a number of records.
same='  +[a-z ]+\([0-9]+ [a-z]+\)$'
expect 0 "directory$same" "squall-load$same" "seccomp [a-z]+$same" 'overlayfs  ' 'tmpfs  ' ' user  ' '^deterministic' -- \
    squall doctor app/host.yaml --allow-processes
is_on_tmpfs=$(grep -Ec "tmpfs$same" "$log")
is_other_user=$(grep -Ec " user$same" "$log")
for variation in overlayfs tmpfs user; do
    grep -Eq " $variation$same" "$log" || skip "doctor's variation $variation" 'the host cannot provide it'
done
expect 0 '! user  ' -- squall doctor tiny.yaml --allow-processes

# squall passes a host file's permission bits, but the host decides who may read it.
sed 's|\[python3.*\]|[sh, -c, "read -r x <'"\$0"'; sleep 100", ./secret]|' app/host.yaml >app/secret.yaml
echo secret >app/secret
chmod 600 app/secret
if [ "$is_other_user" -eq 1 ]; then
    expect 4 ' user +DIFFERS' "directory$same" -- squall doctor app/secret.yaml --allow-processes
    chmod 700 app
    expect 0 ' user  .* 65534 ' '^deterministic: .* [123] ' -- \
        squall doctor app/secret.yaml --allow-processes
fi
# The copy on tmpfs leaves out FIFOs.
if [ "$is_on_tmpfs" -eq 1 ]; then
    mkfifo app/fifo
    sed 's|\[python3.*\]|[sh, -c, "[ -p '"\$0"' ] \&\& sleep 100", ./fifo]|' app/host.yaml >app/fifo.yaml
    expect 4 'tmpfs +DIFFERS' '!NONDETERMINISM' -- squall doctor app/fifo.yaml --allow-processes
    holds 'the mount is private' [ -p app/fifo ]
fi

# ---------------------------------------------------------------------------------------------- CPU features
sed 's|\[python3.*\]|[sleep, "100"]|; s/name: host/name: cpu/' app/host.yaml >cpu.yaml
run_cpu()
{
    squall run cpu.yaml -j1 --allow-processes "$@"
}

# change DIRECTORY SQL
change()
{
    sqlite3 "$1/results.sqlite" "$2"
}

other_digest="UPDATE run SET trace_hash='0123456789abcdef'"
# Bit 0 is AES.
other_cpu="UPDATE input SET state=state+1-2*(state&1) WHERE path='/proc/cpuinfo'; UPDATE input SET set_id=1; UPDATE run_input SET set_id=1"
expect 0 -- run_cpu
cp -r out/cpu here
change out/cpu "$other_digest"
expect_replay 4 '.cause == "unknown"' 'all(.differences[]; .kind == "instruction")' -- squall replay cpu.yaml --allow-processes
change out/cpu "$other_cpu"
cp -r out/cpu there
expect_replay 0 'is({identical: false, nondeterministic: false})' '[.differences[].kind] == ["cpu"]' -- squall replay cpu.yaml --allow-processes
shows ' aes$'
expect 0 @changed-cpu ' 1 ' -- squall merge merged here there
expect_outcome 0 '.nondeterministic == 0' -- squall gate merged
expect 0 @changed-cpu ' aes\)' -- run_cpu --recheck 100%
simulated 1 out/cpu
expect_replay 0 .identical -- squall replay cpu.yaml --allow-processes
# Results of earlier versions have no features.
change out/cpu "DELETE FROM input WHERE path='/proc/cpuinfo'"
expect_replay 0 .identical -- squall replay cpu.yaml --allow-processes
expect 0 '!@changed-cpu' -- run_cpu
simulated 0 out/cpu

finish
