#!/bin/sh
# Shows what squall is for: a lost write and its replay, a metastable failure and its fix, a downtime curve, and an outage test.
# Each run must end as expected. The terminal gets its finding, and out/demo/index.html links the reports.
#   demo.sh SQUALL
set -eu
squall=$(realpath "$1")
cd "$(dirname "$0")/.."
PATH=${squall%/*}:${squall%/*}/../servers/bin:$PATH:/usr/sbin
out=out/demo
page=$out/index.html
mkdir -p $out

# expect STATUS LOG COMMAND...: after any other exit status, prints the log and ends the demo.
expect()
{
    wanted=$1 log=$2 status=0
    shift 2
    "$@" >"$log" || status=$?
    [ "$status" -ne "$wanted" ] || return 0
    cat "$log"
    echo "demo: '$*' exited with status $status instead of $wanted" >&2
    exit 1
}

# example NAME STATUS QUESTION SCENARIO [OPTION...]: prints the finding, which is the first indented paragraph, and the main table.
example()
{
    name=$1 code=$2 question=$3
    shift 3
    printf '\n%s\n' "$question"
    expect "$code" "$out/$name.txt" squall run "$@" --out "$out/$name"
    awk -v RS= '/^ / && (!found++ || /^ *(RESULTS|OUTAGES) /) { print ""; print }' "$out/$name.txt" | tee $out/shown.txt
    squall report "$out/$name" >/dev/null
    {
        printf '<h2><a href="%s/report/index.html">%s</a></h2>\n<pre>' "$name" "$question"
        sed 's/&/\&amp;/g; s/</\&lt;/g' $out/shown.txt
        echo '</pre>'
    } >>$page
}

lost_write()
{
    example lost-write 0 'Does a real Redis with 2 replicas lose writes in a failover?' \
        scenarios/replication/redis-loses-writes.yaml --set system.options.wait=0 --seeds 2 --allow-processes
    replay=$(grep -om1 'squall replay .*--expect-hash.*' $out/lost-write.txt)
    printf '\n  The same seed gives the same run:\n  $ %s --reruns 0\n' "$replay"
    # shellcheck disable=SC2086  # the command has only plain words
    expect 1 $out/replay.txt $replay --reruns 0
    grep -m2 digest $out/replay.txt
}

outages()
{
    site=$out/compose/site
    mkdir -p $out/compose
    cp -R scenarios/compose/. $out/compose
    $site/build.sh
    if ! (cd $site && squall import compose.yml --image-path images --allow-processes >site.yaml 2>import.txt); then
        cat $site/import.txt >&2
        exit 1
    fi
    example outages 1 'What happens when a service of a Compose file goes down?' $site/site.yaml --allow-processes
}

cat >$page <<'END'
<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>squall demo</title>
<style>:root{color-scheme:light dark}body{font-family:sans-serif;max-width:60em;margin:2em auto;padding:0 1em}pre{overflow-x:auto}</style>
<h1>squall demo</h1>
<p>Each question links to its report.</p>
END
has_programs=$(squall list models | grep '^process ' || true)

[ -z "$has_programs" ] || lost_write
example retry-storm 0 'Does SQLite on Raft recover after its leader pauses for 10 s?' \
    scenarios/metastable/retry-storm.yaml --set system.options.groupCommit=true --seeds 1
example replicas 0 'How many replicas do we need?' scenarios/availability/how-many-replicas.yaml
[ -z "$has_programs" ] || outages

printf '\nOpen the reports: %s\n' "$PWD/$page"
