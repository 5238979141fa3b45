#!/bin/bash
# The keys `summary` and `formerName`: a renamed scenario keeps its baselines.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

summary_of()
{
    squall "$@" --format json | grep -o '"summary": *"[^"]*"' | head -n 1
}

# ---------------------------------------------------------------------------------------------- summary
{ cat tiny.yaml && printf 'description: >\n  A store, e.g. SQLite 3.40, under\n  load. More text.\n'; } >described.yaml
{ cat described.yaml && printf 'summary: |\n  Two\n  lines\n'; } >summarized.yaml
printf 'extends: summarized.yaml\ndescription: Its own? Yes.\n' >own.yaml
printf 'extends: summarized.yaml\nseeds: 1..2\n' >inherits.yaml
expect 0 ': *""$' -- summary_of run tiny.yaml -j1
expect 0 '"A store, e.g. SQLite 3.40, under load."' -- summary_of run described.yaml -j1
expect 0 '"Its own\?"' -- summary_of run own.yaml -j1
expect 0 '"Two lines"' -- summary_of run inherits.yaml -j1
expect 0 '"Two lines"' -- summary_of run summarized.yaml -j1
expect 0 '"Two lines"' -- summary_of gate out/tiny
holds 'a summary changes no run' [ "$(rows out/tiny/results.sqlite 'SELECT count(*) FROM run')" = 4 ]
expect 0 '!summary|formerName' -- squall check --normalise tiny.yaml # not squall's wording

# ---------------------------------------------------------------------------------------------- renaming
mkdir -p scenarios/topic
sed 's/name: tiny/name: old/' tiny.yaml >scenarios/topic/old.yaml
expect 0 -- squall run old -j1
cp -R out before
sed 's/name: tiny/name: new\nformerName: old\nsummary: Renamed./' tiny.yaml >scenarios/topic/new.yaml
rm scenarios/topic/old.yaml

expect 2 @unreadable-file=new -- squall run old
expect 2 @unreadable-file=new -- squall run scenarios/topic/old.yaml
expect_outcome 0 'any(.claims[]; .name == "linearizable" and .topic == "same")' -- squall run new -j1 --baseline before
printf 'extends: scenarios/topic/new.yaml\nname: child\n' >child.yaml
expect 0 '^name: child' '!formerName' -- squall check --normalise child.yaml # not squall's wording

# An installed squall, far from any checkout.
mkdir -p prefix/bin prefix/share/squall elsewhere
cp "$squall_path" prefix/bin/squall
cp -R scenarios prefix/share/squall/
for name in new scenarios/topic/new.yaml; do
    expect 0 '^name: new' -- env -C elsewhere ../prefix/bin/squall check --normalise "$name"
done
expect 2 @unreadable-file=new -- env -C elsewhere ../prefix/bin/squall check old
finish
