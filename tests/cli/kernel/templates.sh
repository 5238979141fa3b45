#!/bin/bash
# Antithesis test templates: the rule of each prefix, setup_complete, verdicts, and libvoidstar.so.
# shellcheck disable=SC2016 # the scripts expand their variables in the containers
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# add CONTAINER TEMPLATE/FILE SCRIPT: a test command that prints "begin" and "end" around its script.
add() {
    mkdir -p "$1/${2%/*}"
    printf '#!/bin/sh\necho begin\n%s\necho end\n' "$3" >"$1/$2"
    chmod +x "$1/$2"
}
run() {
    squall run shop.yaml --allow-processes --jobs 1 "$@"
}
# events SEED ARGUMENT...: replays a seed, and prints what the programs wrote as [{time, command, word}]. The boot has the time 0.
events() {
    squall replay shop.yaml --allow-processes --program-log --seed "$@" >replay.txt
    jq -Rn '[inputs | capture("^ *(?<time>-?[0-9.]+) +\\S+ (\\[\\w+/(?<command>\\w+)\\] )?(?<word>begin|end|beat|boot|ready)$") |
        .time |= ([tonumber, 0] | max)]' replay.txt
}
# `running` yields the commands that run after each event. `times` lists when a command or main program printed a word.
functions='def running: foreach (.[] | select(.command)) as $e ([];
        if $e.word == "begin" then . + [$e.command] elif $e.word == "end" then del(.[index($e.command)]) else . end);
    def times($prefix; $word): map(select((.command // "" | startswith($prefix)) and .word == $word).time);'
# in_events FILTER...: each filter is true for the output of the last `events`.
in_events() {
    json "$json" "${@/#/$functions }"
}
kill='faults=[{name: kill, kind: NodeChaos, action: kill, selector: {group: server}, every: 400ms, duration: 300ms}]'

"$root/scenarios/compose/make-image.sh" images base busybox || exit 2
cat >shop.yaml <<'END'
squall: 2
name: shop
time: {warmup: 0s, limit: 3s}
system:
  groups:
    - name: client
      model: process
      nodes: 1
      options:
        image: ./images:base
        protocol: none
        mounts: {/opt/antithesis/test/v1: ./client}
        command:
          - sh
          - -c
          - |
            sleep 2
            echo ready
            echo '{"antithesis_setup": {"status": "complete"}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
            exec sleep 1000
    - name: server
      model: process
      nodes: 1
      options:
        image: ./images:base
        protocol: none
        mounts: {/opt/antithesis/test/v1: ./server}
        command: [sh, -c, 'echo boot | tee -a /boots; exec sleep 1000']
testTemplates: {interval: 100ms}
seeds: 1..2
END

add client mix/first_one 'sleep 1'
add client mix/first_two 'sleep 1'
add client mix/parallel_driver_write 'sleep 0.2'
add server mix/serial_driver_backup 'sleep 0.2'
add server mix/anytime_read 'sleep 0.3'
add client mix/finally_count 'sleep 1'
add client mix/helper_library 'exit 1'
add client mix/paralel_driver_typo 'exit 1'
add client solo/singleton_driver_all 'sleep 0.5'
add client solo/parallel_driver_part true
add client late/parallel_driver_forever '(while sleep 1; do echo beat; done) & wait'
add server late/eventually_check 'sleep 3'

# ---------------------------------------------------------------------------------------------------------- scheduling
# The seeds take turns with the templates. Each run has one, whose files come from both containers.
expect_outcome 0 'check("antithesis.commands") | is({runs: 3, fail: 0})' \
    '.coverage.commands | map({(.name): .}) | add |
        .["mix/first_one"].starts + .["mix/first_two"].starts == 1 and .["mix/serial_driver_backup"].runs == 1 and
        (.["mix/parallel_driver_write"] | .runs == 1 and .starts > 3) and .["late/eventually_check"].starts == 1 and
        (.["mix/paralel_driver_typo"] | is({ignored: true, starts: 0})) and (has("mix/helper_library") | not)' -- run --seeds 1..3 --set 'accept=[untested-command]'
shows 'mix/finally_count +1 +1$' 'mix/paralel_driver_typo '
stored out/shop "SELECT max(n) FROM (SELECT count(DISTINCT substr(name, 1, instr(name, '/'))) AS n FROM metric
    WHERE name GLOB 'command:*' AND value > 0 GROUP BY run_id)"
expect 0 'mix/finally_count' -- sh -c 'squall report shop >/dev/null && cat out/shop/report/index.html'

expect_json 0 -- events 1 --set testTemplates.name=mix
in_events 'map(select(.word != "boot"))[:3] | map([.time, (.command // "")[:6], .word]) ==
        [[0, "", "ready"], [0, "first_", "begin"], [0, "first_", "end"]]' \
    '[running | map(select(startswith("parallel_"))) | length] | max > 1' \
    '[running | map(select(contains("driver"))) | select(index("serial_driver_backup"))] | unique == [["serial_driver_backup"]]' \
    'any(running; index("anytime_read") and index("serial_driver_backup"))' \
    '[running | select(index("finally_count"))] == [["finally_count"]]' '.[-1] | is({command: "finally_count", word: "end"})' \
    'times("finally_"; "begin")[0] >= 3 and (times(""; "begin")[:-1] | max <= 3)'
digest=$(run_digest replay.txt)
expect 0 -- squall replay shop.yaml --allow-processes --seed 1 --set testTemplates.name=mix --expect-hash "$digest"

# A run has the singleton driver once, or the other drivers.
expect 0 -- run --seeds 1..6 --set testTemplates.name=solo --set time.limit=1s --out solo
stored solo "SELECT group_concat(kind) FROM (SELECT DISTINCT s.value || ' ' || (p.value > 0) AS kind FROM metric s JOIN metric p
    USING(run_id) WHERE s.name GLOB '*singleton*' AND p.name GLOB '*parallel*' ORDER BY 1)" '0.0 1,1.0 0'

# The server is down at the time limit. It returns for the eventually_ command, which has killed the drivers and their children.
expect_json 0 -- events 1 --set testTemplates.name=late --set "$kill" --set time.limit=2600ms
in_events 'times(""; "boot") | length == 7 and (.[-1] | between(2.6; 2.61))' 'times("eventually_"; "end")[0] > 5.6' \
    'times(""; "beat") | length > 0 and max <= 2.6' 'times("parallel_"; "end") == []'

# A fault that kills a command is no failure, but it rules out finally_.
expect_outcome 0 '.coverage.commands[] | select(.name == "mix/finally_count").starts == 0' '.coverage.weakness == "unused-command"' -- \
    run --set testTemplates.name=mix --set "$kill" --set 'accept=[untested-command]'
expect_outcome 3 'claim("untested-command: mix/finally_count").status == 3' -- run --set testTemplates.name=mix --set "$kill"

# The request ends the active kill at 0.5 s. A fault with `at` waits for the end of the pause, and the other is skipped.
add client pause/singleton_driver_quiet 'sleep 0.5; ! "$ANTITHESIS_STOP_FAULTS" soon && "$ANTITHESIS_STOP_FAULTS" 1.5 || exit 1'
expect_json 0 -- events 1 --set testTemplates.name=pause --set "$kill" --set time.limit=2900ms
in_events 'times(""; "boot") | length == 3 and (.[1] | between(0.5; 0.51)) and .[2] > 2.3' 'times("singleton_"; "end") | length == 1'
expect_json 0 -- events 1 --set testTemplates.name=pause --set "${kill/every: 400ms/at: 1s}"
in_events 'times(""; "boot") | length == 2 and (.[1] | between(2.3; 2.31))'

# ------------------------------------------------------------------------------------------------------------ verdicts
rm -r client server
add server bug/anytime_read 'echo "boots: $(wc -l </boots)"; [ "$(wc -l </boots)" -lt 2 ] || exit 7'
add client bug/parallel_driver_write true
restart='{name: restart, kind: NodeChaos, action: kill, selector: {group: server}, at: 1s, duration: 100ms}'
pause='{name: pause, kind: NodeChaos, action: pause, selector: {group: client}, at: 500ms, duration: 100ms}'
expect_outcome 1 'signatures == ["antithesis.commands bug/anytime_read exited with status 7"]' \
    'claim("antithesis.commands").message | contains("boots: 2")' -- run --set "faults=[$pause, $restart]" --out bug
expect 0 -- squall shrink bug --allow-processes --jobs 1 --output small.yaml
expect 0 '^name: restart$' -- sh -c 'grep -Eo "name: (pause|restart)" small.yaml | xargs'

# An exception is part of the signature, without its message.
add client python/singleton_driver_get "printf '%s\n' '  File \"db.py\", line 7, in get' \"KeyError: \$\$\"; exit 1"
expect_outcome 1 'signatures == ["antithesis.commands python/singleton_driver_get exited with status 1: KeyError in get"]' -- \
    run --seeds 1 --set testTemplates.name=python

# unknown NAME SUBJECT ARGUMENT...: the only problem of the template NAME has this subject.
unknown() {
    expect_outcome 3 "[claims(\"unmet\") | select(.status == 3).name] == [\"failed-command: $2\"]" '.cells[0].fail == 0' -- \
        run --seeds 1 --set time.limit=1s --set testTemplates.timeout=5s --set "testTemplates.name=$1" "${@:3}"
}
for name in plain lost slow; do
    add client $name/parallel_driver_good true
done
add client plain/anytime_check true && chmod -x client/plain/anytime_check
add client lost/anytime_check true && sed -i '1s|sh|missing|' client/lost/anytime_check
add client slow/eventually_hang 'sleep 6'
add client endless/singleton_driver_hang 'sleep 1000'
unknown plain plain/anytime_check
unknown lost lost/anytime_check
unknown slow slow/eventually_hang
expect 0 -- run --seeds 1 --set time.limit=1s --set testTemplates.timeout=5s --set testTemplates.name=slow \
    --set 'accept=["failed-command: slow/*"]'
nothing='accept=[nothing-checked]'
add client idle/finally_check true
add client stuck/first_hang 'sleep 6' && add client stuck/anytime_check true
unknown idle idle/finally_check --set "$nothing"
unknown stuck stuck/first_hang --set "$nothing"
unknown endless testTemplates --set "$nothing"
unknown absent testTemplates --set "$nothing"
unknown slow setup_complete --set "$nothing" --set testTemplates.timeout=1s
expect_outcome 0 '.coverage.commands == []' -- run --set testTemplates=none --set "$nothing"
expect 2 @unsupported-by-model -- squall check tiny.yaml --set testTemplates=main

# ------------------------------------------------------------------------------------------------------ libvoidstar.so
# The image has a stub of the library. A one-shot container reports setup_complete through the library.
scenario sdk.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: client, model: process, nodes: 1, options: {image: "./images:sdk", protocol: none, command: [sleep, "1000"]}}
    - {name: setup, model: process, nodes: 1, options: {image: "./images:sdk", protocol: none, command: [sdk, setup], oneShot: true}}
