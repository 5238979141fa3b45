# shellcheck shell=bash
# Reads the JSON document that `squall run --format json=FILE` wrote for one scenario, and prepares that run.

# prepare_example SCENARIO DIRECTORY: sets `scenario` to the file to run. An example with containers builds its image beside
# itself, so it runs in a copy in DIRECTORY. If that build fails, so does this function, after it has reported the case.
prepare_example()
{
    scenario=$1
    [[ $1 = scenarios/compose/* || $1 = scenarios/kubernetes/* ]] || return 0
    mkdir -p "$2"
    tar --create --exclude=images --directory=scenarios compose kubernetes | tar --extract --directory="$2"
    scenario=$2/${1#scenarios/}
    "${scenario%/*}/build.sh" >"${log:?}" 2>&1 && return
    grep -o '[^ ]* is not installed$' "$log" >"$2/missing" # not squall's wording
    if [ -s "$2/missing" ]; then
        skip "$1" "$(cat "$2/missing")"
    else
        bad "the image of $1"
    fi
    return 1
}

# skip_reason FILE: prints why squall skipped the scenario, and fails if it did not.
skip_reason()
{
    grep -q '"skipped":true' "$1" && echo "it needs another version: $(jq -r '.outcomes[0].answer.text' "$1")"
}

# lacks_expected_failure FILE: a configuration expects a failure, and the first count of its claim is 0.
lacks_expected_failure()
{
    jq -e 'any(.outcomes[0].claims[]; .kind == "expectation" and .topic == "violation" and .result == "FAIL" and
        first(.observed | scan("[0-9]+")) == "0")' "$1" >/dev/null
}

# has_expected_failure FILE CHECK: a run violated the check, as the scenario expects.
has_expected_failure()
{
    jq -e --arg name "$2" 'any(.outcomes[0].claims[]; .kind == "check" and .name == $name and .expected)' "$1" >/dev/null
}

# missing_program FILE: prints a required program that is not installed, and fails if there is none.
missing_program()
{
    jq -er 'first(.diagnostics[] | select(.id == "missing-program") | .message | capture("requires: (?<name>\\S+)").name)' "$1"
}

# check_summary NAME STATUS: the output in $log fits on one screen, which is 40 lines for a pass and 50 for any other
# verdict. A long table adds its rows. The lines of progress that a campaign prints every 30 s depend on the host.
check_summary()
{
    local lines limit=50
    lines=$(grep -cEv '^ +[0-9]+/[0-9]+  [0-9.]+ [a-z]+/s' "$log")
    [ "$2" -ne 0 ] || limit=40
    limit=$((limit + $(grep -cE '^    timeout=[0-9]+ms  ' "$log")))
    if [[ $2 =~ ^(0|1|3|99)$ && $lines -le $limit ]]; then good; else bad "$1: $lines lines, with exit status $2"; fi
}

# check_template_summary SQUALL SCENARIO: checks the summary of a pass, if `squall new` offers the scenario as a template.
check_template_summary()
{
    if "$1" new | awk '$1 == "squall" {print "scenarios/servers/" $3 ".yaml"}' | grep -qxF "$2"; then
        check_summary "$2" 0
    fi
}
