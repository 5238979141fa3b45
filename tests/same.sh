#!/bin/sh
# Compares the output of two squall binaries. Runs both on the scenarios of the tier `pr` and all
# that run real programs, with the seeds in SEEDS (default 1..3). Compares the result rows with each run's digest, terminal output, the
# JSON of `check`, `run` and `replay`, report data and scripts, every --help and the schema. Identities, digests of results files,
# squall's version and costs are excluded, because they depend on the binary's hash or on the clock.
#   same.sh OLD NEW [PATTERN]     OLD and NEW: a program, or a folder that `same.sh record` has written
#   same.sh record SQUALL FOLDER [PATTERN]
# A scenario that is refused (exit 2) fails the comparison. The digests of real programs cover addresses, so they can change with the
# size of squall-load. Record both sides from one checkout.
# PATTERN picks scenarios by a part of their path. Prints each difference; exit status 1 when there is one.
set -eu
cd "$(dirname "$0")/.."
root=$PWD

# rows FILE FOLDER: each table as text, with cell and seed in the place of identities. This query writes one query for each table.
# Sums of reals differ in their last digits by the order of rows.
rows()
{
    mkdir -p "$2"
    sqlite3 "$1" <<'END' | (cd "$2" && sqlite3 -bail "$1")
WITH tables AS (
    SELECT s.name, max(c.name = 'run_id') AS has_run, max(c.name = 'cell_id') AS has_cell,
        group_concat(printf(iif(c.type = 'REAL', 'printf(''|%%.12g'', t."%w")', '''|'' || quote(t."%w")'), c.name), ' || ')
            FILTER (WHERE c.name NOT LIKE '%\_id' ESCAPE '\') AS columns
    FROM sqlite_schema s, pragma_table_info(s.name) c
    WHERE s.type = 'table' AND s.name NOT LIKE 'sqlite%' AND s.name NOT IN
        ('build', 'shard', 'shard_plan', 'cell_identity', 'run_cost', 'computation', 'recheck', 'input', 'run_input', 'episode_record')
    GROUP BY s.name)
SELECT printf('.once %s%sSELECT %s%s FROM "%w" t %s ORDER BY 1;', name, char(10),
    iif(has_run, 'c.label || ''|'' || r.seed || ', iif(has_cell, 'c.label || ', '')), columns, name,
    iif(has_run, 'JOIN run r ON r.run_id = t.run_id JOIN cell c ON c.cell_id = r.cell_id',
        iif(has_cell, 'JOIN cell c ON c.cell_id = t.cell_id', '')))
FROM tables;
END
}

# one SQUALL FOLDER SCENARIO: runs it and keeps what it says. KEEP names a copy of its results file.
one()
{
    name=$(basename "$3" .yaml)
    kept=$2/$name
    work=$(mktemp -d)
    mkdir -p "$kept"
    status=0
    (cd "$work" && ln -s "$root/scenarios" "$root/tests" . &&
        "$1" run "$3" --allow-processes --seed "${SEEDS:-1..3}" --jobs 1 --out results --format json=run.json
    ) >"$work/text" 2>"$work/errors" || status=$?
    grep -Ev ' (seeds|replications)/s ' "$work/errors" >>"$work/text" || true
    echo "exit $status" >>"$work/text"
    (cd "$work" && "$1" check "$3" --format json) >"$work/check.json" 2>>"$work/text" || true
    (cd "$work" && "$1" replay "$3" --allow-processes --seed 1 --format json=replay.json) >/dev/null 2>&1 || true
    jq 'del(.outcomes[]? | .digest, .cells[].id)' "$work"/*.json >>"$work/text"
    sed -E 's/digest [0-9a-f]{16}/digest -/; s/[0-9.]+ \(build [0-9a-f]+\)/(build -)/; s/[0-9.]+ s of CPU time/- s of CPU time/' \
        "$work/text" >"$kept/text"
    if [ -f "$work/results/results.sqlite" ]; then
        [ -z "${KEEP:-}" ] || cp "$work/results/results.sqlite" "$KEEP"
        rows "$work/results/results.sqlite" "$kept/rows"
        (cd "$work" && "$1" report results) >"$kept/report.log" 2>&1 || true
        mkdir -p "$kept/report"
        (cd "$work/results/report" && find . \( -name '*.csv' -o -name '*.gp' \) -exec cp --parents '{}' "$kept/report" ';')
    fi
    rm -rf "$work"
    if [ "$status" -eq 2 ]; then
        cat "$kept/text" >&2
        return 1
    fi
}

scenarios()
{
    { grep -l -e '^labels:.*tier: pr' -e 'model: process' scenarios/*/*.yaml && ls tests/process/*.yaml; } | grep -e "$1" |
        grep -v 'servers/.*-availability' | # these take minutes
        while read -r file; do [ -L "$file" ] || echo "$file"; done # a link is the former name of another file
}

# record SQUALL FOLDER PATTERN
record()
{
    squall=$(realpath "$1")
    mkdir -p "$2"
    folder=$(realpath "$2")
    "$squall" --help >"$folder/help" 2>&1 || true
    for command in $("$squall" --help | sed -nE 's/^  ([a-z][a-z-]*) +.*/\1/p'); do
        { "$squall" "$command" --help || true; } >>"$folder/help" 2>&1
    done
    "$squall" check --schema >"$folder/schema" 2>&1 || true
    scenarios "$3" | xargs -P "$(nproc)" -I '{}' "$root/tests/same.sh" one "$squall" "$folder" '{}'
}

case $1 in
one) one "$2" "$3" "$4"; exit ;;
record) record "$2" "$3" "${4-.}"; exit ;;
esac
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
pattern=${3-.}
for side in old new; do
    program=$1
    shift
    if [ -d "$program" ]; then
        mkdir "$out/$side"
        for scenario in help schema $(scenarios "$pattern"); do
            ln -s "$(realpath "$program")/$(basename "$scenario" .yaml)" "$out/$side/"
        done
    else
        record "$program" "$out/$side" "$pattern"
    fi
done
if diff -r "$out/old/" "$out/new/"; then
    echo "the same: $(find "$out/new/" -type f | wc -l) files"
else
    exit 1
fi
