#!/bin/bash
# Every shipped scenario fits the JSON Schema, and normalises to a fixed point.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

squall check --schema >schema.json
if python3 -c 'import jsonschema, yaml' 2>/dev/null; then
    holds 'the JSON Schema accepts the scenarios' python3 -c 'import glob, json, sys, jsonschema, yaml
schema = json.load(open("schema.json"))
files = glob.glob(sys.argv[1] + "/scenarios/*/*.yaml")
assert files
validator = jsonschema.validators.validator_for(schema)(schema)
for file in files:
    validator.validate(yaml.load(open(file), yaml.CSafeLoader))
try:
    jsonschema.validate({"squall": 1, "name": "a", "system": {"model": "raft", "nods": 1}}, schema)
except jsonschema.ValidationError:
    sys.exit(0)
sys.exit("an unknown key is valid")' "$root"
else
    skip 'the JSON Schema accepts the scenarios' 'python3-jsonschema is not installed'
fi
for file in "$root"/scenarios/*/*.yaml; do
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
