#!/bin/bash
# The scenarios, options, results and JSON of earlier releases, as tests/released/record.sh recorded them.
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

for recorded in "$root"/tests/released/*/recorded.tar.gz; do
    rm -rf "$work/old" "$work/new"
    mkdir "$work/old" "$work/new"
    tar -C "$work/old" -xzf "$recorded"
    cd "$work/new" || exit 2
    cp -R ../old/scenarios .

    "$root/tests/released/record.sh" --options "$squall_path" >options
    expect 0 '!.' -- env LC_ALL=C comm -23 ../old/options options

    # Other topics cover the files that still ship unchanged.
    for file in scenarios/*/*.yaml; do
        cmp -s "$file" "$root/$file" || expect 0 -- squall check "$file"
    done

    number=0
    while read -r -u 3 -a words; do
        number=$((number + 1))
        if [[ ${words[*]} = *servers/* ]] && ! has_programs; then
            skip "${words[*]}" 'the build omits the model process'
            continue
        fi
        squall "${words[@]}" >"$number.json" 2>"$log"
        covers "../old/$number.json" "$number.json"
    done 3<"${recorded%/*}/commands"

    cd ../old || exit 2
    for results in */results.sqlite; do
        name=${results%/*}
        squall gate "$name" --format json >gate.txt 2>"$log"
        covers "$name.json" gate.txt values
        expect 0 -- squall merge "../new/merged-$name" "$name"
        stored "../new/merged-$name" 'SELECT count(*) FROM run' "$(rows "$results" 'SELECT count(*) FROM run')"
        [ ! -d "../new/$name" ] || expect 0 '!.' -- comm -23 <(views "$name") <(views "../new/$name")
    done
    expect 0 -- squall report lost-writes
    expect_outcome 0 '.runs == 3' -- squall run scenarios/storage/sync-off.yaml --seed 1..3 --out lost-writes --set expect=null \
        --set system.options.synchronous=full --set system.options.journal=wal
    stored lost-writes 'SELECT count(*) FROM run' 5
done
finish
