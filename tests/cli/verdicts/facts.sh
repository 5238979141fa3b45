#!/bin/bash
# An outcome depends on the facts that runs store, and not on their messages. Only results of 0.7.0 and earlier are parsed.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# outcome_after RESULTS SQL: what `squall gate` concludes from a changed copy, in lower case.
outcome_after()
{
    rm -rf copy
    cp -r "$1" copy
    sqlite3 -batch -init /dev/null copy/results.sqlite "$2" &&
        squall gate copy --format json | jq '.outcomes[0] | {answer, checks, claims, failures, outage_notes}' | tr '[:upper:]' '[:lower:]'
}

# rests_on FACT RESULTS OLD_WORDS: the last is SQL that gives the messages the wording of 0.7.0.
rests_on()
{
    local forget="DELETE FROM metric WHERE name GLOB 'fact.$1*'; DELETE FROM note WHERE kind='$1'" with_fact
    local shout='UPDATE violation SET message=upper(message); UPDATE doubt SET message=upper(message);
        UPDATE note SET text=upper(text)'
    with_fact=$(outcome_after "$2" "$3")
    holds "$1: other words change the outcome" [ "$(outcome_after "$2" "$3; $shout")" = "${with_fact:?}" ]
    holds "$1: a new run's message replaces the fact" [ "$(outcome_after "$2" "$3; $forget")" != "$with_fact" ]
    holds "$1: an older run has another outcome" \
        [ "$(outcome_after "$2" "$3; $forget; UPDATE build SET version='0.7.0 (build 0)'; PRAGMA user_version=2")" = "$with_fact" ]
}

scenario unread.yaml <<'END'
time: {warmup: 0s, limit: 5s}
system: {model: raft-sqlite, nodes: 3}
load: {shop: {rate: 20/s, workload: {recordCount: 4}}}
faults: [{name: erase, kind: NodeChaos, action: wipe, mode: all, at: 4s, duration: 200ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1
END
expect_outcome 3 'claim("no-lost-acked-write").gap == "missing-evidence"' -- squall run unread.yaml --out unread
rests_on missing-evidence unread "UPDATE doubt SET message='not evaluated: no read succeeded';
    UPDATE metric SET value=length('not evaluated: ') WHERE name GLOB 'fact.missing-evidence *'"

scenario stuck.yaml <<'END'
time: {warmup: 1s, limit: 3s}
system: {model: sqlite-single, nodes: 1}
load: {steady: {rate: 20/s, workload: {recordCount: 10, readProportion: 100%, updateProportion: 0%}}}
client: {deadline: 300ms, timeout: 100ms, retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 20ms}}
availability:
  life: {mean: 99h, distribution: exponential}
  repair: {mean: 1h, distribution: exponential}
  services: [{name: store, needed: any}]
  estimator: decompose
  episodes: {settle: 2s, phase: 500ms, window: 1ms, pilot: 4, count: 40}
seeds: 1
END
expect_outcome 1 '.failures[0].replay | endswith("--episode quorum-back:0-1#0")' -- squall run stuck.yaml --out stuck
rests_on failed-episode stuck "UPDATE violation SET message='it is stuck; replay it with --episode quorum-back:0-1#0'"

if ! has_programs; then
    skip "$topic: programs" 'the build omits the model process'
    finish
    exit
fi

# The worker keeps running, but never calls the site again after a failure.
cat >worker.yaml <<'END'
squall: 2
name: worker
time: {warmup: 0s, limit: 120s}
system:
  groups:
    - name: site
      model: process
      nodes: 1
      options: {protocol: http, ready: {port: 80}, command: [busybox, sh, -c, "echo hi >jobs; exec busybox httpd -f -h ."]}
    - name: worker
      model: process
      nodes: 1
      options:
        protocol: none
        command:
          - busybox
          - sh
          - -c
          - >-
            while busybox sleep 2 && printf "GET /jobs HTTP/1.0\r\n\r\n" | busybox nc site-1 80; do :; done >/dev/null;
            exec busybox sleep 9999
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: site, executor: constant-arrival-rate, rate: 1/s, requests: [{path: /jobs, success: [2xx]}]}
faults: [{name: kill, kind: NodeChaos, action: kill, selector: {group: site}, at: 30s, duration: 5s}]
seeds: 1
END
worker() { squall run worker.yaml --allow-processes -j1 --recheck 0% "$@"; }
expect 1 -- worker --out checked --set 'checks=[eventually: {predicate: goodput >= 0.9 * baseline, within: 30s}]'
rests_on partial-recovery checked "UPDATE violation SET message='total goodput recovered after the last fault, but no call did'"
# After a kill alone, the diagnosis would fail the run.
expect 3 'untested-service' -- worker --out unchecked --set 'thresholds={success: ["rate > 50%"]}' \
    --set 'faults=[{name: kill, kind: NodeChaos, action: kill, selector: {group: site}, at: 30s, duration: 5s},
        {name: wipe, kind: NodeChaos, action: wipe, selector: {group: site}, at: 40s, duration: 1s}]'
rests_on stopped-calls unchecked "UPDATE note SET text='its calls did not recover' WHERE kind='untested-service'" # not squall's wording

# After its first restart, the server answers every command with the error in its argument.
cat >server.py <<'END'
import _socket as net, os, sys
reply = f'-{sys.argv[1]}\r\n'.encode() if os.path.exists('started') else b'+OK\r\n'
open('started', 'w').close()
listener = net.socket()
listener.setsockopt(net.SOL_SOCKET, net.SO_REUSEADDR, 1)
listener.bind(('', 6379))
listener.listen()
while True:
    client = listener._accept()[0]
    while request := os.read(client, 4096):
        os.write(client, reply * request.count(b'*'))
END
cat >server.yaml <<'END'
squall: 2
name: server
system:
  groups:
    - {name: db, model: process, nodes: 1, options: {protocol: redis, ready: {port: 6379}, command: [python3], connections: 1, reads: any}}
load: {app: {target: db, rate: 2/s, workload: {readProportion: 0%, updateProportion: 100%}}}
outages: {case: kill-db, within: 10s, minDuration: 5s, maxDuration: 5s}
seeds: 1
END
for error in 'NOAUTH who are you' 'ERR no table'; do
    expect_outcome 1 "any(.outage_notes[][] | strings; endswith(\": $error.\"))" -- squall run server.yaml --allow-processes -j1 \
        --recheck 0% --restart --out refused --set "system.groups.db.options.command=[python3, -S, ./server.py, $error]"
done
rests_on server-reply refused "UPDATE note SET text='it said \`ERR no table\`, so log in' WHERE kind='server-error'"

finish
