#!/bin/bash
# Records a release for tests/cli/commands/released.sh, in DIRECTORY/recorded.tar.gz. It runs each line of DIRECTORY/commands, beside the
# release's scenarios and those of DIRECTORY. The archive has the output of each line, the results with the JSON of their gate, the
# scenarios and the options.
#   record.sh CHECKOUT DIRECTORY         CHECKOUT has the release's commit and its build
#   record.sh CHECKOUT DIRECTORY GATE    records only the results. The squall GATE evaluates them.
#   record.sh --options SQUALL           prints each command with each of its options
set -eu

list_options()
{
    for command in $("$1" list commands | cut -d ' ' -f 1); do
        "$1" "$command" --help | grep -Eo '^ {2,6}-[^ ]+( -[^ ]+)*' | grep -Eo -e '--?[a-zA-Z?][a-z-]*=?' | sed "s/^/$command /"
    done | LC_ALL=C sort -u
}

[ "$1" != --options ] || { list_options "$2"; exit; }
squall=$(realpath "$1/build/release/squall")
directory=$(realpath "$2")
gate=$(realpath "${3:-$squall}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$1" archive HEAD scenarios | tar -x -C "$work"
find "$directory" -name '*.yaml' -exec cp {} "$work" \;
cd "$work"
number=0
while read -r -a words; do
    number=$((number + 1))
    "$squall" "${words[@]}" >$number.json </dev/null || [ -s $number.json ]
done <"$directory/commands"
for results in */results.sqlite; do
    "$gate" gate "${results%/*}" --format json >"${results%/*}.json" || [ -s "${results%/*}.json" ]
done
if [ $# = 3 ]; then
    rm -r scenarios [0-9]*.json
else
    list_options "$squall" >options
fi
tar --sort=name --owner=0 --group=0 -czf "$directory/recorded.tar.gz" -- *
