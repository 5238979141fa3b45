#!/bin/bash
# A report of a sanitizer or of Go's race detector fails the run, and a correct build passes.
# shellcheck source=tests/cli/lib.sh disable=SC2016 # the node's shell expands the variables
. "$(dirname "$0")/../lib.sh"

# Without an argument the program is correct. With a second one it keeps running, like a server.
cat >bugs.c <<'END'
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
static volatile int total;
static char *volatile block;
static volatile size_t size = 9;
static void nap(void) { unsigned char draw; getentropy(&draw, 1); usleep(1000 + 10 * draw); }
static void *add(void *unused) { nap(); total++; usleep(9000); return unused; }
static void reset(void) { nap(); total = 0; }
static void clear(void) { memset(block, 0, size); }
static void fill(void) { memset(block, 1, size); }
static void reuse(void) { free(block); total = block[0]; }
int main(int argc, char **argv)
{
    const char *bug = argc > 1 ? argv[1] : "";
    pthread_t thread;
    block = malloc(8);
    pthread_create(&thread, NULL, add, NULL);
    if (strcmp(bug, "race") == 0) reset();
    pthread_join(thread, NULL);
    if (strcmp(bug, "clear") == 0) clear();
    if (strcmp(bug, "fill") == 0) fill();
    if (strcmp(bug, "reuse") == 0) reuse();
    if (strstr(bug, "overflow") != NULL) total += INT_MAX;
    if (strcmp(bug, "overflows") == 0) total = 1, total += INT_MAX;
    if (strcmp(bug, "overflow-exit") == 0) return sleep(1) + 7;
    return argc > 2 ? pause() : 0;
}
END
for sanitizer in address thread undefined address,undefined thread,undefined; do
    compile -O0 -g -pthread -fsanitize="$sanitizer" -o "${sanitizer/,/-}" bugs.c
done
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, oneShot: true, command: [./address]}}
checks: [always: process.runs]
seeds: 1
END
job()
{
    run --keep-series none --set "system.options.command=[$1]" "${@:2}"
}
server()
{
    job "$1, stay" --set system.options.oneShot=false "${@:2}"
}
only()
{
    printf 'signatures == ["process.runs %s"]' "$1"
}
known()
{
    printf 'knownDefects=[{signature: "process.runs %s", reason: known}]' "$1"
}

# ------------------------------------------------------------------------------------------- correct programs
leaks='[claims("interference").topic] == ["unchecked-leaks"]'
expect_outcome 0 "$leaks" -- job ./address
advice_works unchecked-leaks job ./address --set 'system.options.environment={ASAN_OPTIONS: detect_leaks=0}'
expect 0 -- job ./address --set 'system.options.environment={ASAN_OPTIONS: "detect_leaks=1:abort_on_error=1"}'
expect_outcome 0 'none(claims("interference"))' -- job ./address --set 'system.options.environment={ASAN_OPTIONS: detect_leaks=0}'
expect 0 -- job "sh, -c, 'LSAN_OPTIONS=detect_leaks=1 \$0 && echo a.c:1:2: runtime error: of a script', ./address"
expect_outcome 0 'none(claims("interference"))' -- job ./thread
expect 0 -- job ./undefined

# ------------------------------------------------------------------------------------------- reports
race='ThreadSanitizer: data race in add and reset'
overflow='UndefinedBehaviorSanitizer: signed integer overflow at bugs.c'
clear='AddressSanitizer: heap-buffer-overflow in clear'
expect_outcome 1 "$(only "$race")" '.failures[0].message | test("SUMMARY: ThreadSanitizer")' -- server './thread, race' --seed 1..4
expect_outcome 1 "$(only "$race")" -- job './thread, race'
expect_outcome 1 "$(only "$clear")" -- job './address, clear'
expect_outcome 1 "$(only 'AddressSanitizer: heap-buffer-overflow in fill')" -- job './address, fill'
expect_outcome 1 "$(only "$overflow:26")" -- server './undefined, overflow'
# Neither a redirection nor an option hides a report.
expect_outcome 1 "$(only 'AddressSanitizer: heap-use-after-free in reuse')" -- job "sh, -c, '\$0 reuse 2>/dev/null; true', ./address" \
    --set 'system.options.environment={ASAN_OPTIONS: "log_path=asan,print_summary=0,color=always,exitcode=0"}'
# GCC links two runtimes into these builds.
for program in ./address-undefined ./thread-undefined; do
    expect 0 -- job $program
    expect_outcome 1 "$(only "$overflow:26")" -- job "sh, -c, '\$0 overflow 2>/dev/null', $program"
done

# ------------------------------------------------------------------------------------------- known bugs
expect 0 -- job './thread, race' --set "$(known "$race")"
expect 1 'bugs.c:27' -- job './undefined, overflows' --set "$(known "$overflow:26")"
expect 1 'status 7' -- job './undefined, overflow-exit' --set "$(known "$overflow:26")"
expect 1 -- server './address, fill' --set "$(known "$clear")"
# The process survives the known report, so that does not explain why it later fails its health check.
sick=(--set "$(known "$overflow:26")" --set system.options.readyTimeout=2s --set 'checks=[always: {command: "true"}]'
    --set 'system.options.healthcheck={test: [CMD, test, "!", -e, sick], interval: 100ms, retries: 1}')
expect 0 -- server './undefined, overflow' "${sick[@]}"
expect 3 untested-service -- server "sh, -c, '(sleep 1; touch sick) & \$0 overflow stay', ./undefined" "${sick[@]}"

# ------------------------------------------------------------------------------------------- images
if command -v busybox >/dev/null; then
    "$root/scenarios/compose/make-image.sh" -c '"Env": ["PATH=/usr/local/bin", "ASAN_OPTIONS=detect_leaks=1"]' oci app ./address || exit 2
    image=(--set system.options.image=app --set 'system.options.imagePath=[./oci]')
    expect 0 -- job address "${image[@]}"
    expect_outcome 1 "$(only "$clear")" -- job 'address, clear' "${image[@]}"
else
    skip images 'busybox is not installed'
fi

# ------------------------------------------------------------------------------------------- other runtimes
if command -v clang-22 >/dev/null && clang-22 -g -pthread -fsanitize=address,undefined -o linked bugs.c; then
    expect_outcome 0 "$leaks" -- job ./linked
    expect 1 "$overflow:26" -- job './linked, overflow'
else
    skip Clang 'clang is not installed'
fi
cat >race.go <<'END'
package main

import (
	"os"
	"time"
)

var table = map[int]int{}

func put() { table[1] = 1 }

func main() {
	if len(os.Args) > 1 {
		go put()
	}
	table[2] = 2
	time.Sleep(time.Duration(len(os.Args)-1) * time.Hour)
}
END
if command -v go >/dev/null; then
    holds 'Go builds with its race detector' go build -race -o race race.go
    expect 0 -- job ./race
    expect_outcome 1 "$(only 'Go race detector: data race in main.main and main.put')" -- server ./race \
        --set 'system.options.environment={GORACE: log_path=/tmp/race}'
else
    skip Go 'go is not installed'
fi
finish
