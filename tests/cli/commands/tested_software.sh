#!/bin/bash
# Results name the tested programs, `system.programPath` selects them, and a replay lists what has changed.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

broken_plugin
# check FILE EXPRESSION: the Python expression is true. `d` is the document, `o` its first outcome, and `p` that outcome's
# programs by name.
check()
{
    holds "$2" python3 -c 'import json, os, sys
d = json.load(open(sys.argv[1]))
o = d.get("outcomes", [{}])[0]
p = {program["name"]: program for program in o.get("programs", [])}
changes = {(x["kind"], x["name"]): (x["stored"], x["current"]) for x in d.get("differences", [])}
work = os.path.realpath(".")
print(d)
sys.exit(not eval(sys.argv[2]))' "$@"
}

# server DIRECTORY COMMAND: a server that runs the command, and its tool.
server()
{
    mkdir -p "$1"
    printf '#!/bin/sh\n%s\n' "$2" >"$1/store"
    # shellcheck disable=SC2016
    printf '#!/bin/sh\necho "$0" >made-by\n' >"$1/store-init"
    chmod +x "$1/store" "$1/store-init"
}

# deb VERSION: registers the server in deb/ with a dpkg database.
deb()
{
    mkdir -p deb/var/lib/dpkg/info
    printf 'Package: other\nVersion: 9\n\nPackage: store-server\nVersion: %s\n' "$1" >deb/var/lib/dpkg/status
    printf '/.\n/bin/store\n/usr/bin/store-init\n' >deb/var/lib/dpkg/info/store-server:amd64.list
}

server deb/usr/bin 'grep -q /deb/ made-by && exec sleep 100'
deb 1:2.4.10-3+b1
server env/bin 'grep -q /env/ made-by && exec sleep 100'
mkdir env/conda-meta
echo '{"depends": ["a"], "files": ["bin/store", "bin/store-init"], "x": ["bin/extra"]}' >env/conda-meta/my-store-3.1.0-h1_0.json
cat >app.yaml <<'END'
squall: 2
name: app
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - name: a
      model: process
      nodes: 1
      options: &options
        protocol: none
        requires: {store: store-server, cmp: diffutils}
        setup: [sh, -c, store-init]
        command: [sh, -c, exec store]
    - {name: b, model: process, nodes: 1, options: *options}
checks: [{always: {invariant: process.runs}}]
seeds: 1
END
usual=$PATH
PATH=$work/deb/usr/bin:$usual
run()
{
    squall run app.yaml --allow-processes -j1 --format json=run.json "$@"
}

# ---------------------------------------------------------------------------------------------- what was tested
expect 0 '/deb/usr/bin/store .*store-server 1:2\.4\.10-3\+b1' '!warning' '!/sleep' -- run # not squall's wording
check run.json 'p["store"] == dict(name="store", path=work + "/deb/usr/bin/store", package="store-server", version="1:2.4.10-3+b1",
                                  main=True, other="", cells=[0])'
check run.json 'p["store-init"]["package"] == "store-server" and not p["store-init"]["main"] and "sleep" in p and "cmp" not in p'
check run.json 'any(x["name"] == "libc.so.6" for x in o["libraries"])'
check run.json 'os.uname().release in {x["name"]: x["version"] for x in o["host"]}["kernel"]'
if command -v dpkg-query >/dev/null; then
    check run.json "(p['sleep']['package'], p['sleep']['version']) == ('coreutils', '$(dpkg-query -W -f '${Version}' coreutils)')"
fi
squall report out/app >/dev/null 2>&1
holds 'the report names the program' grep -q '/deb/usr/bin/store</td>.*1:2.4.10-3+b1' out/app/index.html out/app/report/index.html -s

# A stored run is reused, and PATH now has another program.
PATH=$PATH:$work/env/bin
expect 0 "warning: .*programPath=$work/env/bin" -- run
check run.json "p['store']['other'] == '$work/env/bin/store'"
expect 0 'warning: ' -- run --quiet
# A program that only a script names, and that is in a system directory.
mkdir shadow
cp "$(command -v sleep)" shadow/sleep
expect 0 -- env PATH="$work/shadow:$PATH" squall run app.yaml --allow-processes --format json=run.json
check run.json "p['sleep']['other'] == '$work/shadow/sleep'"

