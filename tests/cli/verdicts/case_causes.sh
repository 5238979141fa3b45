#!/bin/bash
# A failed case names the service at fault, which is neither the load's target nor the service that was away.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/case_causes/tier.py" .
cat >tiers.yaml <<'END'
squall: 2
name: tiers
system:
  groups:
    - name: db
      model: process
      nodes: 1
      options: {protocol: none, ready: {port: 80}, command: [busybox, sh, -c, "echo hi >rows; exec busybox httpd -f -h ."]}
    - name: api
      model: process
      nodes: 1
      options: &tier {protocol: http, ready: {port: 80}, command: [/usr/bin/python3, -S, ./tier.py], environment: {NEXT: db-1}}
    - {name: proxy, model: process, nodes: 1, options: {<<: *tier, environment: {NEXT: api-1}}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: proxy, executor: constant-arrival-rate, rate: 1/s, requests: [{path: /}]}
seeds: 1
END
api=system.groups.api.options
tiers() { squall run tiers.yaml --allow-processes -j1 --recheck 0% --restart --set "$api.environment.BUG=$1" "${@:2}"; }
killed() { tiers "$@" --set outages.case=kill-db; }
is() { echo "[.causes[] | [.service, .kind]] == [[\"$1\", \"$2\"]]"; }

expect_outcome 0 '.causes == []' -- killed none
expect_outcome 1 "$(is api own-errors)" -- killed parser
expect_outcome 1 '.causes[0] | .kind == "failed-calls" and (.text | test("PUT /rows.* api .*501"))' -- killed verb
expect_outcome 1 "$(is api stopped)" '.causes[0].text | test("no <rows>")' '.answer.text | test("api-1")' -- killed crash
expect_outcome 0 "$(is api connection-storm)" '.causes[0].text | test(" 1[12].. .* db:80")' -- killed storm

# The trail crosses a hop that squall cannot parse.
expect_outcome 1 "$(is api missing-calls)" -- killed leak --set system.groups.proxy.options.environment.PREFIX=7%

# A watcher outlives the server, and its lines follow the error.
expect_outcome 1 "$(is api stopped)" '.causes[0].output | test("RuntimeError: no <rows>.*\"waiting")' -- killed crash \
    --set "$api.command=[sh, -c, '/usr/bin/python3 -S \$0; echo crashed; printf \"\033[31mwaiting\n\"; exec sleep 9999', ./tier.py]" --format markdown=summary.md
expect 0 '^\* .*RuntimeError' '!no <rows>' -- cat summary.md # not squall's wording
expect 0 -- squall report tiers
expect 0 '<p>[^<]*RuntimeError: no &lt;rows' -- find out/tiers -name '*.html' -exec cat {} +

# A server that never becomes ready shows its output, and the peer that has refused it.
expect_outcome 1 '.causes[0].text | test("db-1.* crashed.* waiting")' -- killed none \
    --set "$api.command=[sh, -c, 'busybox nc db-1 81; echo crashed; echo waiting; exec sleep 9999']"

# Cases with the same cause share a sentence, which precedes the table.
expect_outcome 1 '[.causes[] | [.case, .service, .kind]] | sort == [["kill-db", "api", "missing-calls"], ["partition-db", "api", "missing-calls"]]' \
    -- command squall run tiers.yaml --allow-processes -j1 --recheck 0% --restart --set $api.environment.BUG=leak \
    --set 'outages={kill: [db], partition: [db], freshPowerLoss: false}'
snapshot first-lines sed -n 5p

# A different peer, port or status is a different cause. A different time is none.
cp "$root/tests/cli/case_causes/stores.py" .
cat >stores.yaml <<'END'
squall: 2
name: stores
system:
  groups:
    - {name: db1, model: process, nodes: 1, options: &store {protocol: http, ready: {port: 80}, command: [/usr/bin/python3, -S, ./stores.py]}}
    - {name: db2, model: process, nodes: 1, options: *store}
    - {name: api, model: process, nodes: 1, options: {<<: *store, environment: {STORES: "db1-1:80 db2-1:80"}}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: api, executor: constant-arrival-rate, rate: 1/s, requests: [{path: /}]}
outages: {kill: [db1, db2], partition: [], freshPowerLoss: false, minDuration: 5s, maxDuration: 5s, within: 10s}
seeds: 1
END
stores() { squall run stores.yaml --allow-processes -j1 --recheck 0% --restart --set "$api.environment.BUG=$1" "${@:2}"; }
distinct() { echo "[.causes[] | select(.same_as == \"\") | .$1] | sort == $2"; }
expect_outcome 1 "$(distinct peer '["db1", "db2"]')" -- stores exit
expect_outcome 1 "$(distinct port '[81, 82]')" -- stores port
expect_outcome 1 "$(distinct error '["HTTP 500", "HTTP 503"]')" '.causes[0].call == "GET /rows"' -- stores status
echo 'sweep: {time.warmup: [5s, 9s]}' >>stores.yaml
expect_outcome 1 "$(distinct peer '["db1", "db2"]')" '[.causes[].time_s | floor] | unique | length > 1' '.causes | length == 4' \
    -- stores leak

