#!/bin/bash
# `squall check`: errors in scenarios, upgrades, the schema.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# wrong LINE:COLUMN ID[=SUGGESTION] PATTERN...: stdin is the body of a scenario that has this error.
wrong()
{
    scenario bad.yaml
    expect 2 "^bad.yaml:$1: error: " "@$2" "${@:3}" -- squall check bad.yaml
}
expect 0 '^tiny.yaml: valid' -- squall check tiny.yaml
snapshot valid
expect_json 0 '.scenarios == [{file: "tiny", valid: true, configurations: 1, seeds: 4}, {file: "echo", valid: true, configurations: 1, seeds: 4}]' \
    '.diagnostics == []' '.status == 0' -- squall check --format json tiny echo
for name in hello-raft hello-raft.yaml start/hello-raft scenarios/start/hello-raft.yaml; do
    expect 0 "^$name: valid" -- sh -c "cd '$root' && squall check $name"
done
mkdir -p installed/bin installed/share/squall
cp "$squall_path" installed/bin/squall
ln -s "$root/scenarios" installed/share/squall/scenarios
expect 0 '^three-tiers: valid\b.* 2 ' -- installed/bin/squall check three-tiers
expect 0 'hello-raft.yaml: valid' -- installed/bin/squall check scenarios/start/hello-raft.yaml
for name in hello-ratf start/helo-raft.yaml storage/hello-raft; do
    expect 2 "^$name: error: " @unreadable-file=hello-raft -- installed/bin/squall check $name
done
expect 0 'installed/share/squall/scenarios/start/hello-raft.yaml$' -- installed/bin/squall list scenarios
wrong 3:32 unknown-key=nodes "'nods'" <<'END'
system: {model: sqlite-single, nods: 5}
END
wrong 4:61 wrong-type "'faults\[0\].selector'" '\{role: leader\}' <<'END'
system: {model: raft}
faults: [{name: a, kind: NodeChaos, action: kill, selector: leader, at: 1s}]
END
wrong 4:1 duplicate-key "'system'.* 3" <<'END'
system: {model: sqlite-single}
system: {model: sqlite-single}
END
wrong 4:15 missing-unit= "'5s'.*'5m'" <<'END'
system: {model: sqlite-single}
time: {limit: 5}
END
wrong 4:15 unknown-unit "'mbit'" <<'END'
system: {model: sqlite-single}
time: {limit: 5mbit}
END
wrong 4:27 missing-unit= "'1%'.*'100%'" <<'END'
system: {model: sqlite-single}
network: {default: {loss: 1}}
END
wrong 3:17 unknown-model=sqlite-single <<'END'
system: {model: sqlite-singel}
END
wrong 4:31 unknown-check=raft.log-matching <<'END'
system: {model: sqlite-single}
checks: [{always: {invariant: raft.log-macthing}}]
END
wrong 4:22 unknown-value=wal "journal.*'wall'" <<'END'
system: {model: sqlite-single,
  options: {journal: wall}}
END
scenario bad.yaml <<'END'
system: {model: sqlite-single, nods: 5}
tmie: {limit: 5s}
END
expect_json 2 '.status == 2' '[.scenarios[].valid] == [true, false, true]' \
    '[.diagnostics[] | [.severity, .id, .file, .line, .column, .suggestion]] ==
        [["error", "unknown-key", "bad.yaml", 3, 32, "nodes"], ["error", "unknown-key", "bad.yaml", 4, 1, "time"]]' \
    -- squall check --format json tiny.yaml bad.yaml echo.yaml
snapshot errors
expect_json 2 '[.diagnostics[].suggestion] == ["nodes", "time"]' -- squall run --format json bad.yaml
expect 2 @conflicting-options -- squall check --format json --normalise tiny.yaml
expect 2 @unknown-format -- squall check --format xml tiny.yaml

# Identifiers are released. A new one is added to identifiers.txt, and one leaves it only with its cause.
squall explain --page errors | sed -n '/^## /,$s/^| `\([^`]*\)`.*/\1/p' | sort >identifiers.txt
holds 'the identifiers are those of tests/cli/identifiers.txt' diff <(sort "$root/tests/cli/identifiers.txt") identifiers.txt
holds 'each identifier has one meaning' [ -z "$(uniq -d identifiers.txt)" ]

: >bad.yaml
expect 2 '^bad.yaml: error: ' @empty-file -- squall check bad.yaml
head -c 3000 "$squall_path" >bad.yaml
expect 2 '^bad.yaml:1:1: error: .*0x7f' @invalid-encoding -- squall check bad.yaml
python3 -c "print('a: ' + '[' * 3000 + ']' * 3000)" >bad.yaml
expect 2 '^bad.yaml:1:[0-9]+: error: ' @too-many -- squall check bad.yaml
expect 2 @not-a-file 'squall gate' -- squall check "$work/bin"
printf 'squall: 2\n\tname: a\n' >bad.yaml
expect 2 '^bad.yaml:2:1: error: ' @tab-indentation -- squall check bad.yaml
expect 2 'tiny.yaml: valid' 'bad.yaml' 'echo.yaml: valid' -- squall check tiny.yaml bad.yaml echo.yaml
expect 0 ': valid' -- squall check tiny.yaml --set system.options.journal=delete
expect 2 '^--set system.options.jornal=delete:1:[0-9]+: error: ' @unknown-key=journal -- squall check tiny.yaml \
    --set system.options.jornal=delete
expect 2 @invalid-override -- squall check tiny.yaml --set system
expect 0 '^tiny.yaml: valid' -- squall check tiny.yaml
holds 'a valid file prints only the result' [ "$(wc -l <"$log")" = 1 ]
sed 's/^squall: 2/squall: 1/' tiny.yaml >first.yaml
echo 'extends: first.yaml' >child.yaml
for file in first.yaml child.yaml; do
    expect 2 @unsupported-version '^first.yaml:1:9: .* --upgrade --in-place.* 0\.9\.0' -- squall check "$file"
done
expect 2 @invalid-usage '--upgrade.* 0\.9\.0' -- squall check --in-place --upgrade first.yaml
expect 2 @invalid-usage --simulate -- squall predict --beside
iconv -t UTF-16LE tiny.yaml >unmarked.yaml
expect 2 @invalid-encoding '^unmarked.yaml:1:1: ' -- squall check unmarked.yaml
python3 -c 'import sys; sys.stdout.buffer.write(open("tiny.yaml").read().encode("utf-16"))' >wide.yaml
expect 0 '^wide.yaml: valid\b.* 1 .* 4 ' -- squall check wide.yaml
squall check --schema >schema.json
holds 'the JSON Schema is JSON' python3 -m json.tool schema.json
for file in tiny.yaml echo.yaml; do
    squall check --normalise "$file" >normal.yaml
    expect 0 '^squall: 2' -- squall check --normalise normal.yaml
    cp "$log" again.yaml
    holds "normalised $file is a fixed point" diff normal.yaml again.yaml
done
if has_programs; then
    expect 0 '!: error: ' -- squall check "$root"/scenarios/*/*.yaml
else
    skip 'the shipped scenarios are valid' 'the build omits the model process'
fi

finish
