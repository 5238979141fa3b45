#!/bin/bash
# The work that an outage test saves: shared boots, early ends, single repetitions and reuse. No result may change.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# After a restart, or ALWAYS, `site` lacks its page from LOST to BACK seconds.
cat >site.yaml <<'END'
squall: 2
name: site
system:
  groups:
    - name: site
      model: process
      nodes: 1
      options:
        protocol: http
        ready: {port: 80}
        environment: {LOST: "9999", BACK: "9999"}
        command:
          - busybox
          - sh
          - -c
          - >-
            if [ -e index.html ] || [ $ALWAYS ]; then
            (busybox sleep $LOST; busybox rm index.html) & (busybox sleep $BACK; echo hi >index.html) & fi;
            echo hi >index.html; exec busybox httpd -f -h .
    - {name: idle, model: process, nodes: 1, options: {protocol: none, command: [busybox, sleep, "9999"]}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: site, executor: constant-arrival-rate, rate: 1/s, requests: [{path: /, success: [2xx]}]}
outages: {partition: [site], freshPowerLoss: false, minDuration: 10s, maxDuration: 10s}
seeds: 7..8
END
site() { squall run site.yaml --allow-processes -j1 --recheck 0% "$@"; }
query() { sqlite3 -json "$1/results.sqlite" "$2"; }
runs() { query "$1" 'SELECT label, 0 + substr(seed, 3) AS seed, verdict, trace_hash, events, sim_ns / 1e9 AS s
    FROM run JOIN cell USING (cell_id) ORDER BY 1, 2'; }
# The number of runs for a purpose, from the last command's details.
spent() { sed -n "s/^  CPU time .* s  $1.*: //p" "$log" | head -n 1; }
environment=system.groups.site.options.environment

# ------------------------------------------------------------------------------------------- boots and lengths
expect_outcome 0 'any(.outage_notes[]; .topic == "observed")' -- site --out all
holds 'each seed boots once' test "$(spent shared)" = 2
expect_json 0 'length == 6' 'all(if .seed == 7 then .s > 109 else .s > 44 and .s < 50 end)' -- runs all
# A case that runs alone is not forked. Neither the choice of seeds nor that of cases changes its run.
for case in kill-site kill-idle partition-site; do
    expect_outcome 0 'any(.outage_notes[]; .topic == "observed-briefly")' -- site --out alone --seed 8 --set outages.case=$case
done
expect_json 0 ". == ($(runs all) | map(select(.seed == 8)))" -- runs alone
metrics="SELECT label, name, value FROM metric JOIN run USING (run_id) JOIN cell USING (cell_id)
    WHERE seed GLOB '*8' AND name NOT GLOB '*cpu*' ORDER BY 1, 2"
expect_json 0 'length > 30' ". == $(query all "$metrics")" -- query alone "$metrics"
expect 0 -- squall replay site.yaml --allow-processes --seed 8 --set outages.case=kill-idle --out all
for setting in outages.fullSeed=all outages.fullSeed=8 time.limit=110s 'thresholds={success: ["rate > 50%"]}'; do
    expect_outcome 0 -- site --out full --restart --seed 8 --set outages.case=kill-site --set "$setting"
    expect_json 0 '.[0].s > 109' -- runs full
done
# A threshold must not make the test easier: the first seed has the longest outage with and without it.
sed 's/^seeds: .*/seeds: 1..2/; s/minDuration: 10s/minDuration: 5s/' site.yaml >longest.yaml
for thresholds in null '{success: ["rate > 50%"]}'; do
    expect_outcome 0 -- squall run longest.yaml --allow-processes --out longest --restart --set outages.case=kill-site \
        --set "thresholds=$thresholds"
    expect_json 0 'map(.s == 10) == [true, false]' -- query longest \
        'SELECT (end_ns - start_ns) / 1e9 AS s FROM fault JOIN run USING (run_id) ORDER BY seed'
done

# ---------------------------------------------------------------------------------------------------- failures
# Only the first seed sees a late relapse. Its one repetition confirms, rechecks and explains it.
expect_outcome 1 -- site --out late --set $environment.LOST=60 --set 'outages.partition=[]'
holds 'the failure is repeated once' test "$(spent repetitions)" = 1
expect_json 0 'map(select(.verdict == "fail") | [.label, .seed]) == [["outage=kill-site", 7]]' -- runs late
expect_outcome 1 -- site --out one --seed 7 --recheck 100% \
    --set $environment.LOST=60 --set outages.case=kill-site
holds 'the story serves as recheck' test "$(spent repetitions)" = 1
expect_json 0 'length > 0' -- query one 'SELECT 1 FROM story JOIN recheck USING (run_id)'
expect_outcome 0 -- site --out both --seed 7 --set "$environment={ALWAYS: 1, LOST: 96, BACK: 104}" --set outages.kill=idle
holds 'two suspicious cases share their run without faults' test "$(spent '[a-z ]* faults,')" = 1
# A relapse within the 20 s keeps every seed running, and a slow recovery delays the end.
expect_outcome 1 -- site --out early --seed 8 --set $environment.LOST=18 --set outages.case=kill-site
expect_outcome 0 -- site --out slow --seed 8 --set $environment.LOST=0.1 --set $environment.BACK=30 --set outages.case=kill-site
expect_json 0 '.[0].s > 73 and .[0].s < 80' -- runs slow

# ------------------------------------------------------------------------------------------------------- edits
expect_outcome 0 '.runs == 6' -- site --out all --set outages.kill=site --set outages.partition=all
holds 'only the new case runs' test "$(spent 'runs')" = 2
expect_outcome 0 '.runs == 8' -- site --out all --set 'faults=[{name: own, kind: NodeChaos, action: pause, at: 20s, duration: 1s}]'
holds 'further faults concern only their case' test "$(spent 'runs')" = 2
expect_outcome 3 '.runs == 1' -- site --out futile --set load=null --set client=null --set 'system.groups.idle.options.after={site: ready}'

# ---------------------------------------------------------------------------------------------------- terminal
env -u CI TERM=xterm python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' \
    squall run site.yaml --allow-processes -j1 --seed 8 --out shown </dev/null >terminal.txt
holds 'each row appears early, and again in the summary' \
    test "$(grep -aoE '  (site|idle)  +[0-9a-z].* [a-z]+ 1' terminal.txt | awk '{ printf "%s ", $1 }')" = 'site idle site idle '
expect_json 0 ". == $(runs alone)" -- runs shown

finish
