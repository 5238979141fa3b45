#!/bin/bash
# A PASS of `model: process` rests on evidence: replies, refused calls, reuse of stored runs, and host errors.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------------------- Maelstrom replies
cat >store.py <<'END'
import json, sys
bug, data = sys.argv[1], {}
def transact(steps):
    done = []
    for function, key, value in steps:
        if function == 'append':
            data.setdefault(key, []).append(value)
        done.append([function, key, list(data.get(key, [])) if function == 'r' else value])
    last = done[-1]
    wrong = {'key': [last[0], last[1] + 1, last[2]], 'function': ['w', *last[1:]], 'value': [*last[:2], 0]}
    return {'short': done[:-1], 'long': done + [last]}.get(bug, done[:-1] + [wrong.get(bug, last)])
def handle(body):
    kind, key = body['type'], body.get('key')
    if kind == 'txn':
        return {'txn': transact(body['txn'])}
    if kind == 'write' and bug.startswith('write'):
        return {'type': 'error', 'code': int(bug[5:])}
    if kind == 'read':
        return {'value': data[key]} if key in data else {'type': 'error', 'code': 20}
    if kind == 'cas' and (bug == 'cas' or data.get(key) != body['from']):
        return {'type': 'error', 'code': 22}
    if kind in ('write', 'cas'):
        data[key] = body.get('to', body.get('value'))
    return {'type': 'read_ok'} if bug == 'type' and kind == 'write' else {}
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id'], **handle(body)}
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
END
cat >store.yaml <<'END'
squall: 2
name: store
time: {warmup: 200ms, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: maelstrom, command: [python3, -S, ./store.py, none]}}
load: {app: {rate: 50/s, workload: {type: compare-and-set, recordCount: 2}}}
checks: [{always: {consistency: linearizable}}]
seeds: 1
END

# store BUG [OPTION...]
store()
{
    bug=$1
    shift
    squall run store.yaml --allow-processes --restart -j1 \
        --set "system.options.command=[python3, -S, ./store.py, $bug]" "$@"
}

transactions()
{
    store "$1" --set system.options.workload=txn --set 'load.app.workload={type: list-append}'
}

expect 0 ' 100% ' -- store none
expect 1 '✗ always +linearizable' '!process.replies' -- store cas
bad_reply type 'write_ok.* \{"type":"write".* \{"type": "read_ok"' -- store type
for code in 20 22 -1; do
    store "write$code" --format json=refused.json >"$log" 2>&1
    json refused.json 'outcome.cells[0] | .ok < .offered'
done
expect 0 ' 100% ' -- transactions none
for part in key function value; do
    bad_reply "step-$part" '"txn":.*txn_ok' -- transactions $part
done
bad_reply few-steps -- transactions short
bad_reply many-steps -- transactions long
bad_reply no-id -- \
    store none --set system.options.workload=unique-ids --set 'load.app.workload={type: unique-ids}' \
    --set 'checks=[{always: unique-ids}]'

# ---------------------------------------------------------------------------------------------- refused calls
# Each argument is Python code. Afterwards the program serves RESP, and replies to each command with `reply`.
cat >node.py <<'END'
import _socket as net, os, sys
reply = b'+OK\r\n'
for code in sys.argv[1:]:
    try:
        exec(code)
    except OSError:
        pass
listener = net.socket()
listener.bind(('', 6379))
listener.listen()
client = listener._accept()[0]
while os.read(client, 4096):
    os.write(client, reply)
END
cat >node.yaml <<'END'
squall: 2
name: node
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./node.py], protocol: none}}
load: {app: {rate: 5/s}}
checks: [{always: process.runs}]
accept: [untested-load]  # the load only keeps the run going
seeds: 1
END

# node CODE [OPTION...]
node()
{
    code=$1
    shift
    squall run node.yaml --allow-processes -j1 --set "system.options.command=[python3, -S, ./node.py, \"$code\"]" "$@"
}

lookup="net.getaddrinfo(b'primary', 1)"
expect 3 'refused-lookup: primary' "n1: .*primary.*\(1 " -- node "$lookup"
snapshot refused-lookup grep -A2 '? refused-lookup: '
expect 3 'refused-lookup: primary' -- squall gate out/node
expect_replay 3 '.reason == "refused-lookup"' -- squall replay out/node --allow-processes
expect 3 'refused-lookup: primary' -- node "$lookup" --set 'accept=[refused-lookup: other]'
expect_outcome 0 'claim("refused-lookup: primary").expected' -- node "$lookup" --set 'accept=[refused-lookup: primary, untested-load]'
expect 0 '!refused-lookup' -- node "net.getaddrinfo(b'primary', 1, flags=net.AI_NUMERICHOST)"
node "$lookup" --seeds 1..2 --set system.nodes=2 --shard 1/2 --out lookups >/dev/null 2>&1
node "$lookup" --seeds 1..2 --set system.nodes=2 --shard 2/2 --out lookups >/dev/null 2>&1
expect 0 -- squall merge lookups
expect 3 "n1, n2: .*primary.*\(4 .* 2 .* 2 " -- squall gate lookups
# 10.0.0.2 is the simulated address of a second node, which this scenario lacks.
expect 3 'refused-connection: "10.0.0.2:80"' -- node "net.socket().connect(('10.0.0.2', 80))"
expect 0 'refused-call: socket \(not IPv4' -- node 'net.socket(net.AF_VSOCK)'
expect 0 'refused-call: setxattr' -- node "os.setxattr('.', 'user.a', b'b')"
# Since glibc 2.42, isatty uses TCGETS2.
expect 0 '!refused-call' -- node "import contextlib, fcntl; exec('with contextlib.suppress(OSError): fcntl.ioctl(1, 0x802c542a, bytes(44))')"
# A passing run only names its refused calls. JSON and any other verdict have the details.
expect_outcome 0 "claims(\"unmet\").observed | contains(\"$work/new\")" -- node "os.mkdir('$work/new')"
shows 'refused-call: mkdir \(' "!$work/new"
expect 3 'refused-call: mkdir \(' "$work/new" -- node "os.system('mkdir $work/new') and $lookup"

