# shellcheck shell=bash
# Shared setup for the command-line tests. Each topic script sources this file first and calls `finish` last.
# A topic runs in an empty temporary directory, with `squall` in PATH and the scenarios at the end of this file.
#   AREA/TOPIC.sh SQUALL MINE_SO
set -u
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=tests/lib.sh
. "$root/tests/lib.sh"
squall_path=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
mine=$(cd "$(dirname "$2")" && pwd)/$(basename "$2")
work=$(mktemp -d)
trap 'umount "$work/small" 2>/dev/null; rm -rf "$work"' EXIT
log=$work/log
json=$work/.last.json
diagnostics=$work/.diagnostics.json
topic=$(basename "$0" .sh)
snapshots=$root/tests/cli/snapshots/$topic.txt
export LC_ALL=C.UTF-8
# Go keeps its compiled packages in the user's cache, and squall gets an empty one.
export GOCACHE=${XDG_CACHE_HOME:-${HOME:-$work}/.cache}/go-build
export XDG_CACHE_HOME="$work/cache"
# Patterns match within a line, so summaries are not wrapped. answer.sh tests the default width.
export COLUMNS=1000
unset SQUALL_DIAGNOSTICS SQUALL_KEEP_ASLR GITHUB_ACTIONS
mkdir "$work/bin" "$work/.snapshots"
ln -s "$squall_path" "$work/bin/squall"
PATH=$work/bin:$PATH
cd "$work" || exit 2

# natively CASE...: skips a case that executes a program of the tested architecture, which an emulated squall cannot do.
natively()
{
    if [ -z "${EMULATED:-}" ]; then "$@"; else skip "$topic: one case" 'it cannot run under an emulator'; fi
}

# unsanitized CASE...: skips a case whose plugin crashes, because AddressSanitizer would end squall.
unsanitized()
{
    if [ -z "${ASAN_OPTIONS:-}" ]; then "$@"; else skip "$topic: one case" 'it cannot run with sanitizers'; fi
}

# is_x86 TEXT: on another CPU, it reports a skip and fails.
is_x86()
{
    [ "$(uname -m)" = x86_64 ] || { skip "$1" 'the host cannot run x86-64 code' && false; }
}

# False if squall is built without the model `process`.
has_programs()
{
    squall list models | grep -q '^process '
}

# Did the last command fail for that reason?
is_refused_program()
{
    grep -q "'process'" "$log" && ! has_programs
}

bad()
{
    if is_refused_program; then
        skip "$topic: one case" 'the build omits the model process'
        return
    fi
    report_failure "$@"
}

# has_diagnostic [!]@ID[=SUGGESTION]: each item of the JSON array has its own line.
has_diagnostic()
{
    local name=${1#*@} item
    item="\"id\":\"${name%%=*}\","
    case $name in
    *=) item+='.*"suggestion":null}' ;;
    *=*) item+=".*\"suggestion\":\"${name#*=}\"}" ;;
    esac
    grep -q "$item" "$diagnostics"
    case $?$1 in
    0@* | '1!@'*) grep -q "^MISTAKE(.*\"${name%%=*}\"" "$root/sim/base/mistakes.def" ;;
    *) false ;;
    esac
}

# with_details COMMAND...: adds --details to each `squall run`, `gate` and `compare` that the command or shell function calls.
# `expect` and `expect_outcome` use it, so their patterns and snapshots see all sections. `command squall` prints the default
# summary, and so does a squall that another program starts, such as `env`.
with_details()
{
    local status
    # shellcheck disable=SC2317 # the command calls it
    squall()
    {
        if [[ ${1:-} =~ ^(run|gate|compare)$ && ! " $* " =~ \ (-q[a-z0-9]*|--quiet|--record-only)\  ]]; then
            set -- "$1" --details "${@:2}"
        fi
        command squall "$@"
    }
    "$@"
    status=$?
    unset -f squall
    return "$status"
}

