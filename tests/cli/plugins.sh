#!/bin/bash
# Plugins that crash, hang, cannot be loaded or call libc.
# shellcheck disable=SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

plugin -o foreign.so "$root/tests/plugins/foreign.c"
plugin -o symbol.so -DWITHOUT_SYMBOL "$root/tests/plugins/foreign.c"
plugin -o shorter.so -DSHORTER "$root/tests/plugins/foreign.c"
plugin -o boot.so -DWITHOUT_BOOT "$root/tests/plugins/foreign.c"
plugin -o nothing.so -DNOTHING "$root/tests/plugins/foreign.c"
plugin -o older.so "$root/tests/plugins/version-3/older.c"

# ---------------------------------------------------------------------------------------------- code that breaks
# What ends a process is a finding of its node; the run goes on.
for how in segfault:crash:SIGSEGV overflow:crash:SIGSEGV double-free:crash:SIGABRT exit:exit:7; do
    reason=${how#*:}
    how=${how%%:*}
    expect 1 "✗ never +$reason \\.+ failed in 1" "^ *$reason: .*n1 .*: (request|deeper) in broken.so" 'seed 0x0000000000000002 --expect-hash [0-9a-f]{16}$' \
        '[0-9]+ connection-refused' '^FAIL \(exit 1\)' -- squall run broken.yaml --set system.options.how=$how --out "b-$how"
    line=$(sed -n 's/^ *\(squall replay .*\)/\1/p' "$log" | head -n 1)
    expect 1 "seed 0x0000000000000002: fail, $reason" "FAIL   $reason at .*, n1: " 'digest matches the stored digest' -- sh -c "$line"
done
expect 1 'stack overflow in n1' -- squall run broken.yaml --set system.options.how=overflow --out b-overflow
expect 0 '^PASS' -- squall run broken.yaml --set 'expect.violated=["crash:SIGSEGV"]' --out expected-crash
expect 1 'process.restarted \.+ hit in 1 run' -- squall run broken.yaml --set 'system.host.restart={delay: 100ms}' \
    --set 'checks=[{sometimes: {probe: process.restarted}}]' --out restarted
# One that never comes back holds up all others: there is no run to go on with.
for how in loop block; do
    expect 1 '9 of 9' '^ *hang$' 'seed 0x0000000000000002$' '^FAIL \(exit 1\)' -- \
        squall run broken.yaml --set system.options.how=$how --out "b-$how"
    if [ $how != block ]; then
        line=$(sed -n 's/^ *\(squall replay .*\)/\1/p' "$log" | head -n 1)
        expect 1 'seed 0x0000000000000002: error, hang' 'in the code of n1: [a-z_]+ in broken.so$' 'preceding events: squall replay' -- \
            sh -c "$line"
        before=$(sed -n 's/^  preceding events: \(squall replay .*\)/\1/p' "$log")
    fi
done
expect 0 'n1 +cpu' 'stopped' -- sh -c "$before"
# What a checker saw before is not lost with the process, nor with arms that hang after the run.
expect 1 'broken.never: the key came$' '✗ always +broken.never \.+ failed in 1' '✗ never +crash:SIGSEGV \.+ failed in 1' -- \
    squall run broken.yaml --set system.options.says=true --out s-segfault
expect 1 '9 of 9' '^ *hang, after broken.never: the key came$' '✗ always +broken.never \.+ failed in 1' -- \
    squall run broken.yaml --set system.options.how=loop --set system.options.says=true --out s-loop
line=$(sed -n 's/^ *\(squall replay .*\)/\1/p' "$log" | head -n 1)
expect 1 'error, hang' 'FAIL   broken.never at .*, event [0-9]+, n1: the key came' -- sh -c "$line"
expect 1 '✗ always +broken.never \.+ failed in 1' 'broken.never: the key came' -- \
    squall run broken.yaml --set system.options.how=always --out b-always

# ---------------------------------------------------------------------------------------------- plug-ins
# refused MODEL PATTERN
refused()
{
    expect 2 "^echo.yaml|--set" "$2" '^[0-9]+ error' -- squall run echo.yaml --set "system.model=$1" --out refused
}
refused ./gone.so "cannot read plugin '.*gone.so'"
refused ./tiny.yaml 'cannot load plugin .*invalid ELF header'
refused ./symbol.so 'symbol.so. does not export squall_plugin_v1'
abi=$(sed -n 's/^#define SQ_ABI_VERSION //p' "$root/sim/include/squall.h")
refused ./foreign.so "was built for ABI version $((abi + 41)), but this squall has version $abi; rebuild it"
refused ./shorter.so 'its struct sq_model has 16 bytes, expected [0-9]+; rebuild it'
refused ./boot.so 'the model needs at least a name and a boot function'
refused ./nothing.so 'squall_plugin_v1\(\) returned NULL'
expect 0 'echo  ./mine.so \(1\)' '^PASS' -- squall run echo.yaml --set 'faults=[]' --out plain
expect 0 'echo  ./older.so \(1\)' 'older.forgot \.+ hit in 4 runs' '^PASS' -- squall run echo.yaml \
    --set system.model=./older.so --set 'faults=[{name: it, kind: AppChaos, signal: forget, at: 1s}]' \
    --set 'checks=[{sometimes: {probe: older.forgot}}]' --out older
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
    expect 2 "mark.yaml:4:17: error: the plugin './mark.so' was not loaded because of --no-plugins" -- \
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
    expect 0 'no-lost-acked-write \.+ passed in 10 of 10' '^PASS' -- \
        squall run files.yaml --set system.options.with=$with --out files-$with
    expect 1 'was acknowledged at .* but read .* returned the older' '^FAIL' -- \
        squall run files.yaml --set system.options.with=$with --set system.options.sync=false --out files-lost-$with
done
natively expect 0 'deterministic' -- squall doctor files.yaml

finish
