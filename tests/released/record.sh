#!/bin/bash
# Records a release for tests/cli/commands/released.sh, in DIRECTORY/recorded.tar.gz: its scenarios, its options, and the results and JSON
# of each line of DIRECTORY/commands.
#   record.sh CHECKOUT DIRECTORY     CHECKOUT has the release's commit and its build
#   record.sh --options SQUALL       prints each command with each of its options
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
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$1" archive HEAD scenarios | tar -x -C "$work"
cd "$work"
number=0
while read -r -a words; do
    number=$((number + 1))
    "$squall" "${words[@]}" >$number.json </dev/null || [ -s $number.json ]
done <"$directory/commands"
for results in */results.sqlite; do
    "$squall" gate "${results%/*}" --format json >"${results%/*}.json" || [ -s "${results%/*}.json" ]
done
list_options "$squall" >options
tar --sort=name --owner=0 --group=0 -czf "$directory/recorded.tar.gz" -- *
