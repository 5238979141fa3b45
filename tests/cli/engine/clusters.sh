#!/bin/bash
# The group key `cluster`. clusters_servers.sh runs built-in clients against real servers.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# member NAME NODES ROLE [OPTIONS] [KEYS]
member()
{
    echo "  - {name: $1, cluster: db, model: process, nodes: $2, ${5:+$5, }options: {protocol: none, roles: {leader: chief, follower: deputy},
      command: [sh, -c, 'echo $3 \${{name}} \${{index}} of \${{size}} with \${{others}}; exec sleep 99'], ${4:-}}}"
}
other() { echo "  - {name: $1, model: process, nodes: $2, options: {protocol: none, command: [sh, -c, '$3'], ${4:-}}}"; }
# system GROUP...
system() { printf '%s\n' 'squall: 2' 'name: db' 'time: {warmup: 0s, limit: 2s}' 'seeds: 1' 'system:' '  groups:' "$@" >db.yaml; }
run() { squall run db.yaml --allow-processes --restart -j1 --recheck 0% "$@"; }
replay() { squall replay db.yaml --allow-processes --seed 1 --program-log "$@"; }

# The members are not adjacent, and each has its own options.
system "$(member db1 1 deputy 'compare: echo same')" "$(other web 4 'echo ${{nodes db}} ${{nodes DB_2.x "{address}"}}; exec sleep 99')" \
    "$(member DB_2.x 1 chief 'compare: echo same, probes: {second: chief}')" \
    "$(member more 3 deputy 'compare: echo same, commands: {ask: "true"}')" \
    'checks: [always: {invariant: process.agrees}, sometimes: {probe: second}]'
expect 0 'DB_2.x-1 +chief DB_2.x-1 2 of 5 with db1-1,more-1,more-2,more-3$' 'more-2 +deputy more-2 4 of 5' \
    'web-1 +db1-1,DB_2.x-1,more-1,more-2,more-3 10.0.0.2$' -- replay
expect_outcome 0 'claim("process.agrees").result == "PASS"' 'probe("second") == 1' -- run
expect 0 -- squall report db
expect 0 '>db<' '>web<' -- cat out/db/report/index.html
expect_outcome 1 'signatures | length == 1' -- run --set 'system.groups.DB_2.x.options.compare=echo other'
shows 'db1-1.*same.*DB_2.x-1.*other'
expect_outcome 1 'claim("process.agrees").result == "FAIL"' -- run --set 'system.groups.db.options.compare=echo ${{name}}'
expect_outcome 0 'probe("leader.several-at-end") == 1' -- run --set 'checks=[sometimes: {probe: leader.several-at-end}]' \
    --set 'system.groups.db1.options.roles={leader: deputy}'

# Shrinking reduces each group of the cluster by itself.
expect 0 -- squall shrink db.yaml --allow-processes --seed 1 -j1 -o small.yaml --set 'system.groups.more.options.compare=echo other' \
    --set system.groups.db.options.commandTimeout=1ms --set system.groups.web=null --set 'checks=[always: process.agrees]'
expect 0 '!nodes: [2-9]' 'cluster: db' -- cat small.yaml

# victims KEYS: prints the nodes that a kill restarts.
victims()
{
    replay --set "faults=[{name: k, kind: NodeChaos, action: kill, at: 1s, duration: 100ms, $1}]" |
        awk '$1 > 1 && $3 ~ /^(chief|deputy|db1-1,)/ {print $2}' | sort | xargs
}
expect 0 '^DB_2.x-1$' -- victims 'selector: {group: db, role: leader}'
expect 0 '^db1-1$' -- victims 'selector: {node: db1}'
expect 0 '^more-1 more-2 more-3$' -- victims 'selector: {group: more}, mode: all'
expect 0 '^[^ ]+ [^ ]+ [^ ]+$' '!web' -- victims 'selector: {group: db}, mode: majority'

