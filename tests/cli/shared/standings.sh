# shellcheck shell=bash disable=SC2154
# What every format and debugging command must say about a withdrawn result.

formats=$(${CC:-cc} -E -P -xc '-DPRINTED(name, summary)=' '-DFORMAT(name, summary)=name' "$root/reports/formats.def")
named=()

# html_rows SECTION: the rows of that table of the report.
html_rows()
{
    tr -d '\n' <results/report/index.html | sed 's/<h2/\n&/g' | grep "^<h2 id=\"$1\"" | sed 's|</tr>|\n|g' | grep '<td'
}

# withdraws WORD SCENARIO [OPTION...]: the doubt leaves seed 1 UNKNOWN. The outcome stays in run.json.
withdraws()
{
    local word=$1 seed=(case.yaml --allow-processes --seed 1 --out results "${@:3}") format outputs=() command
    named+=("$word")
    rm -rf results
    sed 's/^name: .*/name: case/' "$2" >case.yaml # the original may be named after its doubt
    for format in $formats; do
        outputs+=(--format "$format=run.$format")
    done
    expect 3 "$word" -- command squall run "${seed[@]}" -j1 --recheck 0% "${outputs[@]}"
    for format in $formats; do
        holds "the format $format does not name $word" grep -q "$word" "run.$format"
    done
    check_json "$word" outcome run.json ".cells[0].withdrawn_by == \"$word\"" '.causes == []' '.downtime == []' \
        'all(.outages[], .outage_loads[]; .recovery != "never" and .recovery != "late")' \
        "all((.failures[] | select(.verdict == \"fail\")), .findings[], (.checks[] | select(.fail > 0)); .withdrawn_by == \"$word\")"
    holds "the Markdown table does not mark $word" grep -q "^| [^|]*${word}[^|]* | UNKNOWN | 1 |" run.markdown
    expect 0 -- squall report results
    holds "the report's table does not mark $word" grep -q "$word" <(html_rows cells)
    expect 0 '!.' -- find results/report/plot -name '*.gp' ! -exec grep -q "$word" {} ';' -print
    for command in replay trace 'pinpoint -j1 --continuations 1' 'shrink -j1 --max-runs 3'; do
        # shellcheck disable=SC2086 # the command has options
        squall $command "${seed[@]}" >"$log" 2>&1
        if grep -q "$word" "$log"; then good; else bad "$command does not name $word"; fi
    done
}
