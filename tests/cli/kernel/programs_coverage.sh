#!/bin/bash
# squall run --coverage: the functions that no run entered, and the files of gcov and Go.
# shellcheck source=tests/cli/lib.sh disable=SC2016 # the node's shell expands the variables
. "$(dirname "$0")/../lib.sh"

cat >part.c <<'END'
int used(int value) { return value + 1; }
int unused(int value) { return value - 1; }
END
cat >app.c <<'END'
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
#define CALLED __attribute__((noinline))
int used(int value);
int small(int value) { return value * 3; }
static int inner(void) { return puts("inner"); }
CALLED int never(void) { return inner(); }
CALLED int heads(void) { return puts("heads"); }
CALLED int tails(void) { return puts("tails"); }
CALLED int child(void) { return puts("child"); }
CALLED int late(void) { return puts("late"); }
static void stop(int signal) { exit(signal - SIGTERM); }
int main(int argc, char **argv)
{
    unsigned char draw = 0;
    signal(SIGTERM, stop);
    setlinebuf(stdout);
    if (argc > 9) never();
    if (getentropy(&draw, 1) == 0 && draw % 2 == 0) heads(); else tails();
    if (fork() == 0) _exit(child() < 0);
    wait(NULL);
    if (argv[1] != NULL) sleep(1), late(), pause();
    return small(argc) + used(1) == 0;
}
END
compile -g -shared -fPIC -o libpart.so part.c
compile -O2 -g -o app app.c -L. -lpart -Wl,-rpath,"$work"
compile -O2 -s -o stripped app.c part.c
compile -O0 --coverage -o counted app.c part.c
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: none, oneShot: true, command: [./app]}}
checks: [always: process.runs]
seeds: 1..8
END
report=out/s/coverage/functions.json
having()
{
    printf '[.[] | select(.state == "%s") | .function] | sort == (%s | sort)' "$1" "$2"
}
# measure ARGUMENT...: the campaign passes, and has the same digest with two workers and --coverage.
measure()
{
    run "$@" >plain
    expect 0 "$(digest_of plain | grep . || echo none)" -- run --coverage --jobs 2 "$@"
}
server=(--set system.options.oneShot=false --set 'checks=[always: {command: "true"}]')

# ------------------------------------------------------------------------------------------- functions
measure
expect 0 '^ +small .*inlined' -- cat "${report%json}txt"
json $report "$(having unreached '["inner", "never", "late", "stop", "unused"]')" "$(having inlined '["small"]')" \
    "$(having reached '["main", "heads", "tails", "child", "used"]')" '.[] | select(.function == "unused") | .line == 2' \
    '[.[].program] | unique == [$work + "/app", $work + "/libpart.so"]'
expect 0 'never +app.c:10' 'unused +part.c:2' -- cat out/s/coverage/functions.txt
# A new campaign forgets the old one, although its runs are stored.
expect 0 -- squall run s.yaml --allow-processes --coverage --seed 1
json $report '[.[] | select(.state == "reached" and (.function | test("heads|tails")))] | length == 1'
measure --set "system.options.command=[sh, -c, 'cp \$0 copy && exec ./copy', ./stripped]" --seed 1
json $report 'any(.state == "reached") and any(.state == "unreached")' 'all(.program == "/squall-node/copy")'
measure "${server[@]}" --set 'system.options.command=[./app, stay]' --set 'system.options.ready={log: child}' --set seedsPerBoot=4
json $report '.[] | select(.function == "late") | .state == "reached"'
# Pauses have breakpoints at the same addresses.
measure --set 'faults=[{name: stall, kind: StressChaos, action: stall, percent: 50%, maxDelay: 1ms, at: 0s, duration: 2s}]'
json $report "$(having reached '["main", "heads", "tails", "child", "used"]')"
if command -v busybox >/dev/null; then
    mkdir -p layer/usr/bin
    compile -g -static -o layer/usr/bin/app app.c part.c
    "$root/scenarios/compose/make-image.sh" -d layer oci app busybox || exit 2
    measure --set system.options.image=app --set 'system.options.imagePath=[./oci]' --set 'system.options.command=[sh, -c, app; true]'
    json $report 'any(.function == "never" and .state == "unreached")' 'all(.program == "/usr/bin/app")'
