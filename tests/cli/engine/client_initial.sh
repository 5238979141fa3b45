#!/bin/bash
# `initialCopies`: client processes that start before time 0.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >client.sh <<'END'
: <"${0%/*}/marker"
echo "started $SQUALL_COPY $(date +%-S)" >&2
eval "$BEFORE"
while read -r line; do
    sleep "${DELAY:-0}"
    id=${line#*'"id":'}
    echo "{\"id\":${id%%,*},\"type\":\"ok\"}"
done
END
touch marker
scenario initial.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: app, model: process, nodes: 1, options: {protocol: client, command: [sh, ./client.sh], initialCopies: 3}}
    - name: db
      model: process
      nodes: 1
      options: {protocol: none, command: [sh, -c, sleep 7; echo up; sleep 1000], ready: {log: up}}
    - {name: side, model: process, nodes: 1, options: {protocol: none, command: [sleep, 1000]}}
load: {ops: {rate: 10/s, arrivals: uniform, target: app, startTime: 100ms, workload: {readProportion: 0%, updateProportion: 100%}}}
checks: [always: process.runs]
END
app=system.groups.app.options
db=system.groups.db.options

# starts [OPTION...]: prints the number of processes that start before time 0 and after it, and the second of the first start.
starts()
{
    squall replay initial.yaml --allow-processes --program-log "$@" >printed &&
        awk '$3 == "started" {early += $1 <= 0; late += $1 > 0; if (early + late == 1) at = $5} END {print early, late, at}' printed
}

expect 0 '^3 0 7$' -- starts
expect 0 '^0 4 7$' -- starts --set $app.initialCopies=0
expect 0 '^2 0 7$' -- starts --set $app.copies=2
expect 0 '^3 2 7$' -- starts --set $app.environment.DELAY=0.45
expect 0 '^3 0 7$' -- starts --set $app.readyTimeout=1s
expect 0 '^3 0 7$' -- starts --set "$app.environment.BEFORE=sleep 0.65"
expect 0 '^3 0 0$' -- starts --set $db.ready=null
expect 0 '^3 0 0$' -- starts --set $db.after.app=ready --set $app.ready.command=true
expect 0 '^3 0 7$' -- starts --set system.groups.side.options.after.app=ready --set $app.ready.command=true
expect 0 '^3 3 7$' -- starts --set 'faults=[{name: kill, kind: NodeChaos, action: kill, selector: {node: app-1}, at: 450ms, duration: 10ms}]'
expect 2 initialCopies -- starts --set $db.initialCopies=1

# blamed SETTING: prints the nodes of a run's violations.
blamed()
{
    squall run initial.yaml --allow-processes --seed 1 --restart --out failed --set "$1" >printed
    sqlite3 failed/results.sqlite 'SELECT group_concat(node) FROM violation'
    rm -r failed
}

expect 0 '^app-1$' -- blamed "$app.environment.BEFORE=exit 3"
expect 0 '^db-1$' -- blamed $db.ready.log=never

# opens SEEDS: further seeds of a boot start no process.
opens()
{
    python3 "$root/tests/process/count_opens.py" marker squall run initial.yaml --allow-processes --jobs 1 --recheck 0% \
        --set seedsPerBoot=6 --seeds "$1" --out "seeds$1" >printed && cat opens
}

expect 0 "^$(opens 1..2)\$" -- opens 1..6
expect 0 -- squall run initial.yaml --allow-processes --set seedsPerBoot=3 --seeds 1..3 --recheck 100% --out rechecked

finish
