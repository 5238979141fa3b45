#!/bin/sh
# Shows what squall is for: a lost write and its replay, a metastable failure and its fix, a downtime curve, and an outage test.
# Each run must end as expected. The terminal gets its finding, and out/demo/index.html the first picture of its report.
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
    awk -v RS= '/^ / && (!found++ || /^ *(RESULTS|OUTAGES|requests|goodput) /) { print ""; print }' "$out/$name.txt"
    squall report "$out/$name" >/dev/null
    {
        printf '<h2>%s</h2>\n' "$question"
        sed -n 's|.*<p class="finding">\(.*\)</p>.*|<p>\1</p>|p' "$out/$name/report/index.html"
        printf '<picture><source media="(max-width:45rem)" srcset="%s/report/first-phone.svg">\n' "$name"
        printf '<img src="%s/report/first.svg" alt="The first picture of the report"></picture>\n' "$name"
        printf '<p><a href="%s/report/index.html">Full report</a></p>\n' "$name"
    } >>$page
}

lost_write()
{
    example lost-write 0 'Does WAIT keep a real Redis from losing writes in a failover?' \
        scenarios/replication/redis-loses-writes.yaml --allow-processes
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
<style>
:root{background:#fff}body{font:16px/1.5 'Liberation Sans',Arial,sans-serif;max-width:61em;margin:1em auto;padding:0 .8em;overflow-wrap:anywhere}
h2{font-size:1.25em;line-height:1.25;margin:2em 0 0}img{width:100%}
@media(prefers-color-scheme:dark){:root{color-scheme:dark;background:#1a1a1a}img{filter:invert(.9) hue-rotate(180deg)}}
</style>
<h1>squall demo</h1>
END
has_programs=$(squall list models | grep '^process ' || true)

[ -z "$has_programs" ] || lost_write
example retry-storm 0 'Does SQLite on Raft recover after its leader pauses for 10 s?' \
    scenarios/metastable/retry-storm.yaml --seeds 1
example replicas 0 'How many replicas do we need for 99.99%?' scenarios/availability/how-many-replicas.yaml
[ -z "$has_programs" ] || outages

printf '\nOpen the reports: %s\n' "$PWD/$page"
