#!/bin/bash
# The stored data of every release, and the scenarios, options and JSON of the last one, as tests/released/record.sh recorded them.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# covers OLD NEW [values]: NEW has each JSON member of OLD, with the same type. With `values`, numbers, flags and verdicts are equal too.
# Without it, only first items are compared, because another engine gives other runs.
# The statements follow the answer's text, which may change, so only their members count.
covers()
{
    expect_json 0 '. == []' -- jq -n --slurpfile old "$1" --slurpfile new "$2" --arg values "${3:-}" '
        def lacks($a; $b; $path):
            if $values == "" and ($a == null or $b == null) then empty
            elif ($a | type) != ($b | type) then $path
            elif ($a | type) == "object" then
                $a | keys[] as $key | if $b | has($key) then lacks($a[$key]; $b[$key]; "\($path).\($key)")
                    elif $values == "" and ($path | endswith(".unanswered")) then empty else "\($path).\($key)" end
            elif $path | endswith(".answer.statements") then (($a[0] // {}) | keys) - (($b[0] // {}) | keys) | .[] | "\($path).\(.)"
            elif ($a | type) == "array" and $values == "" then lacks($a[0]; $b[0]; "\($path)[0]")
            elif ($a | type) == "array" then $a | keys[] as $i | lacks($a[$i]; $b[$i]; "\($path)[\($i)]")
            elif $values == "" or $a == $b or (($a | type) == "string" and ($path | test("(result|signature|seed|digest)$") | not))
                or (($a | type) == "number" and (($a - $b) | fabs) <= 1e-9 * ($a | fabs)) then empty
            else $path end;
        [lacks($old[0]; $new[0] // []; "")]'
}

# views DIRECTORY: the columns of each view.
views()
{
    sqlite3 "$1/results.sqlite" "SELECT s.name, c.name FROM sqlite_schema s, pragma_table_info(s.name) c WHERE s.type = 'view'" | sort
}

# unpack RELEASE: its files go to old/, which becomes the directory.
unpack()
{
    cd "$work" || exit 2
    rm -rf old new
    mkdir old new
    tar -C old -xzf "$1/recorded.tar.gz"
    cd old || exit 2
}

# as_recorded NAME DIRECTORY: the gate of DIRECTORY has the values that were recorded for NAME. The digests of 0.1.0 to 0.3.0 change,
# because they cover the ids of runs and the signatures.
as_recorded()
{
    local filter=.
    [[ $release != */0.[1-3].0 ]] || filter='del(.outcomes[].digest)'
    jq "$filter" "$1.json" >wanted.txt
    squall gate "$2" --format json >gate.txt 2>"$log"
    covers wanted.txt gate.txt values
}

# totals DIRECTORY: the sums that a merge must keep.
totals()
{
    rows "$1/results.sqlite" 'SELECT count(*), (SELECT total(n) FROM hist), (SELECT total(hits) FROM probe),
        (SELECT total(comparisons) FROM check_count) FROM run'
}

mapfile -t releases < <(printf '%s\n' "$root"/tests/released/*.0 | sort -V)
for release in "${releases[@]}"; do
    unpack "$release"
    for results in */results.sqlite; do
        name=${results%/*}
        cp "$results" before.sqlite
        as_recorded "$name" "$name"
        expect 0 -- squall merge "merged-$name" "$name"
        holds "$release: the merge of $name has its totals" [ "$(totals "merged-$name")" = "$(totals "$name")" ]
        expect 0 -- squall report "$name"
        holds "$release: a reader has changed $name" cmp before.sqlite "$results"
        holds "$release: $name keeps its views" [ -z "$(comm -23 <(views "$name") <(views "merged-$name"))" ]
        expect_outcome 0 '.runs == 4' -- squall run ../tiny.yaml --out "$name" -j1
        stored "$name" "SELECT count(*)-4, (SELECT * FROM pragma_integrity_check), (SELECT count(*) FROM pragma_foreign_key_check) FROM run" \
            "$(rows before.sqlite 'SELECT count(*) FROM run')|ok|0"
    done
done

# ---------------------------------------------------------------------------------------------- interrupted migrations
release=${releases[0]}
unpack "$release"
expect_outcome 0 '.answer.rows[] | select(.topic == "faults").text != "none"' -- squall gate lost-writes
cp -R lost-writes original
sqlite3 original/results.sqlite 'CREATE TABLE mine AS SELECT seed FROM run; CREATE VIEW v_mine AS SELECT * FROM mine JOIN run USING(seed)'
# interrupted COMMAND...: the command stops a run while it migrates the results.
interrupted()
{
    rm -rf cut
    cp -R original cut
    "$@" run ../tiny.yaml --out cut -j1 >"$log" 2>&1
    as_recorded lost-writes cut
    holds "$* leaves the old file" cmp original/results.sqlite cut/results.sqlite
    expect 0 -- squall run ../tiny.yaml --out cut -j1
    stored cut 'SELECT count(*) FROM v_mine JOIN violation USING(run_id)' "$(rows original/results.sqlite 'SELECT count(*) FROM violation')"
}
with_space() { (ulimit -f "$1" && squall "${@:2}"); }
killed_at()
{
    gdb -nx -batch -ex "catch syscall $1" -ex "ignore 1 $2" -ex run -ex kill --args "$squall_path" "${@:3}"
    [ -e cut/results.sqlite-journal ] || rm -r cut # the kill has missed the migration
}
interrupted with_space 8                                                    # for a part of the journal
interrupted with_space $(($(stat -c %s original/results.sqlite) / 1024 + 8)) # for the journal, but not for the new tables
natively interrupted killed_at pwrite64 20
natively interrupted killed_at 'unlink unlinkat' 0 # the file is complete, but its journal remains

# ---------------------------------------------------------------------------------------------- the last release
release=${releases[-1]}
unpack "$release"
# Its regression seeds run beside the scenario's own, in their configurations. The stored text is the scenario in today's format.
sqlite3 presets/results.sqlite "SELECT yaml || 'seeds: 7..7' FROM outcome" >presets.yaml
expect 1 -- squall run presets.yaml --out regressions
stored regressions "SELECT count(DISTINCT cell_id) FROM run WHERE seed='0x0000000000000001' AND verdict='fail'" 2
cd ../new || exit 2
cp -R ../old/scenarios .
"$root/tests/released/record.sh" --options "$squall_path" >options
grep -Ev '^(check (--upgrade|--in-place|-i)|predict --beside)$' ../old/options >kept # the changelog has their upgrade steps
expect 0 '!.' -- env LC_ALL=C comm -23 kept options

# Other topics cover the files that still ship unchanged.
for file in scenarios/*/*.yaml; do
    [ -L "$file" ] || cmp -s "$file" "$root/$file" || expect 0 -- squall check "$file"
done

number=0
while read -r -u 3 -a words; do
    number=$((number + 1))
    if [[ ${words[*]} = *servers/* ]] && ! has_programs; then
        skip "${words[*]}" 'the build omits the model process'
    elif [[ ${words[*]} = *scenarios/* ]]; then
        squall "${words[@]}" >"$number.json" 2>"$log"
        covers "../old/$number.json" "$number.json"
    fi
done 3<"$release/commands"
finish
