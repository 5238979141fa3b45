# shellcheck shell=sh
# Shared setup for the command-line tests. Each topic script sources this file first and calls `finish` last.
# A topic runs in an empty temporary directory, with `squall` in PATH and the scenarios at the end of this file.
#   TOPIC.sh SQUALL MINE_SO
set -u
root=$(cd "$(dirname "$0")/../.." && pwd)
squall_path=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
mine=$(cd "$(dirname "$2")" && pwd)/$(basename "$2")
work=$(mktemp -d)
trap 'umount "$work/small" 2>/dev/null; rm -rf "$work"' EXIT
log=$work/log
topic=$(basename "$0" .sh)
passed=0
failed=0
skipped=0
export LC_ALL=C.UTF-8
export XDG_CACHE_HOME="$work/cache"
# Patterns match within a line, so summaries are not wrapped. answer.sh tests the default width.
export COLUMNS=1000
unset SQUALL_KEEP_ASLR GITHUB_ACTIONS
mkdir "$work/bin"
ln -s "$squall_path" "$work/bin/squall"
PATH=$work/bin:$PATH
cd "$work" || exit 2

good()
{
    passed=$((passed + 1))
}

# natively CASE...: skips a case that executes a program of the tested architecture, which an emulated squall cannot do.
natively()
{
    if [ -z "${EMULATED:-}" ]; then "$@"; else skip "$topic: one case" 'it cannot run under an emulator'; fi
}

# False on arm64, where squall is built without the model `process`.
has_programs()
{
    squall list models | grep -q '^process '
}

# Did the last command fail for that reason?
is_refused_program()
{
    grep -q "the model 'process' is not available" "$log" && ! has_programs
}

bad()
{
    if is_refused_program; then
        skip "$topic: one case" 'the build omits the model process'
        return
    fi
    failed=$((failed + 1))
    echo "FAIL $*"
    sed 's/^/     /' "$log" | tail -n 30
}

# skip TEXT REASON: counts one skipped case.
skip()
{
    skipped=$((skipped + 1))
    echo "$1: skipped: $2"
}

# expect STATUS PATTERN... -- COMMAND...: exit status, and lines of the output (both streams) that must be there, as
# extended regular expressions; `!pattern` must not be there.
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
    "$@" >"$log" 2>&1
    status=$?
    if [ "$status" -ne "$wanted" ]; then
        bad "$*: exit status $status, expected $wanted"
        return
    fi
    while IFS= read -r pattern; do
        case $pattern in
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

# holds TEXT COMMAND...: the command succeeds.
holds()
{
    text=$1
    shift
    if "$@" >"$log" 2>&1; then
        good
    else
        bad "$text"
    fi
}

# scenario FILE: stdin becomes a scenario; the head that all share comes first.
scenario()
{
    printf 'squall: 1\nname: %s\n' "$(basename "$1" .yaml)" >"$1"
    cat >>"$1"
}

plugin()
{
    ${CC:-cc} -std=c17 -O1 -fPIC -shared -I"$root/sim/include" "$@" || exit 2
}

digest_of()
{
    sed -n 's/.*results\.sqlite  digest \([0-9a-f]*\) .*/\1/p' "$1"
}

rows()
{
    python3 -c 'import sqlite3, sys
print(sqlite3.connect(sys.argv[1]).execute(sys.argv[2]).fetchone()[0])' "$1" "$2"
}

# files_store: builds files.so, a store that uses libc file calls, and writes files.yaml for it.
files_store()
{
    plugin -o files.so -D_GNU_SOURCE "$root/tests/plugins/files.c"
    scenario files.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system: {model: ./files.so, nodes: 1}
load:
  steady: {rate: 50/s, workload: {recordCount: 100}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, at: 2s, duration: 200ms}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1..10
END
}

# finish: prints the counts. The status is 0 when there was a case and none failed.
finish()
{
    echo "$passed passed, $failed failed$([ "$skipped" -eq 0 ] || echo ", $skipped skipped")"
    [ "$failed" -eq 0 ] && [ $((passed + skipped)) -gt 0 ]
}

# These topics test nothing but programs. Some of their sources compile only for x86-64.
case $topic in
programs* | ci_guide | client | differential | etcd | go | host_leaks | one_network | operate | placeholders | protocols | ready | \
    requires | setup | sockets | system_files | tested_software)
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
  steady: {rate: 50/s, workload: {recordCount: 20}}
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
  steady: {rate: 50/s, workload: {recordCount: 20}}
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
  steady: {rate: 20/s, workload: {recordCount: 400, requestDistribution: uniform}}
client: {count: 4, deadline: 1s, timeout: 500ms}
checks:
  - always: {consistency: linearizable}
seeds: 1..10
END
sed 's/broken/leaky/; s/how: segfault, key: 3/what: nothing/' broken.yaml >leaky.yaml
plugin -o broken.so "$root/tests/plugins/broken.c"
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
  writes: {rate: 100/s, workload: {updateProportion: 80%, recordCount: 50}}
  reads: {rate: 10/s, workload: {updateProportion: 0%, recordCount: 50}}
faults:
  - {name: kill, kind: NodeChaos, action: kill, every: {mean: 1s}, duration: 100ms}
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 6s, duration: 1s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: sqlite.integrity}
seeds: 1..8
END
