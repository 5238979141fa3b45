#!/bin/bash
# A crash in any part of squall ends the command with status 5, and is never a finding about the tested code.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

broken_plugin
if [ -n "${EMULATED:-}" ] || ! has_programs; then
    skip "$topic" 'the build omits the model process'
    finish
    exit
fi

# plant FILE FUNCTION HOW: copies the build to crashing/, and overwrites the start of a function there.
plant()
{
    rm -rf crashing out
    mkdir crashing
    cp "$squall_path" "$(dirname "$squall_path")"/squall-load crashing/
    python3 - "crashing/$1" "$2" "$3" <<'END' || exit 2
import os, re, subprocess, sys
path, function, how = sys.argv[1:]
listing = subprocess.run(["objdump", "-dF", "--disassemble=" + function, path], capture_output=True, text=True).stdout
offset = int(re.search(rf"<{function}> \(File Offset: (\w+)\)", listing)[1], 16)
with open(path, "r+b") as file:
    file.seek(offset)
    # A store to the address 0, or an invalid instruction.
    codes = {"x86_64": ("c604250000000000", "0f0b"), "aarch64": ("090080d23f010039", "00000000")}
    file.write(bytes.fromhex(codes[os.uname().machine][how == "trap"]))
END
}

scenario program.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options: {protocol: none, command: [sh, -c, 'echo up; sleep 10']}
checks:
  - always: {invariant: process.runs}
seeds: 1
END
expect 0 '^PASS' '!@internal-error' -- squall run program.yaml --allow-processes

# The parser, the engine below a plugin, the engine between events, a checker, and the process of the command itself.
for function in yaml_load:check net_answer:run world_run:run judge_finish:run outcome_judge:run; do
    plant squall "${function%:*}" null
    expect 5 "SIGSEGV.* ${function%:*}" '!^FAIL' -- crashing/squall "${function#*:}" echo.yaml
done
snapshot in-the-command
plant squall world_run null
sed 's|rate: 50/s|utilization: 50%|' tiny.yaml >loaded.yaml
expect 5 'SIGSEGV.* world_run' -- crashing/squall run loaded.yaml
for function in launch_begin log_write; do
    plant squall $function null
    for command in run 'replay --seed 1'; do
        # shellcheck disable=SC2086 # the command has arguments
        expect 5 "SIGSEGV.* $function" '!^FAIL' -- crashing/squall $command program.yaml --allow-processes
    done
done
for place in squall-load:elf_map:null squall-load:trap_begin:null squall-load:task_begin:null \
    squall-load:scheduler_account:null squall-load:sys_clock_nanosleep:trap; do
    IFS=: read -r file function how <<<"$place"
    plant "$file" "$function" "$how"
    expect 5 '@internal-error' '!^FAIL' -- crashing/squall run program.yaml --allow-processes
done

# The tested code's own crashes remain findings.
expect 1 '^FAIL' 'crash:SIGSEGV in break_down|crash:SIGSEGV in request' -- squall run broken.yaml --seed 1..10
sed 's/mine\.so/tail.so/' echo.yaml >tail.yaml
for place in IN_LIBC AT_ZERO; do
    plugin -O2 -D$place -o tail.so "$root/tests/plugins/tail_call.c"
    expect 1 '^FAIL' 'crash:SIGSEGV' -- squall run tail.yaml --restart
done
sed 's/sleep 10/kill -SEGV $$/' program.yaml >dying.yaml
expect 1 '^FAIL' 'process\.runs' -- squall run dying.yaml --allow-processes
finish
