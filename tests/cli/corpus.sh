#!/bin/bash
# `squall corpus` and regression seeds.
# shellcheck disable=SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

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
expect 2 "the results do not match the current .lossy.yaml." -- squall corpus add moved
# Results know their scenario from another folder too.
expect 0 'regressions.txt: 1 failing seed added, 0 already saved$' -- squall corpus add guarded/out/lossy
holds 'seeds are kept beside the scenario' [ -s guarded/regressions.txt ]
cd guarded || exit 2
expect 0 '^regressions.txt: 0 failing seeds added, 1 already saved$' -- squall corpus add lossy
expect 0 '^regressions.txt: 0 failing seeds added, 1 already saved$' -- squall corpus add out/lossy
expect 0 '^# ' '^lossy.yaml synchronous=normal no-lost-acked-write 0x[0-9a-f]{16} key [0-9]+: ' -- cat regressions.txt
expect 0 '^squall replay lossy.yaml --cell synchronous=normal --seed 0x[0-9a-f]{16}  # no-lost-acked-write: key ' -- \
    squall corpus list lossy
line=$(sed -n 's/ *#.*//p' "$log")
expect 0 "^$line" -- squall corpus list out/lossy
expect 1 'FAIL +no-lost-acked-write' -- $line
expect 2 "none of these runs of 'lossy' fails, so there is nothing to add" -- squall corpus add lossy --cell synchronous=full
expect 2 "none of these runs of 'lossy.yaml' fails" -- squall corpus add lossy.yaml --seed 1..3 --cell synchronous=full
expect 0 ' added, ' -- squall corpus add lossy.yaml --seed 9..30
expect 2 'do not match the current .lossy.yaml.' -- sh -c 'squall run -q lossy.yaml --set system.options.synchronous=off --out off
    squall corpus add off'
seeds=$(grep -c '^lossy' regressions.txt)
expect 1 "seeds: $seeds saved seeds? from regressions\.txt, then 1\.\.2$" -- squall run lossy.yaml --recheck 0
expect 1 'seeds [0-9]+[0-9,]*;[0-9,.]* evaluated' -- squall gate lossy
# those that are newer than the baseline are not missed there
squall run -q lossy.yaml --no-regressions --out before >/dev/null
expect 1 '- 4 runs compared, 4 of them identical' '!only in' -- squall run lossy.yaml --baseline before
expect 1 '- 4 runs compared, 4 of them identical' '!only in' -- \
    squall run lossy.yaml --no-regressions --out after --baseline lossy
expect 1 '!regression' '2 configurations × 2 seeds$' -- squall run lossy.yaml --seed 1..2
expect 1 '!regression' '2 configurations × 2 seeds$' -- squall run lossy.yaml --no-regressions
expect 1 'from regressions\.txt, then' -- squall run lossy.yaml --set time.limit=10s --out longer
expect 0 '1 configuration × 2 seeds$' -- squall run lossy.yaml --set system.options.synchronous=full --out full
# what nobody can judge any longer is no pass
sed 's/\[normal, full\]/[full, extra]/' lossy.yaml >other.yaml
sed 's/^lossy/other/' regressions.txt >mine
echo 'a word of mine' >>mine
cp mine regressions.txt
expect 2 "^squall: regressions.txt:2: 'other.yaml' no longer has the cell 'synchronous=normal'" -- squall run other.yaml
expect 0 'PASS' -- squall run -q other.yaml --no-regressions
expect 0 "no longer has the cell 'synchronous=normal'$" "removed $seeds of $seeds$" -- squall corpus prune
expect 0 '^a word of mine$' '!other' -- cat regressions.txt
sed 's/normal/full/' mine >regressions.txt
expect 0 ": removed 0 of $seeds$" -- squall corpus prune other.yaml
expect 0 ': it passes$' "removed $seeds of $seeds$" -- squall corpus prune other.yaml --passing
echo 'other.yaml - linearizable' >regressions.txt
expect 2 "regressions.txt:1: 'other.yaml - linearizable' is not a valid regression entry" -- squall run other.yaml
expect 2 "not 'remove'" -- squall corpus remove
expect 2 'no subcommand given' -- squall corpus
cd .. || exit 2

finish
