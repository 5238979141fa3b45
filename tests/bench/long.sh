#!/bin/sh
# Measures the cost of a very large campaign: writing runs, resuming with nothing left to do,
# evaluating, plotting, comparing and merging. The runs are as short as possible, so the results
# file dominates. Prints microseconds of CPU time per run for 2%, 10% and 100% of RUNS. The last
# column is the cost per run relative to the previous campaign.
#   long.sh SQUALL [RUNS]         RUNS: a million, which takes ten minutes and 2 GiB in TMPDIR
set -eu
squall=$(realpath "$1")
runs=${2:-1000000}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
cat >long.yaml <<'EOF'
squall: 2
name: long
time: {warmup: 100ms, limit: 1s}
system: {model: server, nodes: 1}
load: {web: {rate: 20/s}}
seeds: 1..1
EOF

# spent: seconds of processor time of all commands so far.
spent()
{
    awk -v tick="$(getconf CLK_TCK)" '{ print ($16 + $17) / tick }' "/proc/$$/stat"
}

# cost COUNT NAME COMMAND...
cost()
{
    count=$1
    name=$2
    shift 2
    before=$(spent)
    "$@" >log 2>&1 || { cat log; exit 1; }
    each=$(awk -v a="$before" -v b="$(spent)" -v n="$count" 'BEGIN { printf "%.1f", (b - a) * 1e6 / n }')
    last=$(sed -n "s/^$name //p" costs 2>/dev/null | tail -n 1)
    echo "$name $each" >>costs
    printf '%9s runs  %-8s %8s us a run  %s\n' "$count" "$name" "$each" \
        "$(awk -v a="${last:-0}" -v b="$each" 'BEGIN { if (a > 0) printf "%.2f", b / a }')"
}

for count in $((runs / 50)) $((runs / 10)) "$runs"; do
    cost "$count" write "$squall" run long.yaml --seed "1..$count" --out one
    cost "$count" resume "$squall" run long.yaml --seed "1..$count" --out one
    cost "$count" gate "$squall" gate one
    cost "$count" report "$squall" report one
    cost "$count" compare "$squall" compare one one
    cost "$count" merge "$squall" merge two one
    printf '%9s runs  %-8s %8s bytes a run\n' "$count" size $(($(stat -c %s one/results.sqlite) / count))
    rm -r one two
done
