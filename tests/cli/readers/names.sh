#!/bin/bash
# The keys `summary` and `formerName`: a renamed scenario keeps working under its old name.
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
ln -sf new.yaml scenarios/topic/old.yaml

expect 0 'out/old/results.sqlite' '!out/new' -- squall run old -j1
holds 'runs stored under the old name are reused' [ "$(rows out/old/results.sqlite 'SELECT count(*) FROM run')" = 4 ]
expect 0 'out/old/results.sqlite' -- squall run scenarios/topic/old.yaml -j1
expect 0 -- squall report old
expect 0 -- squall replay out/old --seed 2
expect 0 'out/new/results.sqlite' -- squall run new -j1
for name in old new; do
    squall run "$name" -j1 --baseline before --format json >"$name.json"
    holds "$name is compared with the baseline of the old name" grep -q '"name":"linearizable","topic":"same"' "$name.json"
done
expect 0 '^old$' -- squall completion bash -- squall run ol

printf 'extends: scenarios/topic/old.yaml\nname: child\n' >child.yaml
expect 0 '^name: child' '!formerName' -- squall check --normalise child.yaml # not squall's wording
ln -s scenarios/topic/new.yaml current.yaml
expect 0 '^name: new' -- squall check --normalise current.yaml

# An installed squall, far from any checkout.
mkdir -p prefix/bin prefix/share/squall elsewhere
cp "$squall_path" prefix/bin/squall
cp -R scenarios prefix/share/squall/
for name in old scenarios/topic/old.yaml "$work/prefix/share/squall/scenarios/topic/old.yaml"; do
    expect 0 '^name: old' -- env -C elsewhere ../prefix/bin/squall check --normalise "$name"
done

# Each shipped former name has its link, and each link is a former name.
for file in "$root"/scenarios/*/*.yaml; do
    former=$(sed -n 's/^formerName: //p' "$file")
    if [ -L "$file" ]; then
        holds "$file is the former name of its target" [ "$former.yaml" = "$(basename "$file")" ]
    elif [ -n "$former" ]; then
        holds "$former.yaml links to $file" [ "$(readlink "$(dirname "$file")/$former.yaml")" = "$(basename "$file")" ]
    fi
done
finish