# expect STATUS PATTERN... -- COMMAND...: exit status, and lines of the output (both streams) that must be there, as
# extended regular expressions; `!pattern` must not be there. A pattern matches data, such as names, places and numbers.
# It never quotes a sentence of squall. `@ID` requires an error or warning with that identifier (docs/reference/errors.md).
# `@ID=NAME` also requires that suggestion, and `@ID=` requires that there is none. The file $diagnostics has them as JSON.
expect()
{
    wanted=$1
    shift
    : >patterns
    while [ "$1" != -- ]; do
        printf '%s\n' "$1" >>patterns
        shift
    done
    shift
    if [[ $'\n'$(<patterns) =~ $'\n'!?@ ]]; then
        rm -f "$diagnostics"
        SQUALL_DIAGNOSTICS=$diagnostics with_details "$@" >"$log" 2>&1
    else
        with_details "$@" >"$log" 2>&1
    fi
    status=$?
    if [ "$status" -ne "$wanted" ]; then
        bad "$*: exit status $status, expected $wanted"
        return
    fi
    while IFS= read -r pattern; do
        case $pattern in
        @* | '!@'*)
            if ! has_diagnostic "$pattern"; then
                bad "$*: '$pattern' does not hold for $(grep -Eo '"(id|suggestion)":"[^"]*"' "$diagnostics" | xargs)"
                return
            fi
            ;;
        '!'*)
            if grep -Eq -e "${pattern#!}" "$log"; then
                bad "$*: '${pattern#!}' is there"
                return
            fi
            ;;
        *)
            if ! grep -Eq -e "$pattern" "$log"; then
                bad "$*: no '$pattern'"
                return
            fi
            ;;
        esac
    done <patterns
    good
}

