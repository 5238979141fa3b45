#!/bin/bash
# `squall check`: errors in scenarios, upgrades, the schema.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# wrong PATTERN: stdin is the body of a scenario that squall must refuse with that text.
wrong()
{
    scenario bad.yaml
    expect 2 "$1" '^[0-9]+ errors?$' -- squall check bad.yaml
}
expect 0 'tiny.yaml: valid; 1 configuration, 4 seeds each' -- squall check tiny.yaml
expect 0 ': valid' '!error' -- squall check tiny echo
for name in hello-raft hello-raft.yaml start/hello-raft scenarios/start/hello-raft.yaml; do
    expect 0 "^$name: valid" -- sh -c "cd '$root' && squall check $name"
done
mkdir -p installed/bin installed/share/squall
cp "$squall_path" installed/bin/squall
ln -s "$root/scenarios" installed/share/squall/scenarios
expect 0 '^three-tiers: valid; 2 configurations' -- installed/bin/squall check three-tiers
expect 0 'hello-raft.yaml: valid' -- installed/bin/squall check scenarios/start/hello-raft.yaml
for name in hello-ratf start/helo-raft.yaml storage/hello-raft; do
    expect 2 "^$name: error: .*did you mean the scenario 'hello-raft'" '^1 error$' -- installed/bin/squall check $name
done
expect 0 'installed/share/squall/scenarios/start/hello-raft.yaml$' -- installed/bin/squall list scenarios
wrong "^bad.yaml:3:32: error: unknown key 'nods' in 'system'; did you mean 'nodes'\?" <<'END'
system: {model: sqlite-single, nods: 5}
END
wrong "^bad.yaml:4:61: error: 'faults\[0\].selector' must be a mapping .*, such as '\{role: leader\}'" <<'END'
system: {model: raft}
faults: [{name: a, kind: NodeChaos, action: kill, selector: leader, at: 1s}]
END
wrong "^bad.yaml:4:1: error: key 'system' is already defined in line 3" <<'END'
system: {model: sqlite-single}
system: {model: sqlite-single}
END
wrong "^bad.yaml:4:15: error: limit: duration '5' has no unit: write '5s' or '5m'" <<'END'
system: {model: sqlite-single}
time: {limit: 5}
END
wrong "^bad.yaml:4:15: error: limit: duration '5mbit' has the unknown unit 'mbit'" <<'END'
system: {model: sqlite-single}
time: {limit: 5mbit}
END
wrong "^bad.yaml:4:27: error: loss: percentage '1' has no unit: write '1%' or '100%'" <<'END'
system: {model: sqlite-single}
network: {default: {loss: 1}}
END
wrong "^bad.yaml:3:17: error: unknown model 'sqlite-singel'; did you mean 'sqlite-single'\?" <<'END'
system: {model: sqlite-singel}
END
wrong "^bad.yaml:4:31: error: unknown check 'raft.log-macthing'; did you mean 'raft.log-matching'\?" <<'END'
system: {model: sqlite-single}
checks: [{always: {invariant: raft.log-macthing}}]
END
wrong "^bad.yaml:4:[0-9]+: error: .*journal.*'wall'" <<'END'
system: {model: sqlite-single,
  options: {journal: wall}}
END
wrong '^2 errors$' <<'END'
system: {model: sqlite-single, nods: 5}
tmie: {limit: 5s}
END
: >bad.yaml
expect 2 '^bad.yaml: error: the file is empty' -- squall check bad.yaml
head -c 3000 "$squall_path" >bad.yaml
expect 2 '^bad.yaml:1:1: error: the control character 0x7f' -- squall check bad.yaml
python3 -c "print('a: ' + '[' * 3000 + ']' * 3000)" >bad.yaml
expect 2 '^bad.yaml:1:[0-9]+: error: nested too deeply' -- squall check bad.yaml
expect 2 'error: this is a directory, not a file; to read results, use .squall gate., .report.' -- squall check "$work/bin"
printf 'squall: 1\n\tname: a\n' >bad.yaml
expect 2 '^bad.yaml:2:1: error: this line is indented with a tab: use spaces' -- squall check bad.yaml
expect 2 'tiny.yaml: valid' 'bad.yaml' 'echo.yaml: valid' -- squall check tiny.yaml bad.yaml echo.yaml
expect 0 ': valid' -- squall check tiny.yaml --set system.options.journal=delete
expect 2 '^--set system.options.jornal=delete:1:[0-9]+: error: .*did you mean .journal.' -- squall check tiny.yaml \
    --set system.options.jornal=delete