cat >opening.c <<'END'
#include <dlfcn.h>
#include <squall.h>
static enum sq_status boot(struct sq_env *env)
{
    env->trace->always(env, dlopen("libm.so.6", RTLD_NOW) == NULL, "is.refused", NULL);
    return SQ_OK;
}
const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {SQ_ABI_VERSION, sizeof model, "opening", "1", .boot = boot};
    return &model;
}
END
plugin -o opening.so opening.c
expect_outcome 0 'claim("refused-call: dlopen").observed | test("n1: .*[(]1 ")' -- squall run node.yaml --out opening \
    --set 'system={model: ./opening.so, nodes: 1}' --set 'checks=[{always: model.always}]'

# tell REPLY [OPTION...]: with `protocol: none`, the command is all that the program receives.
tell()
{
    reply=$1
    shift
    node "reply = b'$reply' + bytes([13, 10])" --set 'system.options.tell=[FAILOVER NOW]' \
        --set 'faults=[{name: promote, kind: AppChaos, signal: tell, value: 1, at: 500ms}]' "$@"
}
expect 0 '!rejected-tell' -- tell +OK
expect 3 'rejected-tell: promote' "n1: .*FAILOVER NOW.*ERR syntax error" -- \
    tell '-ERR syntax error'
expect_outcome 0 'claim("rejected-tell: promote") | .expected and (.observed | contains("ERR syntax error"))' -- \
    tell '-ERR syntax error' --set 'accept=[rejected-tell: promote, untested-load]'
node "reply = b'-DENIED protected mode' + bytes([13, 10])" --set system.options.protocol=redis \
    --set system.options.connections=1 --details >denied.txt 2>&1
holds "the server's first error is shown" grep -q 'n1: .*DENIED protected mode' denied.txt
# This server applies every write, but answers each second one with an error. Only a listed error promises that it had no effect.
cat >doubtful.py <<'END'
import socket, sys
stream = socket.create_server(('', 6379)).accept()[0].makefile('rwb', 0)
values, writes = {}, 0
for line in stream:
    words = [stream.readline().strip() for _ in range(2 * int(line[1:]))][1::2] if line[:1] == b'*' else line.split()
    if words[0] == b'SET':
        values[words[1]] = b'$%d\r\n%s' % (len(words[2]), words[2])
        writes += 1
        stream.write(b'+OK\r\n' if writes % 2 else b'-%s\r\n' % sys.argv[1].encode())
    else:
        stream.write(values.get(words[1], b'$-1') + b'\r\n')
END
doubtful()
{
    squall run node.yaml --allow-processes --set 'checks=[always: linearizable]' \
        --set 'load.app={rate: 50/s, workload: {recordCount: 1, updateProportion: 50%}}' \
        --set "system.options={command: [python3, -S, ./doubtful.py, '$1'], protocol: redis, connections: 1, reads: any}" "${@:2}"
}
for error in 'ERR IO error: While fdatasync' 'ERR Connection timed out' 'upstream failure'; do
    expect_outcome 0 '.cells[0].unanswered | keys == ["crash"]' "claim(\"server-error: ${error%% *}\").observed | contains(\"$error\")" -- doubtful "$error"
done
expect_outcome 1 '.cells[0].unanswered | keys == ["abort"]' 'claim("linearizable").status == 1' -- doubtful 'NOPERM no access'
node "sys.exit(chr(27) + '[31mfatal')" --format text=outcome.txt >/dev/null 2>&1
holds 'escape sequences are text in a file' grep -qF '\x1b[31mfatal' outcome.txt