# check_json TEXT SUBJECT FILE FILTER...: reports one case. Each jq filter, applied to SUBJECT, must yield `true` and nothing
# else. One process evaluates all filters, because jq starts slowly.
check_json()
{
    local text=$1 subject=$2 file=$3 filter program='' problems
    shift 3
    for filter; do
        program+="${program:+, }(try ([$subject | ($filter)] | unique) catch .)"
    done
    if problems=$(jq -rs -L "$root/tests/cli" --arg work "$work" --arg root "$root" 'include "lib";
        if length != 1 then "not one JSON document" else .[0] | ['"${program:-empty}"'] | to_entries[] | select(.value != [true]) |
            "\($ARGS.positional[.key]) yields \(.value)" end' --args "${@/#/ }" 2>&1 <"$file") && [ -z "$problems" ]; then
        good
    else
        bad "$text:$problems"
    fi
}

# json FILE FILTER...: each jq filter is true for the JSON in FILE. Filters can use $work, $root and the functions of lib.jq.
# The log stays as it is, so a snapshot can follow.
json()
{
    check_json "$1" . "$@"
}

# run_for_json stdout|file SUBJECT STATUS FILTER... -- COMMAND...
run_for_json()
{
    local place=$1 subject=$2 wanted=$3 filters=()
    shift 3
    while [ "$1" != -- ]; do
        filters+=("$1")
        shift
    done
    shift
    rm -f "$json"
    if [ "$place" = file ]; then with_details "$@" --format "json=$json"; else "$@" >"$json"; fi >"$log" 2>&1
    status=$?
    [ "$place" = file ] || cat "$json" >>"$log"
    if [ "$status" -eq "$wanted" ]; then
        check_json "$*" "$subject" "$json" "${filters[@]}"
    else
        bad "$*: exit status $status, expected $wanted"
    fi
}

# expect_json STATUS FILTER... -- COMMAND...: exit status, and filters for the JSON on standard output, which stays in $json.
expect_json()
{
    run_for_json stdout . "$@"
}

# expect_outcome STATUS FILTER... -- COMMAND...: appends `--format json=$json` to a `squall run` or `squall gate`, and applies
# the filters to the only outcome. The log has the text summary, so the same run serves `shows` and `snapshot`.
expect_outcome()
{
    run_for_json file outcome "$@"
}

# shows PATTERN...: the patterns of `expect`, for the output of the last command.
shows()
{
    cp "$log" "$work/.shown"
    expect 0 "$@" -- cat "$work/.shown"
}

# Replaces text that depends on the host or the build. Seeds, which start with 0x, stay.
mask()
{
    sed -E -e "s|$work|WORK|g; s|$root|ROOT|g" -e 's/\b[0-9a-f]{16}\b/DIGEST/g' \
        -e 's/\b(squall|sqlite|SQLite|libraft|raft|glibc|Linux) [0-9]+(\.[0-9]+)+[-+~.a-z0-9]*/\1 VERSION/g' \
        -e 's/[0-9.]+ ?(ms|s|min|h)( of)? (wall|CPU)/TIME\2 \3/g; s/ +$//' -e '/^ +[0-9]+\/[0-9]+  [0-9]+ [a-z]+\/s/d' \
        -e '/[0-9]% .*seedsPerBoot: /d; /^  CPU time +[0-9.]+ s  /d'
}

# no_numbers: a filter for snapshots of runs whose figures depend on the host's SQLite, libraft or programs.
no_numbers()
{
    sed -E -e "s|$work|WORK|g; s/(▁|▂|▃|▄|▅|▆|▇|█)+/CHART/" \
        -e 's/\b0x[0-9a-f]+/SEED/g; s/\b[0-9a-f]{16}\b/DIGEST/g; s/\b[0-9]+([.,][0-9]+)*(e[-+]?[0-9]+)?/N/g; s/([^ ])  +/\1  /g'
}

# about PATTERN: a filter for snapshots. It keeps the distinct matching lines, without their numbers.
about()
{
    grep -E -e "$1" | no_numbers | uniq
}

# answer: a filter for snapshots. It keeps the answer of a summary, without its numbers.
answer()
{
    grep -A2 ' × ' | sed -n '3s/^  //p' | no_numbers
}

# answer_and_table: a filter for a summary. It omits the failures' messages and the warnings, which depend on the host.
answer_and_table()
{
    awk -v RS= 'seen >= 1 && seen <= 4 && !/^  (FAILED|UNDECIDED|(NOT )?TESTED|warning)|squall re|--details/; seen || / × / { seen++ }
        END { sub(/.*\n/, ""); print }' | no_numbers
}

# stored_snapshot NAME: prints a section of the topic's snapshot file, and fails if there is none.
stored_snapshot()
{
    [ -f "$snapshots" ] && awk -v head="=== $1" '/^=== / { on = $0 == head; found += on; next } on; END { exit !found }' "$snapshots"
}

# snapshot NAME [FILTER-COMMAND...]: the output of the last command, filtered and masked, equals the section `=== NAME` of
# snapshots/TOPIC.txt. SQUALL_UPDATE_SNAPSHOTS=1 rewrites the file instead. A filter must not quote squall's sentences either,
# and must leave some text. For a pipeline, use a function or `sh -c`.
snapshot()
{
    snapshot_name=$1
    snapshot_file=$work/.snapshots/$1
    shift
    [ $# -gt 0 ] || set -- cat
    if [ -e "$snapshot_file" ]; then
        bad "snapshot $snapshot_name: the name is used twice"
        return
    fi
    if is_refused_program; then
        bad "snapshot $snapshot_name"
        return
    fi
    "$@" <"$log" | mask | awk '{ sub(/^=== /, " &"); print }' >"$snapshot_file"
    echo "$snapshot_name" >>"$work/.snapshots/.order"
    if [ ! -s "$snapshot_file" ]; then
        bad "snapshot $snapshot_name: there is no text"
    elif [ -n "${SQUALL_UPDATE_SNAPSHOTS:-}" ]; then
        good
    elif ! stored_snapshot "$snapshot_name" >"$work/.snapshots/.stored"; then
        bad "snapshot $snapshot_name is missing; run \`make snapshots\`"
    elif diff -u "$work/.snapshots/.stored" "$snapshot_file" >"$work/.snapshots/.diff"; then
        good
    else
        bad "snapshot $snapshot_name differs; if that is intended, run \`make snapshots\`
$(tail -n +3 "$work/.snapshots/.diff")"
    fi
}

# finish_snapshots SKIPPED: rewrites the topic's snapshot file, or reports its stale sections. If cases were skipped, sections
# that were not compared may belong to them, so they are kept.
finish_snapshots()
{
    touch "$work/.snapshots/.order"
    snapshots_unused=$([ ! -f "$snapshots" ] || sed -n 's/^=== //p' "$snapshots" | grep -Fxv -f "$work/.snapshots/.order")
    if [ -z "${SQUALL_UPDATE_SNAPSHOTS:-}" ]; then
        [ -z "$snapshots_unused" ] || [ "$1" -gt 0 ] || bad "stale snapshots; run \`make snapshots\`: $snapshots_unused"
        return
    fi
    { cat "$work/.snapshots/.order" && [ "$1" -gt 0 ] && echo "$snapshots_unused"; } | sort | while IFS= read -r name; do
        [ -n "$name" ] || continue
        echo "=== $name"
        cat "$work/.snapshots/$name" 2>/dev/null || stored_snapshot "$name"
    done >"$work/.snapshots/.new"
    if [ -s "$work/.snapshots/.new" ]; then cp "$work/.snapshots/.new" "$snapshots"; else rm -f "$snapshots"; fi
}

# scenario FILE: stdin becomes a scenario; the head that all share comes first.
scenario()
{
    printf 'squall: 2\nname: %s\n' "$(basename "$1" .yaml)" >"$1"
    cat >>"$1"
}

plugin()
{
    ${CC:-cc} -std=c23 -O1 -fPIC -shared -I"$root/sim/include" "$@" || exit 2
}

compile()
{
    ${CC:-cc} -D_GNU_SOURCE -O1 "$@" || exit 2
}

# `run` and `replay` simulate the programs of s.yaml. A topic that needs another file or other flags redefines them.
run()
{
    squall run s.yaml --allow-processes --restart --jobs 1 --recheck 0% "$@"
}

replay()
{
    squall replay s.yaml --allow-processes --seed 1 --program-log "$@"
}

# digest_of FILE: the digest of the results in a saved summary.
digest_of()
{
    sed -n 's/.*results\.sqlite .*\b\([0-9a-f]\{16\}\)\b.*/\1/p' "$1"
}

# run_digest FILE: the digest of the run in the saved output of a replay.
run_digest()
{
    grep -Eom 1 '\b[0-9a-f]{16},' "$1" | tr -d ,
}

# rows FILE QUERY: prints the first row.
rows()
{
    sqlite3 -batch -init /dev/null -cmd '.timeout 5000' -nullvalue None "$1" "$2" | awk 'NR == 1; END { exit NR == 0 }'
}

# stored DIRECTORY QUERY [VALUE]: the query's first row is VALUE, by default 1.
stored()
{
    local value
    value=$(rows "$1/results.sqlite" "$2" 2>&1)
    if [ "$value" = "${3:-1}" ]; then good; else bad "$2: '$value', expected '${3:-1}'"; fi
}

# expect_replay STATUS FILTER... -- COMMAND...: like expect_outcome, for `squall replay`.
expect_replay()
{
    run_for_json file . "$@"
}

# replays_doubt WORD: the replay command of this doubt in the last outcome must give UNKNOWN for the same reason.
replays_doubt()
{
    local line
    line=$(jq -r --arg word "$1" 'first(.outcomes[0].claims[] | select(.topic == $word)).replay' "$json")
    expect_replay 3 ".reason == \"$1\"" -- eval "$line"
}

# advice_works WORD COMMAND...: this `squall run` follows the advice of the doubt, which therefore goes away.
advice_works()
{
    rm -f "$json"
    "${@:2}" --format "json=$json" >"$log" 2>&1
    json "$json" "[.outcomes[0].claims[] | select(.topic == \"$1\")] == []" '.outcomes[0].cells[0].runs > 0'
}

# typed LINE [ARGUMENT...]: runs a command that squall has printed, with further arguments.
typed()
{
    sh -c "${1:?} \"\$@\"" sh "${@:2}"
}

# interference_files: copies the scenarios of tests/cli/interference, and builds their programs.
interference_files()
{
    cp "$root"/tests/cli/interference/* .
    ${CC:-cc} -o helper helper.c || exit 2
    ${CC:-cc} -pthread -fno-asynchronous-unwind-tables -fno-unwind-tables -o bare "$root/tests/process/pauses.c" -ldl || exit 2
    ${CC:-cc} -pthread -o deadlocks "$root/tests/process/deadlocks.c" || exit 2
    ${CC:-cc} -pthread -o locks "$root/tests/process/locks.c" || exit 2
    ${CC:-cc} -o http-server "$root/tests/cli/http/server.c" || exit 2
    sh "$root/scenarios/compose/make-image.sh" oci box busybox >/dev/null || exit 2
}

# renders SVG...: librsvg draws each file without a complaint, and nothing lies outside its frame.
renders()
{
    local picture
    if ! command -v rsvg-convert >/dev/null; then
        skip "$topic: rendering" 'rsvg-convert is not installed'
        return
    fi
    for picture; do
        expect 0 '!.' -- rsvg-convert --width 200 --output "$work/.rendered.png" "$picture"
    done
    expect 0 '!.' -- "$root/tests/docs/overflow.py" "$@"
}

# broken_plugin: builds broken.so for broken.yaml.
broken_plugin()
{
    plugin -o broken.so "$root/tests/plugins/broken.c"
}

# simulated COUNT DIRECTORY: the last `squall run` with these results simulated COUNT runs, and reused the others.
simulated()
{
    local count
    count=$(sqlite3 "$2/results.sqlite" 'SELECT runs FROM shard ORDER BY shard_id DESC LIMIT 1')
    if [ "$count" = "$1" ]; then good; else bad "$count runs were simulated, expected $1"; fi
}

# cause CHECK: a filter for snapshots. It keeps the check's first message in a summary, up to any quoted JSON.
cause()
{
    grep -m1 -o " $1: .*" | sed 's/ *{.*//' | no_numbers
}

# bad_reply SNAPSHOT PATTERN... -- COMMAND...: a campaign violates process.replies, for the reason in the snapshot.
bad_reply()
{
    expect 1 ' process.replies: ' "${@:2}"
    snapshot "$1" cause process.replies
}

# files_store: builds files.so, a store that uses libc file calls, and writes files.yaml for it.
files_store()
{
    plugin -o files.so -D_GNU_SOURCE "$root/tests/plugins/files.c"
    scenario files.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system: {model: ./files.so, nodes: 1}
load:
  steady: {rate: 50/s, arrivals: poisson, workload: {recordCount: 100}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, at: 2s, duration: 200ms}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1..10
END
}

finish()
{
    finish_snapshots "${case_counts[skip]}"
    report_end
}

# These topics test nothing but programs.
case $topic in
programs* | ci_guide | client* | clusters* | compose | container* | differential | durability | etcd* | first_boot | gdb* | go | \
    host_leaks | http | image_results | ipv6 | networks | one_network | operate | placeholders | protocols* | ready | requires | \
    services | setup | shared_volumes | sockets | system_files | templates | tested_software | traffic* | virtual_addresses | \
    async_io | holes | measured_order* | pod_limits | short_io | tcp | watchdog)
    if ! has_programs; then
        skip "$topic" 'the build omits the model process'
        finish
        exit
    fi
    ;;
esac

# ---------------------------------------------------------------------------------------------- files for all that follows
scenario tiny.yaml <<'END'
time: {warmup: 0s, limit: 2s, window: 100ms}
system: {model: sqlite-single, nodes: 1}
load:
  steady: {rate: 50/s, arrivals: poisson, workload: {recordCount: 20}}
client: {count: 4, deadline: 1s, timeout: 500ms}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}
seeds: 1..4
END
cp "$mine" mine.so
scenario echo.yaml <<'END'
time: {warmup: 0s, limit: 3s, window: 100ms}
system: {model: ./mine.so, nodes: 1}
load:
  steady: {rate: 50/s, arrivals: poisson, workload: {recordCount: 20}}
