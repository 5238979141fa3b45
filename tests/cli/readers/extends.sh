#!/bin/bash
# A scenario changes the groups of its base by name.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

a='{name: a, model: raft, nodes: 3, options: {electionTimeout: 2s}, host: {cores: 2}}'
b='{name: b, model: server, nodes: 1}'
c='{name: c, model: server, nodes: 4}'
rest='name: test
time: {warmup: 0s, limit: 1s}'
printf 'squall: 2\n%s\nsystem: {groups: [%s, %s]}\n' "$rest" "$a" "$b" >base.yaml

# child GROUPS: the groups are on line 4.
child()
{
    printf 'extends: base.yaml\nsystem:\n  groups:\n    %s\n' "$1" >child.yaml
}

# means CHANGES GROUPS: a child with these changes equals a file with these groups.
means()
{
    child "$1"
    printf 'squall: 2\n%s\nsystem: {groups: [%s]}\n' "$rest" "$2" >whole.yaml
    squall check --normalise child.yaml >child.txt 2>"$log" && squall check --normalise whole.yaml >whole.txt 2>"$log"
    holds "'$1' is valid" [ $? = 0 ]
    holds "'$1' means '$2'" cmp child.txt whole.txt
}

means 'a: {options: {electionTimeout: 3s}}' "${a/2s/3s}, $b"
means '[{name: a, options: {electionTimeout: 3s}}]' "${a/2s/3s}, $b"
means '{b: {nodes: 2}, a: {nodes: 5}}' "${a/3/5}, ${b/1/2}"
means 'a: {options: {electionTimeout: null}, host: null}' "{name: a, model: raft, nodes: 3}, $b"
means 'a: {model: server, nodes: 2}' "{name: a, model: server, nodes: 2}, $b"
means '{b: null, c: {model: server, nodes: 4}}' "$a, $c"
means "[$c, {name: b, nodes: 2}]" "$a, ${b/1/2}, $c"
# A list of complete groups replaces the base's list.
means '[{name: a, model: raft, nodes: 5}]' '{name: a, model: raft, nodes: 5}'

# ---------------------------------------------------------------------------------------------- errors
while IFS='|' read -r groups id column; do
    child "$groups"
    expect 2 "@$id" "^child.yaml:4:$column:" -- squall check child.yaml
done <<'END'
aa: {nodes: 5}|unknown-group|5
other: null|unknown-group|5
a: 5|wrong-type|5
a: {nods: 5}|unknown-key=nodes|9
a: {nods: null}|unknown-key=nodes|9
a: {nodes: many}|invalid-number|16
a: {name: c}|conflicting-keys|9
[{name: a}, {name: a}]|duplicate-name|24
[{nodes: 5}]|missing-key|6
END
printf 'squall: 2\n%s\nsystem: {groups: {a: {model: raft, nodes: 3}}}\n' "$rest" >alone.yaml
expect 2 @wrong-type -- squall check alone.yaml

# ---------------------------------------------------------------------------------------------- null outside the groups
top='squall: 2
name: test
system: {model: server, nodes: 1}'
printf '%s\n' "$top" 'load: {a: {rate: 1/s}}' >without.yaml
printf '%s\n' "$top" 'load: {a: {rate: 1/s, workload: {recordCount: 5}}, b: {rate: 2/s}}' 'thresholds: {success: ["rate > 1%"]}' >with.yaml
printf '%s\n' 'extends: with.yaml' 'load: {a: {workload: null}, b: null}' 'thresholds: null' >removes.yaml
holds 'null removes a key' [ "$(squall check --normalise removes.yaml 2>&1)" = "$(squall check --normalise without.yaml)" ]

# ---------------------------------------------------------------------------------------------- chains
mkdir -p far/away
cp mine.so far/away/far.so
printf '%s\n' 'squall: 2' 'name: test' 'system: {model: ./far.so, nodes: 1}' 'load: {a: {rate: 1/s}}' >far/away/first.yaml
printf '%s\n' 'extends: away/first.yaml' 'system: {nodes: 3}' 'load: {a: {rate: 2/s}, b: {rate: 7/s}}' >far/second.yaml
printf '%s\n' 'extends: far/second.yaml' 'load: {a: {rate: 5/s, workload: null}, b: null}' 'thresholds: null' >third.yaml
expect 0 'far/.*away/.*far\.so' 'nodes: 3' 'rate: 5/s' '!rate: [127]/s' -- squall check --normalise third.yaml
expect 0 'rate: [127]/s' -- squall check --normalise far/second.yaml
sed -i s/thresholds/threshold/ third.yaml
expect 2 @unknown-key=thresholds -- squall check third.yaml
echo 'extends: ../second.yaml' >>far/away/first.yaml
expect 2 @invalid-base '^far/away/first.yaml:5:' -- squall check third.yaml

# ---------------------------------------------------------------------------------------------- other commands
child 'a: {nodes: 5}'
expect 0 'nodes: 7' 'electionTimeout: 2s' -- squall check --normalise child.yaml --set system.groups.a.nodes=7

finish