expect 2 'is not an override: write PATH=VALUE' -- squall check tiny.yaml --set system
sed 's/squall: 1/squall: 2/' tiny.yaml >second.yaml
expect 0 'second.yaml: valid' '!is a draft' -- squall check tiny.yaml second.yaml
holds 'version 2 prints only the result' [ "$(squall check second.yaml 2>"$log")" = 'second.yaml: valid; 1 configuration, 4 seeds each' ]
mkdir upgrade
sed 's/^name: .*/name: old # a name/; $a network: {default: {transport: datagram}}' tiny.yaml >upgrade/old.yaml
echo 'thresholds: {"failures": "rate < 50%"} # of the seeds' >>upgrade/old.yaml
sed 's/^squall: 1/squall: 2/; s/"failures"/"violations"/; /^client:/s/}$/, callers: 1, lateAnswers: accept}/
    s/{recordCount: 20}/{recordCount: 20, scrambled: false}, arrivals: poisson/' upgrade/old.yaml \
    >upgrade/wanted.yaml
echo 'disk: {default: {directory: strict}}' >>upgrade/wanted.yaml
squall check --upgrade upgrade/old.yaml >upgrade/new.yaml 2>"$log"
holds 'an upgrade changes single words, and says what was understood' diff upgrade/wanted.yaml upgrade/new.yaml
squall check --upgrade upgrade/new.yaml >upgrade/again.yaml 2>"$log"
holds 'a new file comes out unchanged' diff upgrade/new.yaml upgrade/again.yaml
chmod 640 upgrade/old.yaml
ln -s old.yaml upgrade/link.yaml
expect 0 'link.yaml: upgraded to version 2' 'new.yaml: already in version 2' -- \
    squall check --upgrade --in-place upgrade/link.yaml upgrade/new.yaml
holds 'a file is upgraded in its place' diff upgrade/wanted.yaml upgrade/old.yaml
holds 'and keeps its mode and its links' [ "$(stat -c %a upgrade/old.yaml) $(readlink upgrade/link.yaml)" = '640 old.yaml' ]
expect 2 'add --in-place' -- squall check --upgrade tiny.yaml echo.yaml
expect 2 'cannot be combined with --normalise' -- squall check --upgrade --set seeds=1 tiny.yaml
expect 2 'requires --upgrade' -- squall check --in-place tiny.yaml
sed 's/$/\r/' upgrade/wanted.yaml >upgrade/dos.yaml
sed 's/^squall: 2/squall: 1/; s/"violations"/"failures"/; s/$/\r/' upgrade/wanted.yaml >upgrade/old.yaml
squall check --upgrade upgrade/old.yaml >upgrade/new.yaml 2>"$log"
holds 'lines of Windows keep their ends' cmp upgrade/dos.yaml upgrade/new.yaml
python3 -c 'import sys; sys.stdout.buffer.write(open("tiny.yaml").read().encode("utf-16"))' >wide.yaml
expect 0 'wide.yaml: valid; 1 configuration, 4 seeds each' -- squall check wide.yaml
scenario layout.yaml <<'END'
system: {model: raft}
labels: &both {failures: "rate < 1%"}
thresholds: *both
END
expect 2 "layout cannot be edited in place" '!^squall: 2' -- squall check --upgrade layout.yaml
squall check --schema >schema.json
holds 'the JSON Schema is JSON' python3 -m json.tool schema.json
if python3 -c 'import jsonschema, yaml' 2>/dev/null; then
    holds 'the scenarios validate' python3 -c 'import glob, json, sys, jsonschema, yaml
schema = json.load(open("schema.json"))
files = glob.glob(sys.argv[1] + "/scenarios/*/*.yaml")
assert files
validator = jsonschema.validators.validator_for(schema)(schema)
for file in files:
    validator.validate(yaml.safe_load(open(file)))
try:
    jsonschema.validate({"squall": 1, "name": "a", "system": {"model": "raft", "nods": 1}}, schema)
except jsonschema.ValidationError:
    sys.exit(0)
sys.exit("an unknown key is valid")' "$root"
fi
for file in tiny.yaml echo.yaml "$root"/scenarios/*/*.yaml; do
    [ ! -L "$file" ] || continue # a former name
    squall check --normalise "$file" >"normal.yaml" 2>"$log"
    if is_refused_program; then
        skip "normalised $file" 'the build omits the model process'
        continue
    fi
    squall check --normalise normal.yaml >again.yaml 2>>"$log"
    [ -s normal.yaml ] || echo "nothing" >again.yaml
    holds "normalised $file is a fixed point" diff normal.yaml again.yaml
done

finish
