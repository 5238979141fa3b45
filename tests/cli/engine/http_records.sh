#!/bin/bash
# Writes through an application: inserts, finds, pages and logins, and the stores that its requests reach.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -o notes "$root/tests/verdicts/notes.c" || exit 2
cp "$root/tests/cli/shared/notes.yaml" .
# send REQUESTS [OPTION...]
send()
{
    rm -rf out
    squall run notes.yaml --allow-processes -j1 --recheck 0% --set "load.app.requests=[$1]" "${@:2}"
}
web=--set=system.groups.web.options.environment
store=--set=system.groups.store.options.environment
post='operation: insert, method: POST, path: /notes'
json='body: "{\"text\": \"{value}\"}"'
insert="{$post, $json, capture: {id: 'json:created.0.id', url: 'header:location'}}"
by_id="$insert, {operation: find, path: '/notes/{id}'}"
kept='claim("no-lost-acked-write").result == "PASS"'
lost='claim("no-lost-acked-write").result == "FAIL"'

# ---------------------------------------------------------------------------------------------- ids and pages
for find in '"/notes/{id}"' '"{url}"' '"/notes?page={page}"' '"/notes?skip={page}", pages: {first: 0, step: 10}' \
    '/notes, pages: {next: "link:next"}' '/notes, pages: {next: "link:older"}' '"/notes?skip={page}", pages: {next: "header:Cursor"}'; do
    expect_outcome 0 "$kept" -- send "$insert, {operation: find, path: $find}"
    expect_outcome 1 "$lost" -- send "$insert, {operation: find, path: $find}" "$web.WIPES=1"
done
expect 1 "'app' .* 700000001" POST -- send "$by_id" "$web.WIPES=1"
expect 1 '> audit +response: record' -- squall replay out/notes --allow-processes --reruns 0
expect_outcome 3 '.cells[0].unanswered["wrong-content"] > 0' -- send "${by_id/created/absent}"
# A find that never works proves no loss, but a working one does if all records are gone.
expect_outcome 3 '.failures[0].reason == "missing-evidence"' -- send "$insert, {operation: find, path: '/notes/999{id}'}"
expect_outcome 1 "$lost" -- send "$by_id" "$web.WIPES=1" --set load.app.duration=1s
# The first page is no evidence of a loss, unless it has room for the missing records.
first_page="$insert, {operation: find, path: /notes}"
expect_outcome 3 'claim("no-lost-acked-write").result == "UNKNOWN"' '.failures[0].reason == "missing-evidence"' -- send "$first_page" --recheck 100%
expect_outcome 1 "$lost" -- send "$first_page" "$web.WIPES=1" --set faults.blow.at=6s

# ---------------------------------------------------------------------------------------------- late records
for requests in "$by_id" "$insert, {operation: find, path: '/notes?page={page}'}"; do
    expect_outcome 3 -- send "$requests" "$store={VISIBLE_MS: 80000}"
    expect_outcome 0 "$kept" -- send "$requests" "$store={VISIBLE_MS: 80000}" --set 'checks=[always: {invariant: no-lost-acked-write, within: 90s}]'
done
# The wait continues while records appear.
expect_outcome 0 "$kept" -- send "$by_id" "$store={VISIBLE_MS: 9000}"

# ---------------------------------------------------------------------------------------------- logins
login='--set=load.app.login=[{path: /login, capture: {csrf: "input:csrf"}},
    {method: POST, path: /login, body: "csrf={csrf}", capture: {token: "json:token"}}]'
