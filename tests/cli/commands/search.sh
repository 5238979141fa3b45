#!/bin/bash
# Searching: `squall explain WORD` and `squall list scenarios [WORD]`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

in_terminal()
{
    script -qec "$*" /dev/null </dev/null >terminal.log
    code=$?
    tr -d '\r' <terminal.log
    return $code
}

# before FIRST SECOND FILE: both patterns occur, in this order.
before()
{
    [ "$(grep -En -m1 -e "$1" "$3" | cut -d: -f1)" -lt "$(grep -En -m1 -e "$2" "$3" | cut -d: -f1)" ]
}

mkdir -p scenarios/storage scenarios/start scenarios/mine
printf 'name: plain\ndescription: First sentence. It mentions a wombat.\n' >scenarios/start/plain.yaml
printf 'name: best\nformerName: olden\nsummary: Loses data at a fail-over\ndescription: More on it.\nlabels: {recommended: "yes"}\n' \
    >scenarios/storage/best.yaml
printf 'name: long\nsummary: "%s \\e[31m"\n' "$(seq -s ' word' 80)" >scenarios/storage/long.yaml
printf 'name: [\n' >scenarios/mine/broken.yaml

# ---------------------------------------------------------------------------------------------- list scenarios
expect 0 '^scenarios/start/plain.yaml$' '^scenarios/mine/broken.yaml$' '!olden' '!First' -- squall list scenarios
expect 0 '^  plain +First sentence\.$' '^  broken' '^mine$' ' \.\.\.$' '!olden' '!^.{101}' '!\.yaml' -- \
    in_terminal squall list scenarios --table
cp "$log" table
holds 'recommended examples come first' before '^  best ' '^  plain ' table
holds 'topics are in reading order' before '^  long ' '^mine' table
expect 0 '^  best ' ' 1 [a-z]* 4 .* --table' '!^  plain' -- in_terminal squall list scenarios
expect 0 '^  plain ' -- in_terminal squall list scenarios wombat
expect 0 '^  plain ' -- squall list scenarios --table
expect 0 '^### best$' '/gallery/best\.svg' '!### plain' -- squall explain --page gallery # not squall's wording
expect 0 '^scenarios/start/plain.yaml$' -- in_terminal squall list scenarios --paths
expect 0 'plain.yaml' '!best' -- squall list scenarios WOMBATS
for query in best failover 'leader election' olden 'data los'; do
    expect 0 'best.yaml' '!plain' -- squall list scenarios "$query"
done
expect 2 @no-match "'no such thing'" -- squall list scenarios no such thing
expect 2 @conflicting-options -- squall list models raft

# Without a gallery, a terminal gets all examples.
mkdir -p own/scenarios
cp scenarios/start/plain.yaml own/scenarios
expect 0 '^  plain ' '!--table' -- in_terminal env -C own squall list scenarios

# The shipped gallery fits one screen with the prompt. Its page has the same examples, each with a question and a picture.
expect 0 '!^.{101}' '!\.\.\.' -- in_terminal env -C "$root" squall list scenarios
cp "$log" screen
holds 'the gallery fits 24 lines' [ "$(wc -l <screen)" -lt 24 ]
listed=$(awk '/^  / { print $1 }' screen)
env -C "$root" squall explain --page gallery >gallery.md
holds 'the page has the listed examples' [ "$(awk '/^    squall run / { print $3 }' gallery.md)" = "$listed" ]
holds 'each has a question' [ "$(grep -c '^### .*?$' gallery.md)" = "$(wc -l <<<"$listed")" ]
holds 'each picture has an example' [ "$(basename -s .svg "$root"/docs/img/gallery/* | sort)" = "$(sort <<<"$listed")" ]

