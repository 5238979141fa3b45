#!/bin/sh
# Runs one or more test suites. The last line is `N passed, N failed`, followed by `, N skipped` if tests were skipped. The exit
# status is 0 only when something passed and nothing failed. CONTRIBUTING.md lists the make targets and their times.
#   check.sh SUITE...
#     quick   unit tests, golden digests, layers and sizes
#     main    those, and every feature through the command line, with one release build
#     extra   other compilers, sanitizers, lints, planted bugs, generated and statistical tests, packaging, job schedulers
#     emulated  a cross build in the directory $EMULATED, for tests/arm64.sh
set -u
cd "$(dirname "$0")/.."
make_quiet='make --no-print-directory'
jobs=$(nproc)
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
log=$out/log
PATH=$PATH:$PWD/build/servers/bin # of `make servers`
# Campaigns that are meant to fail would annotate the job that runs the tests.
unset GITHUB_ACTIONS

# step NAME COMMAND...: one test.
step()
{
    name=$1
    shift
    started=$(date +%s)
    if "$@" >"$log" 2>&1; then
        echo 1 0 >>"$out/tally"
        echo "ok    $name ($(($(date +%s) - started)) s)"
    else
        echo 0 1 >>"$out/tally"
        echo "FAIL  $name: $*"
        tail -n 60 "$log" | sed 's/^/      /'
    fi
}

# counted NAME COMMAND...: a runner whose last line counts its own tests.
counted()
{
    name=$1
    shift
    started=$(date +%s)
    "$@" >"$log" 2>&1
    status=$?
    last=$(tail -n 1 "$log")
    if echo "$last" | grep -Eq '^[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$'; then
        good=$(echo "$last" | cut -d' ' -f1)
        bad=$(echo "$last" | cut -d' ' -f3)
        skipped=$(echo "$last" | cut -d' ' -f5)
    else
        good=0
        bad=1
        skipped=0
    fi
    [ "$status" -eq 0 ] || [ "$bad" -gt 0 ] || bad=1
    [ $((good + bad + ${skipped:-0})) -gt 0 ] || bad=1
    echo "$good" "$bad" "$skipped" >>"$out/tally"
    if [ "$bad" -eq 0 ]; then
        echo "ok    $name: $last ($(($(date +%s) - started)) s)"
        grep ': skipped: ' "$log" | sed 's/^/      /'
        grep '^not run' "$log" | sed 's/^/      /'
    else
        echo "FAIL  $name: $*"
        grep -v '^ok' "$log" | tail -n 80 | sed 's/^/      /'
    fi
}

# in_parallel FIRST SECOND: runs two functions of this script side by side, as many tests use only one core.
in_parallel()
{
    rm -f "$out/second.done"
    (
        log=$out/log.second
        "$2"
        touch "$out/second.done"
    ) >"$out/second" 2>&1 &
    "$1"
    wait
    cat "$out/second"
    [ -e "$out/second.done" ] || step "$2 ran to its end" false
}

build_release()
{
    step 'release build, gcc -O2, no warnings' $make_quiet -j"$jobs" WERROR=1 all "$@"
}

quick_tests()
{
    counted 'unit tests' tests/units.sh build/release/unit
    counted 'golden digests' tests/golden/golden.sh check $squall
    counted 'layers and sizes' tests/tidy/tidy.sh build/release layers sizes symbols top names writes wording
}

main_first()
{
    quick_tests
    counted 'scenarios meet their expectations' tests/scenarios.sh $squall
}

main_second()
{
    counted 'files of other tools become scenarios' tests/import/import.py $squall
    counted 'commands and links of the manual' tests/docs.py $squall
    counted 'command line' env JOBS="$jobs" tests/cli.sh $squall build/release/mine.so
}

# Both functions start with the tests that use one core and end with tests that use all, so no core is idle at the end.
extra_first()
{
    counted 'every cell of the shipped sweeps replays' tests/replays.py $squall
    counted 'golden digests in the other builds' tests/golden/golden.sh check build/clang/release/squall build/debug/squall
    counted 'every key takes effect or is reported' tests/keys/keys.py $squall
    counted 'no check passes a broken store' $make_quiet WERROR=1 matrix
    counted 'planted bugs are found' tests/bugs/bugs.sh $squall
    counted 'unit tests with sanitizers' tests/units.sh build/debug/unit
}

extra_second()
{
    counted 'shards on GNU parallel, Slurm and Kubernetes' tests/machines.sh $squall
    counted 'installed, packed and removed' tests/package.sh $squall
    counted 'builds that omit models, and arm64 sources' tests/omitted.sh build/release
    step 'parser under mutation' build/debug/fuzz 600 1 scenarios
    counted 'real servers fail and pass as expected' tests/servers.sh $squall
    counted 'as many collapse by chance as theory says' python3 tests/theory/collapse.py $squall light
    counted 'equal builds compare as equal' python3 tests/theory/baseline.py $squall light
    counted 'as long away after a cut as real nodes' python3 tests/calibration/check.py $squall
    counted 'failover times match real clusters' tests/calibration/failover.py check $squall
    counted 'saturation matches real servers' tests/calibration/saturation.py check $squall
    counted 'the resync loop matches real Redis' tests/calibration/resync.py check $squall
    counted 'headers and lints' tests/tidy/tidy.sh build/release headers lints
}

emulated_tests()
{
    counted 'unit tests' tests/units.sh "$EMULATED/emulated/unit"
    counted 'golden digests' tests/golden/golden.sh check "$EMULATED/emulated/squall"
    counted 'the example of the README' tests/docs.py "$EMULATED/emulated/squall" README.md
    counted 'plugins' env JOBS="$jobs" tests/cli.sh "$EMULATED/emulated/squall" "$EMULATED/release/mine.so" plugins file_calls file_system
}

squall=build/release/squall
: >"$out/tally"
for suite in "$@"; do
    case $suite in
    quick)
        build_release build/release/unit
        quick_tests
        ;;
    main)
        build_release build/release/unit
        in_parallel main_first main_second
        ;;
    extra)
        build_release planted build/release/bench
        # Full debug information takes a fifth of the build time. The sanitizers need only line numbers.
        step 'debug build, ASan and UBSan' $make_quiet -j"$jobs" MODE=debug WERROR=1 CFLAGS=-g1 \
            all build/debug/unit build/debug/fuzz
        step 'build with clang -O2' $make_quiet -j"$jobs" CC=clang BUILD=build/clang WERROR=1 CFLAGS=-g0 all
        in_parallel extra_first extra_second
        ;;
    emulated) emulated_tests ;;
    *) step "unknown suite '$suite'" false ;;
    esac
done
awk '{ passed += $1; failed += $2; skipped += $3 }
    END { print passed + 0 " passed, " failed + 0 " failed" (skipped > 0 ? ", " skipped " skipped" : "")
          exit failed > 0 || passed == 0 }' "$out/tally"
