#!/bin/bash
# Crashes and hangs of real programs name their thread, function and line. An interrupted replay keeps its logs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if [ -n "${EMULATED:-}" ] || ! has_programs; then
    skip "$topic" 'the build omits the model process'
    finish
    exit
fi

source=$root/tests/process/crashing.c
"${CC:-cc}" -D_GNU_SOURCE -g -O0 -pthread -o crashing "$source" || exit 2
scenario crashing.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system:
  model: process
  nodes: 1
  options: {protocol: none, command: [./crashing, idle]}
checks:
  - always: {invariant: process.runs}
seeds: 1
END
line_of() { grep -n "/\* $1 \*/" "$source" | cut -d: -f1; }
# at FUNCTION MARK: a filter for a thread.
at() { echo "any(.frames[]; .function == \"$1\" and .line == $(line_of "$2") and (.file | endswith(\"crashing.c\")))"; }
with() { squall "$1" crashing.yaml --allow-processes --out "out/$2" "--set=system.options.command=[./crashing, \"$2\"]" "${@:3}"; }

# ----------------------------------------------------------------------------------------------------------------- crashes
expect_replay 0 '.stacks == []' -- with replay idle
for how in null handled; do
    expect_replay 1 '.stacks[0] | .kind == "crash" and .node == "n1" and .signal == "SIGSEGV" and .address == "0x10"' \
        ".stacks[0].threads[0] | $(at store null) and any(.frames[]; .function == \"main\")" -- with replay $how
done
expect_replay 1 '.stacks[0] | .signal == "SIGABRT" and .address == null' ".stacks[0].threads[0] | $(at give_up abort)" -- \
    with replay abort
expect_replay 1 '.stacks[0].threads[0].frames[1:100] | all(.function == "recurse")' -- with replay overflow
expect_outcome 1 "[.. | .stack? | strings] | any(contains(\"crashing.c:$(line_of null)\"))" -- with run null
expect_replay 1 '.identical' -- with replay null

# Debug information changes neither the digest nor the verdict.
digest=$(jq -r .digest "$json")
mv crashing whole
strip -o crashing whole
expect_replay 1 ".digest == \"$digest\"" '.stacks[0].threads[0].frames[0] | .module == "crashing" and .function == null' -- \
    with replay null --out none
mv whole crashing

"$root/scenarios/compose/make-image.sh" oci crashing "$PWD/crashing" >/dev/null || exit 2
expect_replay 1 ".stacks[0].threads[0] | $(at store null)" -- \
    with replay image --set system.options.image=./oci:crashing --set 'system.options.command=[crashing, "null"]'

# ------------------------------------------------------------------------------------------------------------------- hangs
expect_replay 1 '.stacks | length == 1' '.stacks[0] | .kind == "hang" and (.threads | map(.deadlocked) == [true, true])' \
    '.stacks[0].threads | .[0].owner == .[1].tid and .[1].owner == .[0].tid and map(.lock) == ["journal", "accounts"]' \
    ".stacks[0].threads | (.[0] | $(at transfer transfer)) and (.[1] | $(at audit audit))" -- with replay deadlock
expect_replay 1 '.stacks[0] | .kind == "not-ready" and all(.threads[]; .deadlocked)' -- \
    with replay deadlock --set 'system.options.ready={port: 80}' --set system.options.readyTimeout=2s
expect_outcome 1 "[.. | .stack? | strings] | any(contains(\"crashing.c:$(line_of transfer)\"))" -- with run deadlock
expect_replay 0 '.stacks[0] | .kind == "requested" and .at_ns <= 50000000' \
    '.stacks[0].threads[0] | .state == "call" and .call == "clock_nanosleep"' -- with replay idle --until 50ms --stacks
expect 3 'n1 in spin at crashing.c' 'port 8080' -- \
    with run spin --set time.cpuLimit=300ms --set 'system.options.ready={port: 8080}'

# ----------------------------------------------------------------------------------------------------------- interruptions
# interrupt SIGNAL: sends it to a replay once its program has used 0.2 s of CPU time in its loop.
interrupt()
{
    python3 - "$1" "$squall_path" <<'END'
import signal, subprocess, sys, time
child = subprocess.Popen([sys.argv[2], "replay", "crashing.yaml", "--allow-processes", "--program-log",
                          "--set=system.options.command=[./crashing, spin]"],
                         preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
while child.poll() is None:
    times = subprocess.run(["ps", "-o", "pid=", "--ppid", str(child.pid)], capture_output=True, text=True).stdout.split()
    try:
        if any(int(open(f"/proc/{pid}/stat").read().rsplit(")", 1)[1].split()[11]) >= 20 for pid in times):
            child.send_signal(getattr(signal, sys.argv[1]))
            break
    except OSError:
        pass
    time.sleep(0.05)
status = child.wait()
sys.exit(128 - status if status < 0 else status)
END
}
expect 130 'last words' 'spin at .*crashing.c' -- interrupt SIGINT
expect 143 'last words' 'spin at .*crashing.c' -- interrupt SIGTERM

finish