# ---------------------------------------------------------------------------------------------- selecting a build
# Each server fails unless its own tool has made its files, so both groups and the cached setup must follow the setting.
expect 0 '!warning' -- run --set system.programPath=./env/bin
check run.json '[(x["package"], x["version"]) for x in o["programs"] if x["name"].startswith("store")] == [("my-store", "3.1.0")] * 2'
{
    cat app.yaml
    echo 'sweep: {system.programPath: [./deb/usr/bin, ./env/bin]}'
} >builds.yaml
expect 0 -- squall run builds.yaml --allow-processes -j1 --format json=run.json --out builds
check run.json '[(x["package"], x["cells"]) for x in o["programs"] if x["name"] == "store"] in (
    [("store-server", [0]), ("my-store", [1])], [("my-store", [1]), ("store-server", [0])])'
for wrong in ./absent env/bin ./shadow "$work/env/bin:/bin"; do
    expect 2 'programPath' -- run --set "system.programPath=$wrong"
done
expect 2 'programPath' -- run --set system.programPath=./env/bin --set system.groups.b.options.environment.PATH=/bin
expect 2 'programPath' -- squall run tiny.yaml --set system.programPath=/bin
PATH=$work/deb/usr/bin:$usual
# A group's own PATH also selects a server.
expect 0 -- run --out own --set "system.groups.a.options.environment.PATH=$work/env/bin:/usr/bin:/bin"
check run.json 'sorted(x["package"] for x in o["programs"] if x["name"] == "store") == ["my-store", "store-server"]'
# A file that was replaced after its installation has no version.
touch -d '1 hour ago' env/conda-meta/*
expect 0 -- run --set system.programPath=./env/bin
check run.json 'not p["store"]["version"]'
touch env/conda-meta/*

# ---------------------------------------------------------------------------------------------- declared versions
declare_version()
{
    expect "$1" -- run --out versions --set "expect={violated: [process.runs], library: $2}"
    check run.json "o['skipped'] is $3"
}
declare_version 0 'store ..2.4.9' True
declare_version 1 'store 2.4.10..2.4.10' False
touch -d '1 hour ago' deb/var/lib/dpkg/info/*
declare_version 1 'store ..2.4.9' False
# known_in VERSIONS: the server fails, which is a known bug of these versions.
known_in()
{
    run --out known --restart --set 'system.groups.b.options.command=[false]' \
        --set "knownDefects=[{signature: 'process.runs *', library: $1, reason: x}]"
}
expect 1 @unknown-library -- known_in 'store 2.4..'
touch deb/var/lib/dpkg/info/*
expect 0 -- known_in 'store 2.4..'
check run.json 'o["findings"][0]["accepted"] and o["findings"][0]["conditions"] == ""'
expect 1 -- known_in 'store ..2.4.9'
check run.json 'not o["findings"][0]["accepted"] and "store ..2.4.9" in o["findings"][0]["conditions"]'

# ---------------------------------------------------------------------------------------------- shards and old results
for shard in 1 2; do
    expect 0 -- squall run app.yaml --allow-processes -j1 --seed 1..4 --shard $shard/2 --record-only --out shards
done
expect 0 -- squall merge merged shards/shard-*
expect 0 -- squall gate merged --format json=run.json
check run.json 'p["store"]["package"] == "store-server" and {"kernel", "glibc", "sqlite", "architecture"} <= {h["name"] for h in o["host"]}'
forget()
{
    python3 -c 'import sqlite3, sys
sqlite3.connect(sys.argv[1]).executescript("DROP TABLE input_package; DROP TABLE cell_program; DROP TABLE shard_host;"
                                           "PRAGMA user_version=2")' "$1/results.sqlite"
}
forget merged
forget shards/shard-1-of-2
expect 0 -- squall gate merged --format json=run.json
check run.json 'o["programs"] == o["host"] == []'
expect 0 '"identical":true' -- squall replay --format json merged --allow-processes
expect 0 -- squall merge mixed shards/shard-*
expect 0 -- run --seed 1..5 --out merged
check run.json 'o["runs"] == 5 and p["store"]["package"] == "store-server"'

# ---------------------------------------------------------------------------------------------- what differs
echo crash >mode
server deb/usr/bin "sleep 0.1; grep -qs crash $work/mode || test -e $work/added || exec sleep 100"
deb 1:2.4.10-3+b1
expect 1 -- run --out ci
command=$(python3 -c 'import json; print(json.load(open("run.json"))["outcomes"][0]["failures"][0]["replay"])')
replay()
{
    sh -c "$command --format json=replay.json $*"
}
expect 1 -- replay
check replay.json 'd["identical"] and d["failure_recurred"] and d["expected_digest"] == d["digest"] and not changes'
expect 0 -- replay --stop-before-failure
expect 0 -- sh -c "${command/ replay / trace }"

rm mode
expect 4 " $work/mode" -- replay
snapshot failure-did-not-recur no_numbers
check replay.json "changes == {('file', '$work/mode'): ('present', 'missing')}"
check replay.json 'd["failure_recurred"] is d["identical"] is d["nondeterministic"] is False and d["stored"]["reason"] == "process.runs"'
expect 4 -- sh -c "${command/ replay / trace }"
expect 0 -- replay --bisect
# Without the expected digest, the exit status is that of the replay itself.
expect 0 -- sh -c 'squall replay ci --allow-processes --format json --log all >replay.json'
check replay.json 'd["failure_recurred"] is False and d["status"] == 0'
# On a machine without the results, only the digest is known.
expect 4 '!NONDETERMINISM' -- replay --out nowhere
sed -i '/:$/,+1d' "$log" # only a host without cpuid faulting lists a candidate
snapshot unknown-original no_numbers
check replay.json 'd["identical"] is False and d["stored"] is d["failure_recurred"] is None'

echo crash >mode
server deb/usr/bin 'exec sleep 100'
deb 1:2.4.11-1
expect 4 -- replay
check replay.json "changes == {('package', 'store-server'): ('1:2.4.10-3+b1', '1:2.4.11-1'),
                              ('file', '$work/deb/usr/bin/store'): ('present', 'changed')}"
expect 4 -- replay --set system.programPath=./env/bin
check replay.json '("scenario", "app") in changes and "my-store 3.1.0" in changes["program", "store"][1]'

# A checkout in another directory: its own files are compared with the stored ones.
mkdir runner
echo 'sleep 0.1; exit 3' >runner/script.sh
sed 's|command: .*|command: [sh, ./script.sh]|; /setup:/d' app.yaml >runner/moved.yaml
cd runner || exit 2
expect 1 -- squall run moved.yaml --allow-processes
cd .. && mv runner laptop && cd laptop || exit 2
expect 1 -- squall replay out/app --allow-processes --format json=replay.json
check replay.json 'd["failure_recurred"] and not changes'
echo 'exec sleep 100' >script.sh
expect 0 -- squall replay out/app --allow-processes --format json=replay.json
check replay.json 'changes == {("file", work + "/script.sh"): ("present", "changed")}'
rm script.sh
expect 1 -- squall replay out/app --allow-processes --format json=replay.json
check replay.json 'changes == {("file", work + "/script.sh"): ("present", "missing")}'
cd .. || exit 2

# A run that ended its worker has no digest, but its failure can recur.
expect 1 '!expect-hash' -- squall run broken.yaml --seed 2 --set system.options.how=loop --set time.cpuLimit=100ms
expect 1 -- squall replay out/broken --format json=replay.json
check replay.json 'd["failure_recurred"] is True and d["digest"] is None'
expect 2 @unknown-format -- squall replay out/broken --format junit
finish
