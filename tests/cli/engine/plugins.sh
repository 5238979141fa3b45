#!/bin/bash
# Plugins that crash, hang, cannot be loaded or call libc.
# shellcheck disable=SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

broken_plugin
plugin -o foreign.so "$root/tests/plugins/foreign.c"
plugin -o symbol.so -DWITHOUT_SYMBOL "$root/tests/plugins/foreign.c"
plugin -o shorter.so -DSHORTER "$root/tests/plugins/foreign.c"
plugin -o boot.so -DWITHOUT_BOOT "$root/tests/plugins/foreign.c"
plugin -o nothing.so -DNOTHING "$root/tests/plugins/foreign.c"
plugin -o older.so -DOLDER "$root/tests/plugins/foreign.c"

# ---------------------------------------------------------------------------------------------- code that breaks
# What ends a process is a finding of its node; the run goes on.
for how in segfault:crash:SIGSEGV overflow:crash:SIGSEGV double-free:crash:SIGABRT exit:exit:7; do
    reason=${how#*:}
    how=${how%%:*}
    expect_outcome 1 "check(\"$reason\").fail == 1" '.cells[0].unanswered["connection-refused"] > 0' \
        '.failures[0] | .seed == "0x0000000000000002" and (.message | test("n1 .*: (request|deeper) .* broken.so"))' \
        '.failures[0].replay | test("--expect-hash [0-9a-f]{16}$")' -- squall run broken.yaml --set system.options.how=$how --out "b-$how"
    snapshot "$how" grep -Eom 1 "^ +$reason: [^:]*"
    expect_replay 1 ".identical and .reason == \"$reason\"" -- typed "$(grep -om 1 'squall replay .*' "$log")"
    shows "FAIL   $reason .*, n1: "
done
expect 0 '^PASS' -- squall run broken.yaml --set 'expect.violated=["crash:SIGSEGV"]' --out expected-crash
expect_outcome 1 'check("process.restarted").runs == 1' -- squall run broken.yaml --set 'system.host.restart={delay: 100ms}' \
    --set 'checks=[{sometimes: {probe: process.restarted}}]' --out restarted
# What a checker saw before is not lost with the process.
seen='check("broken.never").fail == 1 and claim("broken.never").message == "the key came"'
expect_outcome 1 "$seen" 'check("crash:SIGSEGV").fail == 1' -- squall run broken.yaml --set system.options.says=true --out s-segfault
expect_outcome 1 "$seen" -- squall run broken.yaml --set system.options.how=always --out b-always

# ---------------------------------------------------------------------------------------------- plug-ins
# refused MODEL PATTERN
refused()
{
    expect 2 @invalid-plugin "^echo.yaml|--set" "$2" '^[0-9]+ error' -- squall run echo.yaml --set "system.model=$1" --out refused
}
refused ./gone.so "gone.so'"
refused ./tiny.yaml 'invalid ELF header'
refused ./symbol.so 'symbol.so.* squall_plugin_v1'
abi=$(sed -n 's/^#define SQ_ABI_VERSION //p' "$root/sim/include/squall.h")
refused ./foreign.so "ABI .* $((abi + 41)), .* $abi\b"
refused ./shorter.so 'sq_model .* 16\b'
refused ./boot.so ' name .* boot '
refused ./nothing.so 'squall_plugin_v1\(\) .* NULL'
expect 0 'echo  ./mine.so \(1\)' '^PASS' -- squall run echo.yaml --set 'faults=[]' --out plain
refused ./older.so "older.so.* 17, .* 18 .* $abi\b.* rebuild"
mkdir deeper
cp echo.yaml mine.so deeper
expect 1 'no-lost-acked-write' -- squall run deeper/echo.yaml --out deeper/out

# a plug-in runs code as soon as it is opened; this one would leave a file
cat >mark.c <<'END'
#include <fcntl.h>
#include <unistd.h>
__attribute__((constructor)) static void mark(void)
{
    close(open("marked", O_CREAT | O_WRONLY, 0600));
}
END
plugin -o mark.so "$root/models/example/echo.c" mark.c
sed 's/mine.so/mark.so/' echo.yaml >mark.yaml
for command in check run replay 'predict --simulate' 'map --load 1/s..2/s/2 --trigger 1s..2s/2' 'tip --load 1/s' \
    'hysteresis --load 1/s..3/s/3' 'recovery --load 1/s'; do
    # shellcheck disable=SC2086 # the words of a command
    expect 2 "mark.yaml:4:17: error: .*'./mark.so'.* --no-plugins" -- \
        squall $command mark.yaml --no-plugins
done
natively expect 2 'mark.yaml:4:17: error: .* --no-plugins' -- squall doctor mark.yaml --no-plugins
holds 'a refused plug-in is not opened' [ ! -e marked ]
expect 0 'valid' -- squall check --no-plugins tiny.yaml
expect 0 'valid' -- squall check mark.yaml
holds 'check opens a plug-in' [ -e marked ]

# ---------------------------------------------------------------------------------------------- ordinary calls of a plug-in
files_store
for with in descriptor stream; do
    expect 0 '✓ always +no-lost-acked-write .* 10 [a-z]+ 10 ' '^PASS' -- \
        squall run files.yaml --set system.options.with=$with --out files-$with
    expect 1 '✗ always +no-lost-acked-write ' '^FAIL' -- \
        squall run files.yaml --set system.options.with=$with --set system.options.sync=false --out files-lost-$with
done
natively expect 0 'deterministic' -- squall doctor files.yaml

# ---------------------------------------------------------------------------------------------- a plugin with a main function
plugin -o program.so -D_GNU_SOURCE "$root/tests/plugins/program.c"
scenario program.yaml <<'END'
time: {warmup: 0s, limit: 6s}
system: {model: ./program.so, nodes: 2, host: {cores: 1, outOfMemory: fail}}
load:
  steady: {rate: 50/s, workload: {recordCount: 100}}
faults:
  - {name: kill, kind: NodeChaos, action: kill, mode: one, at: 3s, duration: 200ms}
checks:
  - sometimes: {probe: program.again}
seeds: 1..4
END
expect_outcome 0 '[.checks[] | [.name, .runs]] == [["program.again", 4]]' -- squall run program.yaml
expect 0 'deterministic' -- squall doctor program.yaml
plugin -o outside.so -D_GNU_SOURCE -DOUTSIDE "$root/tests/plugins/program.c"
expect 2 "error: .*: fork, socket; .*'allowCalls: \[fork, socket\]'" -- \
    squall doctor program.yaml --set system.model=./outside.so
expect 0 '^PASS' -- squall run program.yaml --set system.model=./outside.so --set 'system.allowCalls=[socket, fork]' --out outside
sed 's/program.so/outside.so/' program.yaml >outside.yaml
expect 2 @unsimulated-call ': fork, socket' -- squall check outside.yaml
expect 0 ': valid' -- squall check outside.yaml --set 'system.allowCalls=[socket, fork]'

finish
