#!/bin/bash
# Pauses inside computation (the fault `stall`), and how a race explains itself: tests/process/pauses.c.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
exec </dev/null

source=$root/tests/process/pauses.c
cc=("${CC:-cc}" -O1 -pthread)
"${cc[@]}" -g -o pauses "$source" -ldl || exit 2
"${cc[@]}" -s -shared -fPIC -Wl,-soname,libpauses.so -o libpauses.so "$source" -ldl || exit 2
"${cc[@]}" -s -static -o static "$source" -ldl 2>/dev/null || exit 2
"${cc[@]}" -fno-asynchronous-unwind-tables -fno-unwind-tables -o bare "$source" -ldl || exit 2
"${cc[@]}" -o victims "$root/tests/process/pause_victims.c" || exit 2
cp "$root/tests/cli/shared/pauses.yaml" .

# run COMMAND [OPTION...]
run()
{
    squall run pauses.yaml --allow-processes --jobs 1 --restart --recheck 25% --set "system.options.command=[$1]" "${@:2}"
}
fixed=(--set system.options.environment.FIXED=1)
loses='all(.failures[].message; contains("wrong balance"))'
interference='[claims("interference").topic]'

# ---------------------------------------------------------------------------------------------- finding races
# The seeds that find a race depend on the layout of the code, and so on the compiler and libc.
for command in './pauses, threads' './pauses, processes' "./pauses, library, $PWD/libpauses.so" './static, threads' \
    './pauses, loop' 'sh, -c, exec ./pauses locks'; do
    expect_outcome 1 "$loses" "$interference == []" -- run "$command" --seed 1..100 --fail-fast
    expect 0 -- run "$command" "${fixed[@]}"
done
expect 0 -- run './pauses, threads' --set faults.stalls.pauses=false

# Without a table of functions, only calls of locks pause.
expect_outcome 1 "$loses" -- run './bare, locks'
expect_outcome 0 "$interference == [\"no-pause-points\"]" -- run './bare, threads'

expect_outcome 1 "$loses" -- run './bare, exit' --seed 1..30 --fail-fast
expect 0 -- run './bare, exit' --set faults.stalls.pauses=false

expect 0 -- run './pauses, own-code' "${fixed[@]}" --set faults.stalls.at=0s --set faults.stalls.percent=10%

# ---------------------------------------------------------------------------------------------- correct programs
calm=(--seed 1 --set faults.stalls.pauses=false)
expect 0 -- run './victims, tables'

# A copy of a breakpoint is no bug of the program, but its own trap is.
expect 0 -- run './victims, copy' "${calm[@]}"
expect_outcome 3 "$interference == [\"fatal-refusal\"]" -- run './victims, copy' --seed 1
expect_outcome 3 "$interference == [\"fatal-refusal\"]" -- run './victims, copy' "${calm[@]}" --coverage
expect 1 SIGTRAP -- run './victims, trap' --seed 1 --coverage

# Neither is a breakpoint that the program finds in its code.
visible="$interference == [\"visible-breakpoints\"]"
expect 0 -- run './victims, verify' "${calm[@]}"
expect_outcome 3 "$visible" -- run './victims, verify' --seed 1..2
advice_works visible-breakpoints run './victims, verify' --seed 1..2 --set 'faults[0].pauses=false'
expect_outcome 3 "$visible" -- run './victims, verify' "${calm[@]}" --coverage
expect 3 visible-breakpoints -- squall replay pauses.yaml --allow-processes --seed 1 --set 'system.options.command=[./victims, verify]'

# A thread spins while the holder of its lock is paused.
expect 0 -- run './victims, spin' "${calm[@]}"
expect_outcome 0 "$interference == []" -- run './victims, backoff' --seed 1..3 --recheck 100%
expect_outcome 3 "$interference == [\"fatal-refusal\"]" -- run './victims, watchdog' --seed 1
expect 1 SIGSEGV -- run './victims, crash' --seed 1
# A spin of about 100 ms can get either verdict, and a replay keeps the stored one.
run './victims, impatient' --seed 1 --recheck 0% --out impatient >/dev/null
for stored in fail:1 unknown:3; do
    sqlite3 impatient/results.sqlite "UPDATE run SET verdict='${stored%:*}'"
    expect "${stored#*:}" -- squall replay impatient --allow-processes --seed 1