seeds: 1
END
mkdir -p layer/usr/lib layer/usr/local/bin layer/opt/antithesis/test/v1/main
echo 'void fuzz_json_data(void) {}' | plugin -o layer/usr/lib/libvoidstar.so -x c -
ln -s /usr/local/bin/sdk layer/opt/antithesis/test/v1/main/singleton_driver_sdk
drawn() {
    squall replay sdk.yaml --allow-processes --program-log --seed "$1" | grep -o 'drew [0-9]*'
}
for compiler in "${CC:-cc}" musl-gcc; do
    command -v "${compiler%% *}" >/dev/null || { skip "libvoidstar.so with $compiler" "$compiler is not installed"; continue; }
    $compiler -o layer/usr/local/bin/sdk "$root/tests/process/voidstar_user.c" || exit 2
    linker=$(readelf -l layer/usr/local/bin/sdk | sed -n 's/.*interpreter: \(.*\)]/\1/p')
    install -D "$linker" "layer$linker"
    "$root/scenarios/compose/make-image.sh" -c '"User": "nobody"' -d layer images sdk busybox getconf || exit 2 # getconf brings glibc
    expect_outcome 0 'check("antithesis") | is({runs: 1, fail: 0})' 'probe("antithesis:intact") == 1' -- squall run sdk.yaml --allow-processes
    expect_outcome 1 'signatures == ["antithesis intact"]' -- \
        squall run sdk.yaml --allow-processes --set 'system.groups.client.options.environment={BROKEN: "1"}'
    expect 0 '^2$' -- sh -c 'sort -u | wc -l' <<<"$(drawn 1 && drawn 1 && drawn 2)"
done
finish
