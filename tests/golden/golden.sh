#!/bin/bash
# Golden digests: one line a case in tests/golden/digests.txt: scenario, seed, until, digest.
#   golden.sh record SQUALL            writes the digests anew
#   golden.sh check SQUALL...          every build must give them, with and without FMA and AVX2
# A case that runs a library has one line for each version, with a fifth field such as libraft-0.22.1,sqlite-3.46.1. Both
# actions use only the versions that SQUALL has. The other lines stay, and a case without a line for SQUALL is skipped.
# Each number of the engine (sim/core/engine.h) has a line `# engine NUMBER HASH` with a hash of the digests that it
# gives. A changed digest makes a new number and a new line; a case that is added or taken away changes only the hash.
set -u
cd "$(dirname "$0")/../.."
file=tests/golden/digests.txt
header=sim/core/engine.h
action=$1
shift

# The scenarios with programs run next to a build of program.c. Their digests must not depend on the compiler's choices.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
models=$("$1" list models) || exit 2
has_programs=$(echo "$models" | grep -c '^process ')
[ "$(uname -m)" = x86_64 ] || has_programs=0 # the stored digests of programs are those of x86-64
for level in O2 O0; do
    [ "$has_programs" -ne 0 ] || break
    mkdir "$work/$level" && cp tests/golden/*.yaml "$work/$level/" &&
        ${CC:-cc} "-$level" -D_GNU_SOURCE -ffreestanding -fno-stack-protector -nostdlib -static \
            -o "$work/$level/program" tests/golden/program.c &&
        scenarios/compose/make-image.sh "$work/$level/images" golden "$work/$level/program" || exit 2
done

# digest SQUALL SCENARIO SEED UNTIL [LEVEL]: prints it.
digest()
{
    path=$2
    case $path in tests/golden/*) path=$work/${5:-O2}/${path##*/} ;; esac
    "$1" replay "$path" --allow-processes --out /nonexistent --seed "$3" --until "$4" 2>/dev/null |
        sed -n 's/^  digest \([0-9a-f]*\),.*/\1/p'
}

# installed LIBRARIES: the same field with the versions that SQUALL has. A library that it lacks gets the version `none`.
installed()
{
    for library in $(echo "$1" | tr , ' '); do
        version=$(echo "$models" | sed -n "s/.*[( ]${library%-*} \([0-9][0-9.]*\).*/\1/p" | head -n 1)
        echo "${library%-*}-${version:-none}"
    done | paste -sd, -
}

# cases: one line for each case, in the format of the file, with the installed versions. Its digest is `-` if the file has
# none for those versions.
cases()
{
    awk '!/^#/ && !seen[$1, $2, $3]++' "$file" | while read -r scenario seed until _ libraries; do
        libraries=$(installed "$libraries")
        awk -v key="$scenario $seed $until" -v libraries="$libraries" \
            '$1 " " $2 " " $3 == key && $5 == libraries {digest = $4} END {print key, digest == "" ? "-" : digest, libraries}' "$file"
    done
}

# can_run SCENARIO LIBRARIES: SQUALL has the models of this case.
can_run()
{
    case $2 in *-none*) return 1 ;; esac
    case $1 in tests/golden/*) [ "$has_programs" -ne 0 ] ;; esac
}

hash_of()
{
    grep -v '^#' "$1" | sha256sum | cut -c1-16
}

# Those cases of the first file that have another digest in the second one.
changed()
{
    awk '/^#/ {next} {key = $1 " " $2 " " $3 " " $5} NR == FNR {if ($4 != "-") old[key] = $4; next} key in old && old[key] != $4' "$1" "$2"
}

# number OLD NEW: the engine's number and its line in NEW are what the digests ask for.
number()
{
    engine=$(sed -n 's/^#define ENGINE_NUMBER //p' "$header")
    if [ -n "$(changed "$1" "$2")" ]; then
        engine=$((engine + 1))
        sed -i "s/^#define ENGINE_NUMBER .*/#define ENGINE_NUMBER $engine/" "$header"
        echo "golden: digests have changed, so the engine has number $engine: build anew, and say why in the commit"
    else
        sed -i "/^# engine $engine /d" "$2"
        echo "golden: no digest has changed, the engine keeps number $engine"
    fi
    line="# engine $engine $(hash_of "$2")"
    sed -i "$(grep -c '^#' "$2")a $line" "$2"
}

if [ "$action" = record ]; then
    cases | while read -r scenario seed until _ libraries; do
        can_run "$scenario" "$libraries" || continue
        new=$(digest "$1" "$scenario" "$seed" "$until")
        [ -n "$new" ] || { echo "golden: $scenario gives no digest" >&2; exit 2; }
        echo "$scenario $seed $until $new${libraries:+ $libraries}"
    done >"$work/recorded" || exit 2
    # A new line replaces the one with the same versions, or follows the other lines of its case.
    grep '^#' "$file" >"$file.new"
    grep -hv '^#' "$file" "$work/recorded" | awk '
        {name = $1 " " $2 " " $3}
        !(name in place) {place[name] = ++count}
        {line[place[name] " " $5] = $0}
        END {for (key in line) print key "\t" line[key]}' | LC_ALL=C sort -n | cut -f2 >>"$file.new"
    number "$file" "$file.new"
    mv "$file.new" "$file"
    git diff --stat -- "$file"
    exit 0
fi

# shellcheck source=tests/lib.sh
. tests/lib.sh
expect()
{
    if [ "$1" = "$2" ] && [ -n "$1" ]; then good; else bad "$3: expected $1, got $2"; fi
}
expect "$(sed -n 's/^#define ENGINE_NUMBER //p' "$header") $(hash_of "$file")" \
    "$(sed -n 's/^# engine //p' "$file" | tail -n 1)" "number of the engine and hash of its digests: use \`make golden\`" # not squall's wording
expect "$(grep -c '^# engine ' "$file")" "$(sed -n 's/^# engine [0-9]* //p' "$file" | sort -u | wc -l)" \
    'each number of the engine has digests of its own' # not squall's wording
cases >"$work/cases"
while read -r scenario seed until golden libraries; do
    if [[ $scenario == tests/golden/* && $(uname -m) != x86_64 ]]; then
        skip "$scenario seed $seed" 'the host cannot run x86-64 code'
        continue
    elif ! can_run "$scenario" "$libraries"; then
        skip "$scenario seed $seed" 'the build omits its model'
        continue
    elif [ "$golden" = - ]; then
        skip "$scenario seed $seed" "it needs another version than $libraries"
        continue
    fi
    for squall in "$@"; do
        expect "$golden" "$(digest "$squall" "$scenario" "$seed" "$until")" "$squall $scenario seed $seed"
    done
    export GLIBC_TUNABLES=glibc.cpu.hwcaps=-FMA,-AVX2
    expect "$golden" "$(digest "$1" "$scenario" "$seed" "$until" O0)" "$1 $scenario seed $seed without FMA"
    unset GLIBC_TUNABLES
done <"$work/cases"
finish
