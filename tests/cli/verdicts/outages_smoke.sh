#!/bin/bash
# `squall run --smoke`, and the seed that only some cases of an outage test run.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# After a restart, `site` loses its page at LOST seconds.
cat >site.yaml <<'END'
squall: 2
name: site
system:
  groups:
    - {name: idle, model: process, nodes: 1, options: {protocol: none, command: [busybox, sleep, "9999"]}}
    - name: site
      model: process
      nodes: 1
      options:
        protocol: http
        ready: {port: 80}
        environment: {LOST: "9999"}
        command: [busybox, sh, -c, "if [ -e index.html ]; then (busybox sleep $LOST; busybox rm index.html) & fi;
                                    echo hi >index.html; exec busybox httpd -f -h ."]
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: site, executor: constant-arrival-rate, rate: 1/s, requests: [{path: /, success: [2xx]}]}
outages: {partition: [], restart: [idle], extraSeed: 2}
faultMix: {skip: [kill, power-loss]}
seeds: 1..2
END
site() { squall run site.yaml --allow-processes -j1 "$@"; }
lost=system.groups.site.options.environment.LOST
second="SELECT group_concat(label) FROM (SELECT label FROM run JOIN cell USING (cell_id) WHERE seed GLOB '*2' ORDER BY 1)"

# -------------------------------------------------------------------------------------------------- extra seed
expect_outcome 0 '.runs == 6 and .missing == 0' -- site --out all
stored all "$second" outage=random
expect_outcome 0 '.runs == 6' -- squall gate all
expect 0 '= 6 ' -- squall plan site.yaml --allow-processes
expect 0 '= 15 ' -- squall plan site.yaml --allow-processes --seed 1..3
expect 0 '= 8 ' -- squall plan site.yaml --allow-processes --set system.groups.idle.nodes=2
expect 0 '= 6 ' -- squall plan site.yaml --allow-processes --set system.groups.site.nodes=2
for shard in 1 2; do
    expect 0 -- site --shard $shard/2 --record-only --out parts
done
expect 0 -- squall merge parts
expect_outcome 0 '.runs == 6 and .missing == 0' -- squall gate parts

# ------------------------------------------------------------------------------------------------------- smoke
omits='any(.outage_notes[]; .topic == "omitted" and (.text | contains("failover")))'
expect_outcome 0 '.runs == 2' "$omits" -- site --smoke --out late --set $lost=60
stored late 'SELECT max(sim_ns) < 50e9 FROM run'
expect_outcome 0 "$omits" -- squall gate late
expect_outcome 1 "$omits | not" -- site --out late --set $lost=60 --set outages.case=kill-site
# The case that failed comes first, although the program has changed.
expect_outcome 1 '.runs == 1' '.failures[0].replay | contains("outages.smoke=true")' -- site --smoke --fail-fast --out late --set $lost=5
expect_outcome 1 '.runs == 2' -- site --smoke --fail-fast --out fresh --set $lost=5
shows 'FAIL requests-recover.*kill-site, seed 1'
sed '/^outages/d' site.yaml >plain.yaml
expect 2 @missing-prerequisite -- squall run plain.yaml --allow-processes --smoke

finish