done
expect 3 cpu-limit 'victims\+0x' -- run './victims, spin' --seed 1 --set time.cpuLimit=500ms

# ---------------------------------------------------------------------------------------------- the keys
check=(squall check pauses.yaml --allow-processes)
for place in pauses pauses+12 +0x12 ./pauses+0x12 pauses+0xg; do
    expect 2 @invalid-value -- "${check[@]}" --set "faults.stalls.pauseAt=$place"
done
expect 2 @conflicting-keys -- "${check[@]}" --set faults.stalls.pauseAt=pauses+0x12 --set faults.stalls.pauses=false
expect_outcome 3 'claim("stalls").gap == "nothing-exposed"' -- run './pauses, threads' --set faults.stalls.pauseAt=other+0x1200

# ---------------------------------------------------------------------------------------------- explanations
expect 1 -- run './pauses, threads'
expect 0 -- squall shrink out/pauses --allow-processes --jobs 1 --max-runs 60 --output shrunk.yaml
place=$(grep -Eo 'pauses\+0x[0-9a-f]+' shrunk.yaml)
holds 'shrink keeps one place' [ "$(wc -w <<<"$place")" -eq 1 ]
line=$(grep -n '/\* the race \*/' "$source" | cut -d: -f1)
replay=(squall replay shrunk.yaml --allow-processes)
expect 1 "deposit at pauses.c:$line, .*pauses\\+${place#*+}" 'work at pauses.c' -- "${replay[@]}"
number=$(sed -n 's/.*--pause \([0-9]*\).*/\1/p' "$log")
expect 2 @missing-prerequisite -- "${replay[@]}" --pause 1
expect 2 @conflicting-options -- "${replay[@]}" --gdb --pause 1 --until 1ms
expect 2 @no-match -- "${replay[@]}" --gdb --pause 100000
expect 1 "deposit at pauses.c:$line" -- squall replay pauses.yaml --allow-processes --seed 1 \
    --set "system.options.command=[sh, -c, '$PWD/pauses threads || touch lost; exec sleep 9']" --set system.options.oneShot=false \
    --set "faults.stalls.pauseAt=$place" --set "checks=[{always: {name: balance, command: 'test ! -e lost'}}]"
# A pause that stops the process's output ends early. Without output, squall cannot tell.
blocking=(--seed 1..2 --set "faults.stalls.pauseAt=$place" --set faults.stalls.percent=0.01% --set faults.stalls.maxDelay=100ms)
expect 0 -- run './pauses, writing' "${blocking[@]}"
expect 1 'a long pause' -- run './pauses, silent' "${blocking[@]}"

expect 0 -- "${replay[@]}" --pack race.tgz
expect 1 "deposit at pauses.c:$line" -- squall replay race.tgz --allow-processes

# gdb would spend most of its time on the debug files of libc.
export XDG_CONFIG_HOME=$work/config
mkdir -p config/gdb
echo 'set debug-file-directory' >config/gdb/gdbinit
expect 1 "^#0 .*deposit .*pauses.c:$line" -- "${replay[@]}" --pause "$number" --gdb-command 'backtrace 1' --gdb-command continue

# gdb's breakpoints and steps share instructions with squall's. The exit status would be 4 if they changed the run.
expect 0 'already hit 90 times' -- squall replay pauses.yaml --allow-processes --seed 1 "${fixed[@]}" --until 0 \
    --gdb-command 'tbreak work' --gdb-command 'break deposit' --gdb-command 'ignore 2 1000' --gdb-command continue \
    --gdb-command 'stepi 40' --gdb-command continue --gdb-command 'info breakpoints'

finish