# refuses PATTERN SETTING
refuses() { expect 2 "$1" -- squall check db.yaml --set "$2"; }
ask='name: a, kind: AppChaos, signal: ask, at: 1s'
expect 0 -- squall check db.yaml --set "faults=[{$ask, selector: {group: more}}]"
refuses @unsupported-by-model "faults=[{$ask, selector: {group: db}}]"
refuses @unknown-node "faults=[{$ask, selector: {node: more}}]"
refuses @unknown-group 'load={a: {target: db1, rate: 1/s}}'
refuses @invalid-path system.groups.db.nodes=3
refuses @inconsistent-values system.groups.more.options.protocol=etcd
refuses @inconsistent-values system.groups.more.options.compare=null
refuses @conflicting-keys system.groups.more.copies=2
refuses @conflicting-keys system.groups.db1.spares=1
refuses @duplicate-name system.groups.db.cluster=web
refuses @duplicate-name system.groups.more.name=db1
refuses @unsupported-by-model 'system.groups.web={name: web, cluster: db, model: raft, nodes: 1}'

# Each group of a cluster has its own `setup`.
prepared() { member "$1" "$2" '$(cat disk)' "setup: [sh, -c, 'echo $3 >disk']"; }
system "$(member db1 1 none)" "$(prepared db2 2 two)" "$(prepared db3 1 three)"
expect 0 'db1-1 +none' 'db2-1 +two' 'db2-2 +two' 'db3-1 +three' -- replay

# The fault mix isolates a minority of the cluster, and spares one-shot programs. One member has the fault model.
system "$(member db1 1 chief)" "$(member db2 1 deputy '' 'faultModel: {tolerates: [partition]}')" "$(member db3 1 deputy)" \
    "$(other job 1 'sleep 9' 'oneShot: true')" 'checks: [always: {invariant: process.runs}]' 'faultMix: true'
drawn() { for seed in {1..6}; do squall replay db.yaml --allow-processes --until 1ms --seed "$seed"; done; }
expect 0 'mix-db-partition,.*mode: minority.*group: db' 'mix-db-partition-bridge' '!job' '!mix-kill' -- drawn
expect 2 @inconsistent-values -- squall check db.yaml --set 'system.groups.db3.faultModel={tolerates: [kill]}'

# An estimate counts the nodes of the cluster, so these sweeps give one curve.
for image in web db; do "$root/scenarios/compose/make-image.sh" -c '"Cmd": ["/usr/local/bin/sleep"]' images $image sleep || exit 2; done
cat >compose.yaml <<'END'
services:
  web: {image: web}
  db1: {image: db}
  db2: {image: db, profiles: [three, five]}
  db3: {image: db, profiles: [three, five]}
  db4: {image: db, profiles: [five]}
  db5: {image: db, profiles: [five]}
  idle: {image: web, profiles: [one]}
END
cat >sizes.yaml <<'END'
squall: 2
name: sizes
system: {compose: {files: ./compose.yaml, imagePath: ./images}, groups: {db1: {cluster: db}}}
availability: {mttf: 999h, mttr: 1h}
sweep: {system.compose.profiles: [one, three, five]}
END
sizes() { squall run sizes.yaml --restart --allow-processes "$@"; }
expect_outcome 0 '[.downtime[] | [.replicas, .gain.from_replicas]] == [[1, null], [3, 1], [5, 3]]' \
    '.downtime[1].seconds_per_year.value | between(94; 95)' -- sizes
sed 's/^sweep.*/sweep: {system.groups.db1.nodes: [1, 3]}/; s/imagePath/profiles: three, &/' sizes.yaml >nodes.yaml
expect_outcome 0 '[.downtime[] | [.replicas, .gain.from_replicas]] == [[3, null], [5, 3]]' -- \
    squall run nodes.yaml --allow-processes --out nodes
# Without the cluster, the first configuration counts `web`, which is no point of that curve.
sed -i 's/, groups: .*/}/' sizes.yaml
expect_outcome 0 '.downtime[1] | is({replicas: 3, gain: null})' -- sizes

finish
