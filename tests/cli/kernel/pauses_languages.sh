#!/bin/bash
# Pauses inside computation in stripped programs of other toolchains. pauses.sh tests the rest.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/shared/pauses.yaml" .

# finds COMMAND: the race needs pauses, and the repaired program passes with them.
finds()
{
    local run=(squall run pauses.yaml --allow-processes --jobs 1 --restart --recheck 25% --set "system.options.command=[$1]")
    expect_outcome 1 'all(.failures[].message; contains("wrong balance"))' 'none(claims("interference"))' -- "${run[@]}"
    expect 0 -- "${run[@]}" --set system.options.environment.FIXED=1
    expect 0 -- "${run[@]}" --set faults.stalls.pauses=false
}

if command -v go >/dev/null; then
    CGO_ENABLED=0 go build -ldflags=-s -o pauses-go "$root/tests/process/pauses.go" || exit 2
    finds ./pauses-go
else
    skip go 'it is not installed'
fi

if command -v musl-gcc >/dev/null; then
    musl-gcc -O1 -s -pthread -o pauses-musl "$root/tests/process/pauses.c" || exit 2
    musl-gcc -O1 -s -shared -fPIC -o libpauses.so "$root/tests/process/pauses.c" || exit 2
    finds './pauses-musl, threads'
    finds "./pauses-musl, library, $PWD/libpauses.so"
else
    skip musl-gcc 'it is not installed'
fi

finish
