#!/bin/bash
# Pauses inside copies, and inside writes to Go's maps. Go 1.24 and later test the Swiss maps.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
exec </dev/null

sed 's/percent: 30%/percent: 5%/' "$root/tests/cli/shared/pauses.yaml" >pauses.yaml
source=$root/tests/process/pause_copies.c

# run COMMAND [OPTION...]
run()
{
    squall run pauses.yaml --allow-processes --jobs 1 --restart --recheck 25% --set "system.options.command=[$1]" "${@:2}"
}
names_limits='any(.tested[]; .topic == "pauses")'

# finds MESSAGE COMMAND [OPTION...]: the race is found, and the program passes with a lock.
finds()
{
    expect_outcome 0 "$names_limits" 'none(claims("interference"))' -- run "${@:2}" --seed 1..3 --set system.options.environment.FIXED=1
    expect_outcome 1 "all(.failures[].message; contains(\"$1\"))" -- run "${@:2}" --seed 1..400 --fail-fast
}

# ---------------------------------------------------------------------------------------------- copies
compile -g -O1 -fno-builtin -pthread -o copies "$source"
for mode in busy memset memmove memcpy; do
    finds 'torn record' "./copies, $mode"
done
expect_outcome 0 "$names_limits | not" -- run './copies, memcpy' --set faults.stalls.pauses=false
expect 0 -- run './copies, exact' --seed 1..2 --set time.limit=1min --set faults.stalls.duration=1min

compile -O2 -s -D_FORTIFY_SOURCE=2 -pthread -o fortified "$source"
finds 'torn record' './fortified, memcpy'
finds 'torn record' './fortified, memset'

if [ "$(uname -m)" = x86_64 ]; then
    inline=(--set system.options.environment.INLINE=1)
    finds 'torn record' './copies, memcpy' "${inline[@]}"
    expect 0 -- run './copies, exact' "${inline[@]}" --seed 1..2 --set time.limit=1min --set faults.stalls.duration=1min
    for flag in -fno-plt -Wl,-z,ibtplt -static; do
        compile -O2 -s "$flag" -pthread -o linked "$source"
        finds 'torn record' './linked, memcpy'
    done
fi

if command -v musl-gcc >/dev/null; then
    musl-gcc -O1 -s -pthread -o musl "$source" || exit 2
    finds 'torn record' './musl, memcpy'
else
    skip musl-gcc 'it is not installed'
fi

# ---------------------------------------------------------------------------------------------- maps
if command -v go >/dev/null; then
    CGO_ENABLED=0 go build -ldflags=-s -o maps "$root/tests/process/pause_maps.go" || exit 2
    for mode in busy delete collect; do
        finds 'concurrent map writes' "./maps, $mode"
    done
    finds 'concurrent map read and map write' './maps, read'

    # The place of such a pause is the program's call.
    CGO_ENABLED=0 go build -o maps "$root/tests/process/pause_maps.go" || exit 2
    call=$(go tool objdump -s '^main\.' maps | awk '/CALL runtime\.mapassign\(/ {print $2}')
    expect 1 -- run './maps, read' --set "faults.stalls.pauseAt=maps+$call" --fail-fast
    expect 1 "runtime\\.mapassign .*maps\\+$call" -- squall replay out/pauses --allow-processes
else
    skip go 'it is not installed'
fi

finish
