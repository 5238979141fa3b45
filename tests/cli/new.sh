#!/bin/bash
# The templates of `squall new`.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# Each runs as it is written, and its answer is the one that its comments speak of.
mkdir first
cd first || exit 2
expect 0 'squall new lost-writes +Does my store lose writes\?$' 'squall new ci-gate ' -- squall new
while read -r question code answer; do
    expect 0 "^  squall run $question.yaml$" -- squall new "$question"
    expect "$code" "$answer" '!warning' -- squall run "$question.yaml"
done <<'EOF'
lost-writes 1 ✗ always +no-lost-acked-write
comes-back 1 ✗ never +metastable \.+ failed in 3
replicas 99 ✓ downtime.*nodes=3$
gate 0 ✓ eventually recovers
EOF
expect 0 '^PASS' -- squall run lost-writes.yaml --set system.options.synchronous=full --out full
sed 's/^seeds: 1/seeds: 3/' lost-writes.yaml >later.yaml
expect 0 'replayed the default seed, 0x[0-9a-f]+; for the shortest failed run, pass --seed 0x9$' -- squall replay later.yaml
# What led to a failure is found by making its run again: of one that takes long only where many others were made.
python3 -c 'import sqlite3
with sqlite3.connect("out/lost-writes/results.sqlite") as long:
    long.execute("DELETE FROM story")
    long.execute("UPDATE run SET events=events+5000000")'
expect 1 -- squall run lost-writes.yaml --seed 1..5
holds 'no story of a long run among few' [ "$(rows out/lost-writes/results.sqlite 'SELECT count(*) FROM story')" = 0 ]
expect 1 -- squall run lost-writes.yaml
holds 'a story of a long run among many' [ "$(rows out/lost-writes/results.sqlite 'SELECT count(*) FROM story')" != 0 ]
expect 0 '^0x0000000000000009$' -- squall completion bash -- squall replay lost-writes --seed 0x
expect 0 'RECOVERY TEST' '^    all runs +stable +3 of 3 ' -- squall run comes-back.yaml --set client.retry.maxAttempts=1
expect 3 'tests only whether the system recovers' 'The result is unknown' '!nan' -- squall run comes-back.yaml --time-budget 1ms --out none
newest=$(squall explain squall | sed -n 's/^ *range: 1 to //p')
for template in $(squall new | awk '$1 == "squall" {print $3}'); do
    squall new "$template" "listed-$template.yaml" >/dev/null
    holds "$template has the newest format version" grep -qx "squall: $newest" "listed-$template.yaml"
    if squall check "listed-$template.yaml" --allow-processes 2>&1 | grep 'requires: .* is not installed' >missing; then
        echo "not run: $(head -n 1 missing)"
        continue
    fi
    expect 0 ': valid' '!warning' -- squall check "listed-$template.yaml" --allow-processes
    for source in "$root"/scenarios/servers/*; do
        script=$(basename "$source")
        if grep -qF "./$script" "listed-$template.yaml"; then
            holds "$template comes with $script" cmp "$script" "$source"
        fi
    done
done
mkdir recipe
echo mine >recipe/http_client.py
expect 0 'Kept recipe/http_client.py' 'Created recipe/http_service.py' 'squall run recipe/web.yaml --allow-processes$' -- \
    squall new http-service recipe/web.yaml
holds 'a script is never overwritten' grep -qx mine recipe/http_client.py
holds 'a former name is the name of its scenario' grep -qx 'name: comes-back' comes-back.yaml
expect 0 'squall run overload-recovery.yaml' -- squall new overload-recovery
expect 0 'squall run asked.yaml' -- squall new 'will it come back' asked.yaml
expect 2 "unknown template ''" -- squall new ''
echo mine >gate.yaml
expect 2 "cannot write 'gate.yaml': File exists and was not changed" -- squall new gate
holds 'a file is never overwritten' grep -qx mine gate.yaml
expect 0 "squall run 'My Store.yaml'" -- squall new 'does my store lose writes' 'My Store.yaml'
holds 'a scenario has the name of its file' grep -qx 'name: my-store' 'My Store.yaml'
expect 2 "did you mean 'replicas'" '  squall new replicas' -- squall new replica
schema=$(sed -n '1s/^# yaml-language-server: $schema=//p' 'My Store.yaml')
squall check --schema >schema.json
holds 'the first line names the schema' cmp schema.json "$schema"
cd "$work" || exit 2

finish