bearer='headers: {Authorization: "Bearer {token}", Cookie: Visit=1}'
find="{operation: find, path: '/notes?page={page}', $bearer, weight: 0}"
expect_outcome 0 "$kept" '.cells[0].unanswered | has("http-401") | not' -- send "{$post, $json, $bearer}, $find" "$login" "$web.LOGIN=401" --recheck 100%
expect_outcome 1 "$lost" -- send "{$post, $json, $bearer}, $find" "$login" "$web.LOGIN=401" "$web.WIPES=1"
expect_outcome 3 '.cells[0] | .ok == 0 and .unanswered["http-403"] > 0' -- send "{$post, $json, $bearer}, $find" "${login/csrf=/x=}" "$web.LOGIN=401"
expect_outcome 0 "$kept" -- send "{$post, $json, ${bearer/Bearer /Bearer T}}, ${find/Bearer /Bearer T}" "${login/json:token/cookie:Visit}" "$web.LOGIN=401"
# A redirect to the login acknowledges nothing.
expect_outcome 0 "$kept" -- send "{$post, body: 'text={value}', success: [302], $bearer}, $find" "$login" "$web.LOGIN=302"
# After the restart, the old session gets an empty list.
expect_outcome 0 "$kept" -- send "{$post, $json, $bearer}, $find" "$login" "$web.LOGIN=200" --set load.app.duration=1s

# ---------------------------------------------------------------------------------------------- errors in pages
form="{$post, body: 'text={value}', success: [200, 302]}, {operation: find, path: '/notes?page={page}'}"
hit_store=--set=faults.blow.selector.group=store
for answer in 200 302; do
    expect_outcome 0 "$kept" '.cells[0].unanswered["changed-content"] >= 8' -- send "$form" "$web.HIDES=$answer" "$hit_store" --recheck 100%
    expect_outcome 1 "$lost" -- send "$form" "$web.HIDES=$answer" "$web.WIPES=1"
done
expect_outcome 1 "$lost" -- send "$form" "$web.HIDES=200" "$web.SWALLOWS=1" "$hit_store"
expect_outcome 3 'claim("no-lost-acked-write") | tostring | test("leider")' -- send "$form" "$web.HIDES=200" "$web.POLITE=1" "$hit_store"
# The scenario's own check replaces the comparison.
expect_outcome 1 "$lost" -- send "${form/success/contains: a, success}" "$web.HIDES=200" "$hit_store"

# ---------------------------------------------------------------------------------------------- caches
# The cache has only a third of the records, but all that the store loses.
by_key=("{operation: insert, method: POST, path: '/notes?id={key}', $json}, {operation: find, path: '/notes/{key}', weight: 0}"
    "$hit_store" "$store={UNSYNCED: 1, KEYED: 1}" --set time.limit=12s)
expect_outcome 1 "$lost" -- send "${by_key[@]}"
expect_outcome 3 'any(.claims[]; .topic == "untested-request")' -- send "${by_key[@]}" "$web.FILLS=35"
# A restart empties the cache. Its exit status does not matter.
restarted=("${by_key[@]/weight: 0/weight: 0, afterRestartOf: web}" "$web.FILLS=35")
expect_outcome 1 "$lost" -- send "${restarted[@]}"
expect_outcome 0 "$kept" -- send "${restarted[@]}" "$store={KEYED: 1}" --recheck 100% \
    --set "system.groups.web.options.command=[sh, -c, 'trap \"exit 1\" TERM; \$0 web & wait', ./notes]"

# ---------------------------------------------------------------------------------------------- mistakes
expect 2 @missing-prerequisite -- send "$insert"
expect 2 @missing-prerequisite -- send "$by_id, $insert"
expect 2 @missing-prerequisite -- send "$by_id, {path: /, capture: {a: 'json:a'}}"
expect 2 @missing-prerequisite -- send "$insert, {operation: find, path: /notes, pages: {first: 0}}"
expect 2 @inconsistent-values -- send "$insert, {operation: find, path: '/notes?q={value}'}"
expect 2 @conflicting-keys -- send "$insert, {operation: find, path: '/notes/{id}?page={page}'}"
expect 2 @invalid-value -- send "$by_id, {path: '/notes/{id}'}"
expect 2 @missing-prerequisite -- send "$insert, {operation: find, path: /notes, unknownId: 404}"
expect 2 @missing-prerequisite -- send "$by_id, {path: /, afterRestartOf: web}"
expect 2 @invalid-value -- send "$insert, {operation: find, path: /notes, afterRestartOf: absent}"
expect 2 @invalid-value -- send "${by_id/json:/xml:}"
expect 2 @invalid-value -- send "$by_id" --set load.app.reaches=absent

