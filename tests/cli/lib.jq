# Functions for the filters of expect_json, expect_outcome and json. See docs/reference/output-formats.md for the members.

# The only outcome of a document. An outcome stays as it is.
def outcome: if has("outcomes") then .outcomes | if length == 1 then .[0] else error("not one outcome") end else . end;

# These yield every match. A filter that yields nothing fails, so `claim("x").result == "PASS"` also requires the claim.
def claim($name): outcome | .claims[] | select(.name == $name);
def claims($kind): outcome | .claims[] | select(.kind == $kind);
def check($name): outcome | .checks[] | select(.name == $name);
def fault($name): outcome | .faults[] | select(.name == $name);
def finding($signature): outcome | .findings[] | select(.signature == $signature);
def cell($text): outcome | .cells[] | select(.label == $text);

# The number of runs that reached a probe.
def probe($name): outcome | .coverage.probes[] | select(.name == $name) | .runs;
def signatures: [outcome | .findings[].signature] | sort;

# `.cells[0] | is({runs: 4, fail: 0})` compares the named members.
def is($members): . as $object | all($members | to_entries[]; .key as $key | ($object | has($key)) and $object[$key] == .value);
def between($low; $high): type == "number" and . >= $low and . <= $high;
def none(items): [items] == [];
def numbers_in(text): text | [scan("[0-9]+") | tonumber];
