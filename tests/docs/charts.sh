#!/bin/bash
# Redraws the chart of README.md's scenario, and the pictures of the gallery. Each of those is the first one in its report.
# Prints the CPU seconds of each run. The gallery's real servers must be in PATH.
#   charts.sh SQUALL [NAME...]      all pictures, or those of these examples; `spike` is the scenario of README.md
set -eu
squall=$(realpath "$1")
shift
root=$(cd "$(dirname "$0")/../.." && pwd)
images=$root/docs/img
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
ln -s "$root/scenarios" .

# run SCENARIO STATUS
run()
{
    local status=0 TIMEFORMAT='%U %S'
    { time "$squall" run "$1" --allow-processes >log 2>&1 || status=$?; } 2>seconds
    if [ "$status" -ne "$2" ]; then
        cat log
        exit 1
    fi
    awk -v name="$1" '{ printf "%5.1f  %s\n", $1 + $2, name }' seconds
}

if [ $# -eq 0 ]; then
    mapfile -t names < <("$squall" explain --page gallery | sed -n 's|.*/img/gallery/\(.*\)\.svg)$|\1|p')
    set -- spike "${names[@]}"
    for picture in "$images"/gallery/*.svg; do
        [[ " $* " = *" $(basename "$picture" .svg) "* ]] || rm -f "$picture"
    done
fi
mkdir -p "$images/gallery"
for name; do
    if [ "$name" = spike ]; then
        awk '/^```/ { inside = $2 == "spike.yaml"; next } inside' "$root/README.md" >spike.yaml
        run spike.yaml 1
        "$squall" report spike --plot arms >/dev/null
        cp out/spike/report/img/arms-1-*.svg "$images/metastable.svg"
    else
        run "$name" 0
        "$squall" report "$name" >/dev/null
        sed 's/^[[:space:]]*//; /^$/d' "out/$name/report/first.svg" >"$images/gallery/$name.svg"
    fi
done
