#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# The entrypoint of the test's images. It runs a script, or a command with its arguments, which can use these functions.
# The test reads the lines `@ FACT=VALUE`.
set -f

say() { echo "@ $1=$2"; }

# fact NAME COMMAND...: the command's output on one line.
fact() {
    name=$1 && shift
    value=$("$@" 2>/dev/null) || value="$value (failed)"
    # shellcheck disable=SC2086
    set -- $value
    say "$name" "$*"
}

# is NAME COMMAND...: whether the command succeeds.
is() {
    name=$1 && shift
    if "$@"; then say "$name" yes; else say "$name" no; fi
}

await() { until "$@" >/dev/null 2>&1; do sleep 0.5; done; }

# Ends the facts of a service that keeps running.
stay() {
    say end yes
    while :; do sleep 1000 & wait $!; done
}

# The number of this start, as counted in a file.
count() { echo >>"$1" && wc -l <"$1"; }

owner() { stat -c '%u:%g %a' "$@"; }
create() { probe write "$1" 0; }
variables() { env | grep -v -E '^(HOSTNAME|PWD|SHLVL|_|ANTITHESIS_.*)=' | sort; }
status() { sed -n "s/^$1:\\s*//p" /proc/self/status; }
kibibytes() { echo $(($(stat -f -c '%b * %S' "$1") / 1024)); }
words() { printf '[%s]' "$@"; }

execute_in() {
    printf '#!/bin/sh\necho ok\n' >"$1/program" && chmod +x "$1/program" && probe execute "$1/program"
}

serve() { probe serve "${3:-0.0.0.0}" "${2:-80}" "$1" & }
ask() { probe connect "$1" "${2:-80}" 15000; }
answers() { [ "$(probe connect "$1" "${3:-80}" 1000)" = "$2" ]; }
known() { [ "$(probe resolve "$1")" != unknown-name ]; }
addresses() { probe resolve "$1" | grep -c '\.'; }
has_addresses() { [ "$(addresses "$1")" = "$2" ]; }
interfaces() { sed -n 's/^ *\([a-z0-9]*\):.*/\1/p' /proc/net/dev | grep -E '^(lo|eth)' | sort; }

# What a key could change by accident. The project needs a service `peer`.
basics() {
    fact user id
    fact directory pwd
    fact variables variables
    fact capabilities status CapEff
    fact root-writable create /file
    fact input probe read -
    is terminal test -t 1
    await answers peer peer
    fact peer ask peer
}

if [ $# = 1 ]; then eval "$1"; else "$@"; fi
say end yes