client: {count: 4, deadline: 1s, timeout: 500ms}
faults:
  - {name: kill, kind: NodeChaos, action: kill, mode: one, at: 1s, duration: 200ms}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1..4
END
scenario broken.yaml <<'END'
time: {warmup: 0s, limit: 2s, cpuLimit: 1s, window: 100ms}
system: {model: ./broken.so, nodes: 1, allowCalls: [pause], options: {how: segfault, key: 3}}
load:
  steady: {rate: 20/s, arrivals: poisson, workload: {recordCount: 400, requestDistribution: uniform}}
client: {count: 4, deadline: 1s, timeout: 500ms}
checks:
  - always: {consistency: linearizable}
seeds: 1..10
END
sed 's/broken/leaky/; s/how: segfault, key: 3/what: nothing/' broken.yaml >leaky.yaml
sed 's/name: tiny/name: thresholds/' tiny.yaml >thresholds.yaml
cat >>thresholds.yaml <<'END'
thresholds:
  latency: ["p(99) < 250ms", "p(50) < 1us"]
  goodput: ["rate > 10/s"]
sweep: {load.steady.rate: [40/s, 60/s]}
END
scenario lossy.yaml <<'END'
time: {warmup: 1s, limit: 9s}
system: {model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: normal}}
load:
  writes: {rate: 100/s, arrivals: poisson, workload: {updateProportion: 80%, recordCount: 50}}
  reads: {rate: 10/s, arrivals: poisson, workload: {updateProportion: 0%, recordCount: 50}}
faults:
  - {name: kill, kind: NodeChaos, action: kill, every: {mean: 1s}, duration: 100ms}
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 6s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
seeds: 1..8
END
