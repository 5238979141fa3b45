#!/bin/bash
# The host does not show through in runs of programs, and other CPU features are no nondeterminism.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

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
expect 0 "first call was for .$work/app/uptime" "!outside the node's directory" -- \
    squall run app/host.yaml -j1 --allow-processes --recheck 100%

# ---------------------------------------------------------------------------------------------- doctor
chmod 755 .
expect 0 'another working directory +same' 'a larger squall-node.so +same' \
    'seccomp filter +same' 'on overlayfs +(same|not varied: [a-z/])' \
    'directory on tmpfs +(same|not varied: [a-z])' 'another user +(same|not varied: [a-z])' '^deterministic' -- \
    squall doctor app/host.yaml --allow-processes
is_on_tmpfs=$(grep -c 'on tmpfs  *same' "$log")
is_other_user=$(grep -c 'another user  *same' "$log")
sed -n 's/^  \(.*[^ ]\)  *not varied: /not run: doctor with \1: /p' "$log"
expect 0 '!another user' -- squall doctor tiny.yaml --allow-processes

# squall passes a host file's permission bits, but the host decides who may read it.
sed 's|\[python3.*\]|[sh, -c, "read -r x <'"\$0"'; sleep 100", ./secret]|' app/host.yaml >app/secret.yaml
echo secret >app/secret
chmod 600 app/secret
if [ "$is_other_user" -eq 1 ]; then
    expect 4 'another user +DIFFERS' 'another working directory +same' -- squall doctor app/secret.yaml --allow-processes
    chmod 700 app
    expect 0 'another user +not varied: user 65534 cannot read the scenario' 'but [123] variations? (was|were) not possible' -- \
        squall doctor app/secret.yaml --allow-processes
fi
# The copy on tmpfs leaves out FIFOs.
if [ "$is_on_tmpfs" -eq 1 ]; then
    mkfifo app/fifo
    sed 's|\[python3.*\]|[sh, -c, "[ -p '"\$0"' ] \&\& sleep 100", ./fifo]|' app/host.yaml >app/fifo.yaml
    expect 4 'on tmpfs +DIFFERS' -- squall doctor app/fifo.yaml --allow-processes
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
    python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1] + "/results.sqlite").executescript(sys.argv[2])' "$@"
}

other_digest="UPDATE run SET trace_hash='0123456789abcdef'"
# Bit 0 is AES.
other_cpu="UPDATE input SET state=state+1-2*(state&1) WHERE path='/proc/cpuinfo'; UPDATE input SET set_id=1; UPDATE run_input SET set_id=1"
expect 0 -- run_cpu
cp -r out/cpu here
change out/cpu "$other_digest"
expect 4 'NONDETERMINISM' '!CPU features' -- squall replay cpu.yaml --allow-processes
change out/cpu "$other_cpu"
cp -r out/cpu there
expect 0 'CPU features differ from those of the stored run.*: this CPU (lacks|adds) aes$' '!NONDETERMINISM' -- \
    squall replay cpu.yaml --allow-processes
expect 0 'CPU features differ between the machines, and 1 run has' -- squall merge merged here there
expect 0 '!NONDETERMINISM' -- squall gate merged
expect 0 'CPU features differ \(this CPU (lacks|adds) aes\); rerunning 1 stored run' '!NONDETERMINISM' -- run_cpu --recheck 100%
expect 0 'digest matches' -- squall replay cpu.yaml --allow-processes
# Results of earlier versions have no features.
change out/cpu "DELETE FROM input WHERE path='/proc/cpuinfo'"
expect 0 'digest matches' -- squall replay cpu.yaml --allow-processes
expect 0 '!rerunning' -- run_cpu

finish