else
    skip images 'busybox is not installed'
fi
for shard in 1 2; do
    expect 3 -- run --coverage --shard $shard/2 --out sharded
done
expect 0 'shard-1-of-2/coverage' 'shard-2-of-2/coverage' -- squall merge sharded
expect 2 @conflicting-options -- squall run s.yaml --coverage --resume
mkdir -p own/coverage
expect 2 @unwritable-file -- run --coverage --out own
expect 0 'coverage' -- squall run tiny.yaml --coverage --seed 1

# ------------------------------------------------------------------------------------------- gcov
# calls FUNCTION COUNT: gcov reads the campaign's files.
calls()
{
    expect 0 "^function $1 called $2 " -- gcov --branch-probabilities --stdout out/s/coverage/gcov/*app.gcda
}
if "${CC:-cc}" --version | grep -q 'Free Software'; then
    measure --set 'system.options.command=[./counted]'
    shows '!refused-call'
    calls main 8
    calls never 0
    expect_outcome 0 'claims("interference") | is({topic: "unkept-coverage", status: 0})' -- \
        run --set 'system.options.command=[./counted]' --out unkept
    advice_works unkept-coverage run --set 'system.options.command=[./counted]' --out kept --coverage
    # On the node's disk, the second process adds to the counters of the first.
    expect 0 -- run --coverage --set "system.options.command=[sh, -c, '\$0; \$0', ./counted]" \
        --set 'system.options.environment={GCOV_PREFIX: /squall-node}'
    calls main 16
    # A server writes them at an orderly stop, and a later power loss does not destroy them.
    expect 0 -- run --coverage "${server[@]}" --set 'system.options.command=[./counted, stay]' --seed 1..2 \
        --set 'faults=[{name: stop, kind: NodeChaos, action: restart, at: 1500ms, gracePeriod: 1s},
                       {name: cut, kind: NodeChaos, action: power-loss, at: 2s, duration: 100ms}]'
    calls late 2
else
    skip gcov 'gcc is not installed'
fi

# ------------------------------------------------------------------------------------------- Go
cat >app.go <<'END'
package main

import "os"

type log struct{ size int }
type sized interface{ length() int }

func (own log) length() int { return own.size + len(os.Args) }

func twice(value int) int { return 2 * value }

func repair() {
	defer os.Remove("log")
	os.Chdir("/")
}

var current sized = &log{}
var kept = twice

func main() {
	if twice(current.length()) > 9 {
		repair()
		kept(1)
	}
}
END
# Go before 1.20 cannot build with -cover, so a script writes such files. The last one is incomplete.
hash=0123456789abcdef0123456789abcdef
cat >write.sh <<END
printf '\\0cvm\\1\\0\\0\\0\\20\\0\\0\\0\\0\\0\\0\\0' >/tmp/tmp.covmeta.${hash}17
printf 'counters\\0cwm%12s' '' >/tmp/tmp.covcounters.$hash.5.17
printf 'counters without a footer' >/tmp/tmp.covcounters.$hash.6.18
END
expect 0 -- run --coverage --set 'system.options.command=[sh, ./write.sh]'
holds "Go's files are kept once" test "$(echo out/s/coverage/go/* | sed 's/[^ ]*\///g; s/\.1\.[0-9]*//')" = "covcounters.$hash covmeta.$hash"
if command -v go >/dev/null; then
    holds 'Go builds a stripped program' env CGO_ENABLED=0 go build -ldflags=-s -o app-go app.go
    measure --set 'system.options.command=[./app-go]' --seed 1..2
    json $report "$(having unreached '["main.repair"]')" "$(having inlined '["main.twice"]')" 'all(.group == "main")'
else
    skip Go 'go is not installed'
fi
finish
