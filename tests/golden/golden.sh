#!/bin/sh
# Golden digests: one line a case in tests/golden/digests.txt: scenario, seed, until, digest.
#   golden.sh record SQUALL            writes the digests anew
#   golden.sh check SQUALL...          every build must give them, with and without FMA and AVX2
# Each number of the engine (sim/core/engine.h) has a line `# engine NUMBER HASH` with a hash of the digests that it
# gives. A changed digest makes a new number and a new line; a case that is added or taken away changes only the hash.
set -u
cd "$(dirname "$0")/../.."
file=tests/golden/digests.txt
header=sim/core/engine.h
action=$1
shift

# The scenario with programs runs next to a build of program.c. Its digests must not depend on the compiler's choices.
programs=tests/golden/programs.yaml
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for level in O2 O0; do
    mkdir "$work/$level" && cp "$programs" "$work/$level/" &&
        ${CC:-cc} "-$level" -D_GNU_SOURCE -ffreestanding -fno-stack-protector -nostdlib -static \
            -o "$work/$level/program" tests/golden/program.c || exit 2
done

# digest SQUALL SCENARIO SEED UNTIL [LEVEL]: prints it.
digest()
{
    path=$2
    [ "$path" != "$programs" ] || path=$work/${5:-O2}/programs.yaml
    "$1" replay "$path" --allow-processes --out /nonexistent --seed "$3" --until "$4" 2>/dev/null |
        sed -n 's/^  digest \([0-9a-f]*\),.*/\1/p'
}

hash_of()
{
    grep -v '^#' "$1" | sha256sum | cut -c1-16
}

# Those cases of the first file that have another digest in the second one.
changed()
{
    awk '/^#/ {next} {key = $1 " " $2 " " $3} NR == FNR {old[key] = $4; next} key in old && old[key] != $4' "$1" "$2"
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
    grep '^#' "$file" >"$file.new"
    grep -v '^#' "$file" | while read -r scenario seed until old; do
        echo "$scenario $seed $until $(digest "$1" "$scenario" "$seed" "$until")" >>"$file.new"
    done
    number "$file" "$file.new"
    mv "$file.new" "$file"
    git diff --stat -- "$file"
    exit 0
fi

passed=0
failed=0
expect()
{
    if [ "$1" = "$2" ] && [ -n "$1" ]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        echo "FAIL $3: expected $1, got $2"
    fi
}
expect "$(sed -n 's/^#define ENGINE_NUMBER //p' "$header") $(hash_of "$file")" \
    "$(sed -n 's/^# engine //p' "$file" | tail -n 1)" "number of the engine and hash of its digests: use \`make golden\`"
expect "$(grep -c '^# engine ' "$file")" "$(sed -n 's/^# engine [0-9]* //p' "$file" | sort -u | wc -l)" \
    'each number of the engine has digests of its own'
while read -r scenario seed until golden; do
    case $scenario in '#'* | '') continue ;; esac
    for squall in "$@"; do
        expect "$golden" "$(digest "$squall" "$scenario" "$seed" "$until")" "$squall $scenario seed $seed"
    done
    export GLIBC_TUNABLES=glibc.cpu.hwcaps=-FMA,-AVX2
    expect "$golden" "$(digest "$1" "$scenario" "$seed" "$until" O0)" "$1 $scenario seed $seed without FMA"
    unset GLIBC_TUNABLES
done <"$file"
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