# The shipped examples, by the words that users try.
for pair in outbox:app-invariant lock:etcd-locks lock:lease-and-drift mysql:mysql-unsynced-log mysql:galera-crash k8s:nginx-early-quit docker:shop minio:minio; do
    expect 0 "/${pair#*:}\.ya?ml$" -- env -C "$root" squall list scenarios "${pair%:*}"
done
expect 0 '!\.yml$' -- env -C "$root" squall list scenarios
expect 0 '^  compose/shop/shop.yml ' -- env -C "$root" squall list scenarios --table shop
expect 0 'scenarios/compose/shop/shop.yml' -- env -C "$root" squall explain compose/shop/shop.yml

# ---------------------------------------------------------------------------------------------- explain
expect 0 ' best \(scenarios/storage/best.yaml\)' 'Loses data' 'More on it' -- squall explain best
expect 0 '^  best ' -- squall explain olden
expect 0 'word80 \\x1b' '!^.{101}' -- squall explain scenarios/storage/long.yaml
expect 0 '^  plain ' '!^  client.timeout ' -- squall explain wombat
snapshot only-a-scenario
for query in timeout Time-Outs TIMEOUT; do
    expect 0 '^  client.timeout ' '^  primary-backup.leaseTimeout ' -- squall explain "$query"
done
expect 0 '^  client.timeout ' ' --all ' '!^.{101}' -- in_terminal squall explain timeout
expect 0 '! --all ' -- in_terminal squall explain --all timeout
expect 0 '^  partition +\(NetworkChaos\) ' -- squall explain split brain
expect 0 '^  envoy ' -- squall explain envoy
expect 0 '^  sqlite-single ' -- squall explain sqlite-single
expect 0 '^  client.retry.pushback ' -- squall explain retry.pushback
expect 2 @no-match "'xyzzy'" -- squall explain xyzzy
expect 2 @no-match "'\*'" -- squall explain '*'
expect 2 @unknown-key=metastability -- squall explain metastabilty

squall explain --all >all
holds 'the keys of a distribution are printed once' [ "$(grep -c '^[^ ]*\.p99: ' all)" = 1 ]
expect 0 '^    keys: .* disk.default.read$' -- squall explain disk

# The entry that was asked for comes first, and the answer fits a screen.
for entry in client.timeout process.ready load.requests.operation faults.crashAt kill linearizable raft run; do
    in_terminal squall explain "${entry##*.}" >answer
    holds "$entry comes first" [ "$(awk 'NR == 2 { print $1 }' answer)" = "$entry" ]
done
expect 0 ' 500ms$' -- in_terminal squall explain timeout
expect 0 ' crashAt,' -- in_terminal squall explain faults
expect 0 ' healthcheck,' '!startInterval' -- in_terminal squall explain model.process
mapfile -t keys < <(sed -n 's/^\([a-zA-Z]*\): .*/\1/p' all)
for query in "${keys[@]}" faults.action model.process model.raft preset filesystem timeout requests run; do
    expect 0 . -- in_terminal squall explain "$query"
    holds "$query is explained on one screen" [ "$(fold -w 100 "$log" | wc -l)" -le 40 ]
done

# Every term of a row of synonyms finds every name of that row.
sed -n 's/^SYNONYMS("\(.*\)", "\(.*\)")$/\1\t\2/p' "$root/sim/cli/help/synonyms.def" >rows
holds 'all rows of synonyms are read' [ "$(wc -l <rows)" = "$(grep -c '^SYNONYMS' "$root/sim/cli/help/synonyms.def")" ]
while IFS="$(printf '\t')" read -r terms names; do
    echo "$terms" | tr '|' '\n' >terms
    while read -r term; do
        # The space keeps a term from being read as a top-level key.
        squall explain "$term " | sed -n 's/^  \([^ {]*\).*/\1/p' >found
        missing=$(echo "$names" | tr ' ' '\n' | sed 's/^[a-z]*://' | grep -vxFf found)
        holds "'$term' finds $missing" [ -z "$missing" ]
    done <terms
done <rows

finish
