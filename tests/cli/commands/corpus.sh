#!/bin/bash
# `squall corpus` and regression seeds.
# shellcheck disable=SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir guarded
{
    sed 's/^seeds: .*/seeds: 1..2/' lossy.yaml
    echo 'sweep: {system.options.synchronous: [normal, full]}'
} >guarded/lossy.yaml
(
    cd guarded || exit
    squall run -q lossy.yaml --seed 1..8 >/dev/null
)
cp -r guarded/out/lossy moved
expect 2 @different-settings 'lossy.yaml' -- squall corpus add moved
# Results know their scenario from another folder too.
expect 0 'regressions.txt: 1 .*, 0 ' -- squall corpus add guarded/out/lossy
holds 'seeds are kept beside the scenario' [ -s guarded/regressions.txt ]
cd guarded || exit 2
expect 0 '^regressions.txt: 0 .*, 1 ' -- squall corpus add lossy
expect 0 '^regressions.txt: 0 .*, 1 ' -- squall corpus add out/lossy
expect 0 '^# ' '^lossy.yaml synchronous=normal no-lost-acked-write 0x[0-9a-f]{16} key [0-9]+: ' -- cat regressions.txt
expect 0 '^squall replay lossy.yaml --cell synchronous=normal --seed 0x[0-9a-f]{16}  # no-lost-acked-write: key ' -- \
    squall corpus list lossy
line=$(sed -n 's/ *#.*//p' "$log")
expect 0 "^$line" -- squall corpus list out/lossy
expect 1 'FAIL +no-lost-acked-write' -- $line
expect 2 @no-failure "'lossy'" -- squall corpus add lossy --cell synchronous=full
expect 2 @no-failure "'lossy.yaml'" -- squall corpus add lossy.yaml --seed 1..3 --cell synchronous=full
expect 0 '^regressions.txt: [0-9]+ ' -- squall corpus add lossy.yaml --seed 9..14
squall run -q lossy.yaml --set system.options.synchronous=off --out off >/dev/null
expect 2 @different-settings 'lossy.yaml' -- squall corpus add off
seeds=$(grep -c '^lossy' regressions.txt)
expect 1 ": $seeds .*regressions\.txt.* 1\.\.2$" 'regressions\.txt' -- squall run lossy.yaml --recheck 0
saved=$(grep -o ' 0x[0-9a-f]\{16\} ' regressions.txt | xargs printf '%d\n' 1 2 | sort -u | wc -l)
expect_outcome 1 "[.cells[].runs] == [$saved, $saved]" -- squall gate lossy
# those that are newer than the baseline are not missed there
squall run -q lossy.yaml --no-regressions --out before >/dev/null
paired='claims("baseline") | select(.topic == "runs") | .status == 0 and (.observed | [scan("[0-9]+")] == ["4", "4"])'
expect_outcome 1 "$paired" -- squall run lossy.yaml --baseline before
expect_outcome 1 "$paired" -- squall run lossy.yaml --no-regressions --out after --baseline lossy
expect 1 '!regressions\.txt' '2 [a-z]+ × 2 ' -- squall run lossy.yaml --seed 1..2
expect 1 '!regressions\.txt' '2 [a-z]+ × 2 ' -- squall run lossy.yaml --no-regressions
expect 1 'regressions\.txt' -- squall run lossy.yaml --set time.limit=10s --out longer
expect 0 '1 [a-z]+ × 2 ' -- squall run lossy.yaml --set system.options.synchronous=full --out full
# what nobody can judge any longer is no pass
sed 's/\[normal, full\]/[full, extra]/' lossy.yaml >other.yaml
sed 's/^lossy/other/' regressions.txt >mine
echo 'a word of mine' >>mine
cp mine regressions.txt
expect 2 @invalid-regressions "^squall: regressions.txt:2: 'other.yaml'.*'synchronous=normal'" -- squall run other.yaml
expect 0 'PASS' -- squall run -q other.yaml --no-regressions
expect 0 "'synchronous=normal'$" " $seeds [a-z]+ $seeds$" -- squall corpus prune
holds "pruning keeps only the user's line" test "$(grep -v '^#' regressions.txt)" = 'a word of mine'
sed 's/normal/full/' mine >regressions.txt
expect 0 " 0 [a-z]+ $seeds$" -- squall corpus prune other.yaml
expect 0 " $seeds [a-z]+ $seeds$" -- squall corpus prune other.yaml --passing
echo 'other.yaml - linearizable' >regressions.txt
expect 2 @invalid-regressions "regressions.txt:1: 'other.yaml - linearizable'" -- squall run other.yaml
expect 2 @unknown-command "'remove'" -- squall corpus remove
expect 2 @missing-argument -- squall corpus
cd .. || exit 2

finish
