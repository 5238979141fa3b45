#!/bin/bash
# The templates of `squall new`.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# Each runs as it is written, and its answer is the one that its comments speak of.
mkdir first
cd first || exit 2
expect 0 'squall new lost-writes  +[A-Z].*\?$' 'squall new ci-gate ' -- squall new
while read -r question code answer; do
    expect 0 "^  squall run $question.yaml$" -- squall new "$question"
    expect "$code" "$answer" '!warning' -- squall run "$question.yaml"
done <<'EOF'
lost-writes 1 ✗ always +no-lost-acked-write
overload-recovery 1 ✗ never +metastable .* 3 [a-z]+ 3
replicas 99 ✓ downtime.*nodes=3$
ci-gate 0 ✓ eventually recovers
EOF
expect 0 '^PASS' -- squall run lost-writes.yaml --set system.options.synchronous=full --out full
sed 's/^seeds: 1/seeds: 3/' lost-writes.yaml >later.yaml
expect 0 ' 0x3\b.* --seed 0x9$' -- squall replay later.yaml
# What led to a failure is found by making its run again: of one that takes long only where many others were made.
sqlite3 out/lost-writes/results.sqlite 'DELETE FROM story; UPDATE run SET events=events+5000000'
expect 1 -- squall run lost-writes.yaml --seed 1..5
holds 'no story of a long run among few' [ "$(rows out/lost-writes/results.sqlite 'SELECT count(*) FROM story')" = 0 ]
expect 1 -- squall run lost-writes.yaml
holds 'a story of a long run among many' [ "$(rows out/lost-writes/results.sqlite 'SELECT count(*) FROM story')" != 0 ]
expect 0 '^0x0000000000000009$' -- squall completion bash -- squall replay lost-writes --seed 0x
expect_outcome 0 '.cells[0].arms.stable == 3' -- squall run overload-recovery.yaml --set client.retry.maxAttempts=1
expect_outcome 3 '.runs == 0' '.claims[.answer.claim].kind == "seeds"' -- squall run overload-recovery.yaml --time-budget 0s --out none
snapshot no-runs
mkdir recipe
echo mine >recipe/http_client.py
expect 0 'squall run recipe/web.yaml --allow-processes$' -- squall new http-service recipe/web.yaml
snapshot scripts
holds 'a missing script is created' test -s recipe/http_service.py
holds 'a script is never overwritten' grep -qx mine recipe/http_client.py
expect 2 @unknown-value overload-recovery -- squall new comes-back
expect 2 @unknown-value "''" -- squall new ''
echo mine >ci-gate.yaml
expect 2 @protected-file "'ci-gate.yaml'" -- squall new ci-gate
holds 'a file is never overwritten' grep -qx mine ci-gate.yaml
expect 0 "squall run 'My Store.yaml'" -- squall new 'does my store lose writes' 'My Store.yaml'
holds 'a scenario has the name of its file' grep -qx 'name: my-store' 'My Store.yaml'
expect 2 @unknown-value=replicas '  squall new replicas' -- squall new replica
schema=$(sed -n '1s/^# yaml-language-server: $schema=//p' 'My Store.yaml')
holds 'the first line names the schema' cmp <(squall check --schema | jq -c '[paths]') <(jq -c '[paths]' "$schema")
cd "$work" || exit 2

finish