# ---------------------------------------------------------------------------------------------- reached stores
sed -i -e '/^faults/c outages: {case: kill-store, minDuration: 5s, maxDuration: 5s, within: 5s}' -e 's/, limit: 8s//' notes.yaml
doubted='[.claims[] | select(.topic == "untested-group")] | length == 1'
expect_outcome 3 "$doubted" '.outages[0].role == "not-reached"' -- send '{path: /}' --set 'checks=[]' "$web.PING_MS=500"
expect_outcome 0 '.outages[0].role == "not-reached"' -- send '{path: /}' --set 'checks=[]' --set 'accept=[untested-group: store]'
expect_outcome 0 '.outages[0].service == "web"' -- \
    send '{path: /, weight: 20}, {path: /notes}' --set 'checks=[]' "$web.PING_MS=500" --set outages.case=kill-web
expect_outcome 0 '.outages[0].data == "kept"' -- send "$by_id" --set outages.case=power-loss-store "$web.CACHES=5"
expect_outcome 3 '.outages[0].data == "unknown"' -- send "$first_page" --set outages.case=power-loss-store
cached=("$by_id" --set outages.case=power-loss-store "$web.CACHES=9999")
expect_outcome 3 '.outages[0].data == "unknown"' -- send "${cached[@]}"
expect_outcome 0 '.outages[0].data == "unknown"' -- send "${cached[@]}" --set 'accept=[untested-request: store/final-reads]'
sed -i 's/case: kill-store, //' notes.yaml
# These cases continue one shared boot, with its session.
expect_outcome 1 '[.outages[].data] == ["kept", "lost"]' -- send "{$post, $json, $bearer}, $find" "$login" "$web.LOGIN=401" "$web.WIPES=1" \
    --set 'outages={partition: [], freshPowerLoss: false}' --set load.app.rate=3/s

if ! command -v redis-server >/dev/null; then
    skip 'a store with a load of its own' 'Redis is not installed'
    finish
fi
# A cache whose own load only reads acknowledges no write, so its power loss follows those of the application.
sed -i '/^    - name: web/i\    - {name: cache, model: process, nodes: 1, options: {protocol: redis, command: [redis-server, --protected-mode, "no"]}}' notes.yaml
sed -i '/^load:/a\  reads: {target: cache, rate: 2/s, workload: {readProportion: 100%}}' notes.yaml
expect_outcome 0 "$kept" -- send "$by_id" --set 'outages={powerLoss: [stores], case: power-loss-cache}' --set load.app.rate=3/s

# An application that writes to Redis in the background.
cat >orders.yaml <<'END'
squall: 2
name: orders
time: {warmup: 0s}
system:
  groups:
    - {name: store, model: process, nodes: 1, options: {protocol: redis, command: [redis-server, --protected-mode, "no"], ready: {port: 6379}}}
    - name: web
      model: process
      nodes: 1
      options:
        protocol: http
        command: [sh, -c, './notes web & while sleep 3.1; do redis-cli -h store-1 $WRITE; done']
        environment: {WRITE: rpush orders 1}
        after: {store: ready}
load:
  app: {target: web, rate: 2/s}
outages: {case: kill-store, minDuration: 5s, maxDuration: 5s, within: 5s}
seeds: 1
END
orders() { squall run orders.yaml --allow-processes -j1 --recheck 0% "$@"; }
has_note() { echo "any(.outage_notes[]; .topic == \"$1\")"; }
expect_outcome 0 "$(has_note unsaved-writes)" '.outages[0].role == "not-reached"' -- orders
expect_outcome 0 "$(has_note unsaved-writes) | not" -- orders "$web.WRITE=set page 1 ex 60"
expect_outcome 3 "$doubted" "$(has_note store-alone)" -- \
    orders --set outages.case=kill-web --set 'load={app: {target: web, rate: 2/s}, keys: {target: store, rate: 2/s}}' --set 'checks=[always: no-lost-acked-write]'
finish