# Results of 0.7.0 have no fields.
sqlite3 out/stores/results.sqlite "DELETE FROM note WHERE kind='cause-field'; UPDATE build SET version='0.7.0 (build 0)';
    PRAGMA user_version=2"
expect_outcome 1 "$(distinct peer '["", ""]')" '.causes | length == 4' -- squall gate out/stores

expect_outcome 1 "$(is api missing-calls)" -- tiers leak --set 'time={warmup: 0s, limit: 70s}' \
    --set 'faults=[{name: crash, kind: NodeChaos, action: kill, selector: {group: db}, at: 30s, duration: 3s}]' \
    --set 'checks=[{eventually: {predicate: goodput >= 0.9 * baseline, within: 20s}}]'

# So does a recovery test, unless the system fails without its trigger.
recovery_test=(--set 'time={warmup: 0s, limit: 70s}' --set 'metastability={trigger: crash, within: 20s}'
    --set 'faults=[{name: crash, kind: NodeChaos, action: kill, selector: {group: db}, at: 30s, duration: 3s}]')
expect_outcome 1 "$(is api missing-calls)" -- tiers leak "${recovery_test[@]}"
expect_outcome 1 '.causes == []' -- tiers leak "${recovery_test[@]}" --set "$api.environment.NEXT=localhost"

# Lost records name the service that stopped, or else the one that acknowledged them without its store.
compile -o notes "$root/tests/verdicts/notes.c"
sed -e '/^faults/c outages: {minDuration: 5s, maxDuration: 5s, within: 5s}' -e 's/, limit: 8s//' "$root/tests/cli/shared/notes.yaml" >notes.yaml
records='[{operation: insert, method: POST, path: /notes, body: "{\"text\": \"{value}\"}"}, {operation: find, path: "/notes?page={page}"}]'
# lose CASE GROUP.VARIABLE=VALUE OPTION...
lose()
{
    squall run notes.yaml --allow-processes -j1 --recheck 0% --restart --set "outages.case=$1" --set "system.groups.${2/./.options.environment.}" \
        --set "load.app.requests=$records" "${@:3}"
}
expect_outcome 1 "$(is store lost-writes)" -- lose power-loss-store store.UNSYNCED=1
expect_outcome 1 "$(is web lost-writes)" -- lose kill-web web.FLUSH_MS=2000
expect_outcome 1 "$(is web lost-writes)" -- lose kill-store web.SWALLOWS=1
expect_outcome 1 "$(is web lost-writes)" '.causes[0].text | test("final reads")' -- lose kill-web web.WIPES=1 \
    --set "load.app.requests=${records/find,/find, afterRestartOf: web,}"
expect_outcome 1 "$(is '' check)" -- lose fresh-power-loss store.UNSYNCED=1 # either service may be at fault

# The bug of an image decides nothing, but only a repetition without it can pass.
cp "$root/tests/cli/shared/unsynced-login.yaml" .
fresh() { squall run unsynced-login.yaml --allow-processes -j1 --restart "$@"; }
again=system.groups.db.options.environment.AGAIN
expect_outcome 0 'any(.outage_notes[]; .topic == "image-defect")' '.outage_loads[0].recovery == "in-time"' -- fresh --recheck 100%
expect_outcome 1 '.causes[0].output | test("pg_hba")' -- fresh --set 'knownDefects=[]'
expect_outcome 3 -- fresh --set "$again=rm rules"
expect_outcome 1 'any(.findings[]; (.accepted | not) and (.message | test("status 7")))' -- fresh --set "$again=exit 7"
expect_outcome 3 'claim("no-lost-acked-write").status == 3' -- \
    fresh --set "$again=rm rules" --set 'checks=[always: no-lost-acked-write]'
stored out/unsynced-login 'SELECT max(known + unknown - runs) FROM check_count' 0

# A known crash covers the command that it prevents, if other runs have made that check.
cat >locked.yaml <<'END'
squall: 2
name: locked
time: {warmup: 0s, limit: 10s}
system:
  model: process
  nodes: 1
  options: {protocol: none, command: [busybox, sh, -c, "mkdir lock || exit 1; sync; sleep 1; rmdir lock; sync; exec sleep 999"]}
faultMix: true
checks: [{always: {name: runs, command: "sleep 2"}}]
knownDefects: [{signature: process.runs exited with status 1*, reason: a stale lock}]
seeds: 1..10
END
expect_outcome 0 '.findings[0].accepted' -- squall run locked.yaml --allow-processes -j1
expect_outcome 3 -- squall run locked.yaml --allow-processes -j1 --seeds 2 --set faultMix=false \
    --set 'faults=[{name: early, kind: NodeChaos, action: kill, at: 500ms, duration: 1s}]'
finish
