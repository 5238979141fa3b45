#!/bin/bash
# Planted bugs: every check must find the bug that is there for it.
#   bugs.sh SQUALL FILE...      those bugs, or files of verdicts/
#   bugs.sh SQUALL plugins      a plug-in without a bug must do, event by event, what the product's model does
#   bugs.sh SQUALL checks       every check has a bug
# Each tests/bugs/NAME.yaml names, among its labels, the bug to plant (tests/bugs/plants.h) and the
# check that must find it, or several that all must. The bug is in the first model that the file
# names; where that is not `system.model`, the label `place` says in what. The scenario runs with the
# plug-in that has the bug, seed by seed from 1 on, until the check is violated: at most as many
# seeds as the file says.
# Then it runs with the product's own model, without the bug, on the same seeds (ten at least):
# nothing may be violated. A bug that only another version of a library lets out is skipped.
set -u
squall=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
shift
cd "$(dirname "$0")/../.."
# shellcheck source=tests/lib.sh
. tests/lib.sh
# shellcheck source=tests/outcome.sh
. tests/outcome.sh
mode=$(dirname "$squall")
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
trap 'exit 1' HUP INT TERM
log=$out/log
json=$out/json

# label FILE KEY: what the scenario says under labels.
label()
{
    sed -n "s/^labels: .*[{ ]$2: \([^,}]*\).*/\1/p" "$1"
}

# model_of FILE: the product's model that the bug is planted in.
model_of()
{
    own=$(sed -n 's/^ *model: //p' "$1")
    echo "${own:-raft}"
}

# place_of FILE: the key that has that model.
place_of()
{
    at=$(label "$1" place | tr -d "'")
    echo "${at:-system}"
}

# run_seeds FILE SEEDS ARGUMENT...: the runs; their text is in $log, and their JSON in $json.
run_seeds()
{
    run_file=$1
    run_range=$2
    shift 2
    rm -rf "$work/results" "$json"
    "$squall" run "$run_file" --seed "$run_range" --jobs 1 --recheck 0 --keep-series none --quiet \
        --out "$work/results" --format json="$json" "$@" >"$log" 2>&1
}

# has_found: the last run violated $check. (What model.always watches is reported under the names
# that the models give their invariants; there the scenario's expectation is enough.)
has_found()
{
    for one in $check; do
        [ "$one" = model.always ] || has_expected_failure "$json" "$one" || return 1
    done
}

# find_bug FILE: the whole test of one bug. A run that shows only consequences of the bug, which the
# scenario allows besides, has not found it.
find_bug()
{
    name=$(basename "$1" .yaml)
    plant=$(label "$1" plant)
    check=$(label "$1" check)
    place=$(place_of "$1")
    bound=$(sed -n 's/^seeds: 1\.\.\([0-9]*\)$/\1/p' "$1")
    plugin=$mode/planted-$(model_of "$1").so
    if [ ! -e "$plugin" ] && ! "$squall" list models | grep -q "^$(model_of "$1") "; then
        skip "$name" "the build omits the model $(model_of "$1")"
        return
    fi
    work=$out/$name
    mkdir "$work"
    seed=0
    is_found=0
    while [ "$is_found" -eq 0 ] && [ "$seed" -lt "$bound" ]; do
        seed=$((seed + 1))
        if run_seeds "$1" "$seed" --set "$place.model=$plugin" --set "$place.options.plant=$plant"; then
            if reason=$(skip_reason "$json"); then
                skip "$name" "$reason"
                return
            fi
            has_found && is_found=1
        elif ! lacks_expected_failure "$json"; then
            bad "$name: $check: something else went wrong in seed $seed"
            return
        fi
    done
    if [ "$is_found" -eq 0 ]; then
        bad "$name: $check: not found in $seed seeds"
    elif run_seeds "$1" "1..$((seed < 10 ? 10 : seed))" --set expect=pass; then
        good
        echo "ok    $name: $check after $seed of $bound seeds"
    else
        bad "$name: $check: violated without the bug"
    fi
}

# same_as_product MODEL FILE: the plug-in without a bug has the product's digest.
same_as_product()
{
    ours=$("$squall" replay "$2" --seed 1 2>&1 | grep ' digest ')
    planted="$(place_of "$2").model=$mode/planted-$1.so"
    theirs=$("$squall" replay "$2" --seed 1 --set "$planted" 2>&1 | grep ' digest ')
    if [ -n "$ours" ] && [ "$ours" = "$theirs" ]; then
        good
    else
        bad "planted-$1.so without a bug differs from $1: '$theirs', '$ours'"
    fi
}

plugins()
{
    for file in tests/bugs/*.yaml; do
        model=$(model_of "$file")
        [ ! -e "$mode/planted-$model.so" ] || [ -e "$out/$model.same" ] || same_as_product "$model" "$file"
        : >"$out/$model.same"
    done
}

# What models state themselves is found by model.always; the list names the models behind it.
# `plugin` is the user's own checker.
checks()
{
    for file in tests/bugs/*.yaml; do label "$file" check; done | tr ' ' '\n' >"$out/planted"
    basename -s .yaml tests/bugs/verdicts/*.yaml >>"$out/planted"
    for check in $("$squall" list checks | grep -Ev '^plugin | \([a-z-]+(, [a-z-]+)*\)$' | cut -d' ' -f1); do
        holds "no planted bug is there for $check" grep -qx "$check" "$out/planted"
    done
}

for file in "$@"; do
    case $file in
    plugins) plugins ;;
    checks) checks ;;
    # The verdicts of the four arms are no planted bugs: loads that deserve each of them, and only that.
    # The bug for the check `antithesis` is there too, because it is in a program and needs no plugin.
    */verdicts/*) holds "$file" "$squall" run "$file" --allow-processes --quiet --out "$out/verdict-$(basename "$file" .yaml)" ;;
    *) find_bug "$file" ;;
    esac
done
finish