# ---------------------------------------------------------------------------------------------- reuse of stored runs
echo 'is_fine = True' >logic.py
imports='import logic; assert logic.is_fine'
expect 0 '!@changed-input' -- node "$imports" --out reuse
cp "$log" first.txt
echo 'Unrelated files do not count.' >notes.txt
touch logic.py
expect 0 '!@changed-input' -- node "$imports" --out reuse
holds 'the run is reused' [ "$(rows reuse/results.sqlite 'SELECT sum(runs) FROM shard')" = 1 ]
echo 'is_fine = 1==1' >logic.py
expect 0 @changed-input "logic.py'" -- node "$imports" --out reuse
simulated 1 reuse
holds 'inputs enter no digest' [ "$(digest_of "$log")" = "$(digest_of first.txt)" ]
expect 0 '!NONDETERMINISM' -- node "$imports" --out later --baseline reuse
echo 'is_fine = False' >logic.py
expect_outcome 1 'any(.differences[]; is({kind: "file", name: "\($work)/logic.py", current: "changed"}))' -- \
    squall replay node.yaml --allow-processes --seed 1 --out reuse \
    --set "system.options.command=[python3, -S, ./node.py, \"$imports\"]"
expect 1 'AssertionError' -- node "$imports" --out reuse

# appears FILE CODE: the code fails once the file exists.
appears()
{
    expect 0 -- node "$2" --out appears
    echo 'raise SystemExit' >"$1"
    expect 1 @changed-input -- node "$2" --out appears
}
mkdir conf.d
appears opened.conf "open('$work/opened.conf'); sys.exit()"
appears seen.conf "assert not os.path.exists('$work/seen.conf')"
appears conf.d/new.conf "assert not os.listdir('$work/conf.d')"
appears optional.py "import importlib.util as u; assert not u.find_spec('optional')"

# Shards merge although their inputs differ, and a rerun shard replaces its merged runs.
shard()
{
    node "$imports" --seeds 1..2 --shard "$1/2" --out parts >/dev/null 2>&1
}
echo 'is_fine = True' >logic.py
shard 1
echo 'is_fine = 1==1' >logic.py
shard 2
expect 0 -- squall merge parts
echo 'is_fine = False' >logic.py
shard 1
shard 2
expect 0 '^2 ' -- squall merge parts
expect_outcome 1 'is({runs: 2, failing: 2})' -- squall gate parts

# ---------------------------------------------------------------------------------------------- host errors
has_no_runs()
{
    holds "$1 stores nothing" [ "$(rows host/results.sqlite 'SELECT count(*) FROM run')" = 0 ]
}

with_tmpdir()
(
    export TMPDIR="$1"
    shift
    node "$@"
)

with_memory()
(
    # shellcheck disable=SC3045 # dash and bash have it
    ulimit -v "$1"
    shift
    node "$@"
)

# program_of PID: waits for a program of the campaign with this process id, and prints its id.
program_of()
{
    until pgrep -P "$(pgrep -d, -P "$1")" 2>/dev/null || ! kill -0 "$1" 2>/dev/null; do
        sleep 0.05
    done
}

mkdir temporary
expect 0 -- with_tmpdir "$work/absent" "assert os.path.realpath(os.getcwd()) == '/squall-node'"
# A sanitizer reserves more address space than any limit allows.
if ! grep -q __asan_init "$squall_path"; then
    expect 5 @run-not-possible 'n1: .*Cannot allocate memory' -- \
        with_memory 8000000 'bytes(9 << 30)' --out host
    has_no_runs 'a memory limit'
fi
expect 1 'process.runs.*SIGKILL' -- node 'os.kill(os.getpid(), 9)'

busy="import time; [time.sleep(0.001) for _ in iter(int, 1)]"
TMPDIR=temporary squall run node.yaml --allow-processes -j1 --out host --set time.limit=10h \
    --set "system.options.command=[python3, -S, ./node.py, \"$busy\"]" >killed.txt 2>&1 &
campaign=$!
first=$(program_of $campaign)
kill -KILL "$first"
while second=$(program_of $campaign) && [ "$second" = "$first" ]; do sleep 0.05; done
kill -KILL "$second"
wait $campaign
holds 'SIGKILL from outside is a host error' [ $? -eq 5 ]
holds 'the message names the signal' grep -q ' 2 .*n1: .*SIGKILL' killed.txt
has_no_runs 'SIGKILL from outside'

TMPDIR=temporary squall run node.yaml --allow-processes -j1 --out host --set time.limit=10h \
    --set "system.options.command=[python3, -S, ./node.py, \"$busy\"]" >/dev/null 2>&1 &
campaign=$!
program_of $campaign >/dev/null
holds 'the node has no directory on the host' [ -z "$(ls temporary)" ]
kill -INT $campaign
wait $campaign
holds 'an interrupted campaign leaves no file' [ -z "$(ls temporary)" ]

# ---------------------------------------------------------------------------------------------- the option `files`
echo precious >mine.txt
for name in ../mine.txt a/../../mine.txt /../mine.txt; do
    expect 2 @invalid-option "files: '$name'" -- \
        with_tmpdir "$work" pass --set "system.options.files={\"$name\": overwritten}"
done
holds 'the file outside is intact' grep -q precious mine.txt
sed 's|protocol: none|files: {../mine.txt: x}|' node.yaml >outside.yaml
expect 2 @invalid-option "^outside.yaml:4:.*'../mine.txt'" -- squall check outside.yaml
snapshot file-outside
expect 0 -- node "assert open('a/b..c').read() == 'x'" --set 'system.options.files={a/b..c: x}'

finish
