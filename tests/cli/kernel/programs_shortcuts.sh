#!/bin/bash
# Patched system calls and lookahead make programs faster, and change nothing else.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! is_x86 "$topic"; then
    finish
    exit
fi
${CC:-cc} -O1 -D_GNU_SOURCE -o patched "$root/tests/process/patched.c" || exit 2
${CC:-cc} -O1 -D_GNU_SOURCE -static -o static "$root/tests/process/patched.c" || exit 2
cat >patched.yaml <<'END'
squall: 2
name: patched
time: {warmup: 0s, limit: 600ms}
system: {model: process, nodes: 1, options: {command: [./patched, stay], protocol: none}}
load: {app: {rate: 1/s}}
accept: [untested-load]  # the load only keeps the run going
faults: [{name: pause, kind: NodeChaos, action: pause, mode: all, at: 450ms, duration: 50ms}]
checks: [{always: process.runs}]
seeds: 1..2
END
expect 0 'as on Linux, 0 sites' -- ./patched
expect 0 'as on Linux, 5 sites' -- squall replay patched.yaml --allow-processes --program-log \
    --set 'system.options.command=[./static, stay]'
squall replay patched.yaml --allow-processes --program-log >printed
expect 0 'as on Linux, 5 sites' -- cat printed

# squall prints each line at the time that the program has read, and the pause stops the program on time.
# shellcheck disable=SC2016
expect 0 '^[0-9]{3} lines, 0 at another time, 0 in the pause$' -- awk '$3 == "clock" {
        lines++; late += $1 != $4; paused += $4 > 0.45 && $4 < 0.5}
    END {print lines " lines, " late " at another time, " paused " in the pause"}' printed
digest=$(sed -n 's/^  digest \([0-9a-f]*\),.*/\1/p' printed)
expect 0 'clock_nanosleep' -- squall replay patched.yaml --allow-processes --log all --expect-hash "$digest"

# Two nodes run ahead of each other. Their 20,000 sleeps need few context switches, and no datagram is late.
${CC:-cc} -O1 -D_GNU_SOURCE -pthread -o ahead "$root/tests/process/ahead.c" || exit 2
cat >ahead.yaml <<'END'
squall: 2
name: ahead
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 2
  options: {command: [./ahead, "${{index}}", "${{others}}"], protocol: none, probes: {triggered: trigger}}
network: {default: {latency: 500us, jitter: 0s}}
checks: [{always: process.runs}]
END
cat >switches.py <<'END'
import resource, subprocess, sys
subprocess.run(sys.argv[1:], stdout=open("printed", "w"), check=True)
usage = resource.getrusage(resource.RUSAGE_CHILDREN)
print(usage.ru_nvcsw + usage.ru_nivcsw)
END
expect 0 -- test "$(python3 switches.py squall replay ahead.yaml --allow-processes --program-log)" -lt 15000
# shellcheck disable=SC2016
expect 0 '^2$' -- awk '$3 == "received" && $4 > 150 && $5 < 530 {nodes++} END {print nodes}' printed

# A fault that one node triggers reaches the other one without the latency of the network.
squall replay ahead.yaml --allow-processes --program-log >printed --set 'faults=[{name: pause, kind: NodeChaos,
    action: pause, selector: {node: n2}, duration: 5ms, when: {probe: triggered, again: true}}]'
# shellcheck disable=SC2016
expect 0 '^10 0$' -- awk '$3 == "trigger" {at = $4} $3 == "paused" {pauses++; late += $4 > at} END {print pauses, late}' printed

# A node also runs ahead after it has sent over TCP, and loopback data needs no switch. n1 makes 10,000 writes to n2 and
# as many to itself. A response would be late if the node ran too far.
${CC:-cc} -O1 -D_GNU_SOURCE -pthread -o streams "$root/tests/process/ahead_tcp.c" || exit 2
# shellcheck disable=SC2016
streams=(squall replay ahead.yaml --allow-processes --set 'system.options.command=[./streams, "${{index}}"]')
expect 0 -- test "$(python3 switches.py "${streams[@]}" --program-log)" -lt 24000
# shellcheck disable=SC2016
expect 0 '^100 1 10000$' -- awk '$3 == "responses" {print $4, ($5 >= 1000 && $5 < 1050), $6}' printed
digest=$(sed -n 's/^  digest \([0-9a-f]*\),.*/\1/p' printed)
expect 0 'nanosleep' -- "${streams[@]}" --log all --expect-hash "$digest"

# A write must not see a timeout that the program sets after a later write to itself, or after a sleep.
cat >order.py <<'END'
import socket, sys, time
listener = socket.create_server(("", 7000))
if sys.argv[1] == "1":
    time.sleep(0.1)
    remote, near = (socket.create_connection((host, 7000)) for host in ("n2", "127.0.0.1"))
    remote.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    for pause in (0.1, 0.02):
        time.sleep(pause)
        remote.send(b"x")
    remote.send(b"x")
    eval(sys.argv[2])
    remote.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 5)
else:
    time.sleep(0.6)
    print("got", len(listener.accept()[0].recv(9)), flush=True)
time.sleep(9)
END
for between in "near.send(b'x')" 'time.sleep(0.0001)'; do
    expect 0 'got 3$' -- squall replay ahead.yaml --allow-processes --program-log --set network.default.latency=30ms \
        --set "system.options.command=[python3, -S, ./order.py, \"\${{index}}\", \"$between\"]"
done

# Python accepts the caches of installed modules. /proc/self/stat keeps its content, however often it is open.
cat >files.py <<'END'
import os, sys, time
compiled = []
sys.addaudithook(lambda event, arguments: event == "compile" and compiled.append(arguments))
import colorsys
files = [os.open("/proc/self/stat", os.O_RDONLY) for _ in range(6)]
texts = []
for file in files:
    os.nice(1)
    texts.append(os.read(file, 1000))
kept = sum(os.pread(file, 1000, 1) == text[1:] and not os.read(file, 1) for file, text in zip(files, texts))
is_cached = os.path.exists(colorsys.__cached__)
print("files", len(compiled) == (not is_cached), len(set(texts)), kept, flush=True)
time.sleep(9)
END
expect 0 'files True 6 6' -- squall replay patched.yaml --allow-processes --program-log \
    --set 'system.options.command=[python3, -S, ./files.py]'

finish
