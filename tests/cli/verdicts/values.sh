#!/bin/bash
# Own clients and HTTP loads: every byte of a value is compared, and deleted data must stay deleted.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/cli/shared/client.sh
. "$root/tests/cli/shared/client.sh"

corrupt='any(.findings[]; .signature == "process.values")'
only_corrupt='[.findings[].signature] == ["process.values"]'
text=--set=load.ops.workload.valueFormat=text
deletes=--set=load.ops.workload.deletes=30%
both='--set=checks=[always: linearizable, always: no-lost-acked-write]'

# damage EXPRESSION: reads return this in place of their value v.
damage() { client "if op['f'] == 'read' and (v := response['value']): response['value'] = $1" "$text" "${@:2}"; }
expect_outcome 1 "$only_corrupt" -- damage 'v[:-1]'
expect_outcome 1 "$only_corrupt" -- damage 'v[:20].ljust(len(v), "\0")'
expect_outcome 1 "$only_corrupt" -- damage 'int(v.split("-")[0])'
expect_outcome 1 "$corrupt" -- damage '"\0" * len(v)'
expect_outcome 1 "$corrupt" -- damage 'min(values.values())'
expect_outcome 1 "$corrupt" -- workload queue queue 'if op["f"] == "append": lists[op["key"]][-1] += "a"' "$text"
for type in compare-and-set mixed log list-append rw-register; do
    expect 0 -- workload "$type" 'linearizable, always: process.values' pass "$text"
done
expect 0 -- client pass "$text" --set load.ops.workload.valueSize=1MiB --set load.ops.rate=4/s
expect 0 -- client pass "$both" --set 'load={ops: {rate: 20/s, workload: {recordCount: 4}},
    long: {rate: 20/s, workload: {recordCount: 4, valueFormat: text}},
    short: {rate: 20/s, workload: {recordCount: 4, valueFormat: text, valueSize: 15B}}}'

# --------------------------------------------------------------------------------------------- deletes
undelete='if op["f"] == "delete": values.update(globals().get("before", {}))
before = dict(values)'
fails_both='[.findings[].check] | sort == ["linearizable", "no-lost-acked-write"]'
expect 0 -- client 'if op["id"] % 3 == 0: response["type"] = "info"' "$deletes" "$both"
expect_outcome 1 "$fails_both" -- client "$undelete" "$deletes" "$both"
expect_outcome 1 "$fails_both" -- client 'if op["id"] > 80: values.clear()' "$deletes" "$both"
expect 3 -- client "$undelete"$'\nif op["f"] == "delete": response["type"] = "fail"' "$deletes" --set time.limit=8s
expect 0 -- workload compare-and-set 'linearizable, always: sound-by-type' pass "$deletes" "$text"
expect 1 -- workload compare-and-set linearizable "$undelete" "$deletes" --set time.limit=8s
expect 0 -- workload 'register, recordCount: 4, updateProportion: 50%, scanProportion: 50%' linearizable pass "$deletes" "$text"
expect 2 @conflicting-keys -- workload register causal pass "$deletes"
expect 2 @missing-prerequisite -- workload queue queue pass "$deletes"
expect 2 @too-large -- workload 'queue, valueSize: 2KiB' queue pass "$text"

# The template finds a recovery that skips deletes.
squall new storage-server >/dev/null
sed -i 's/^\( *\)data\[key\] = value/\1if value != MISSING: data[key] = value/' storage_server.py
expect_outcome 1 "$fails_both" -- squall run storage-server.yaml --allow-processes --recheck 0% -j1 --fail-fast --seed 1..4

# The load removes each element again, so the final state is correct.
twice='if op["f"] == "dequeue" and response["value"] and op["id"] < 20: lists[op["key"]].append(response["value"])'
expect_outcome 1 '[.findings[].check] == ["sound-by-type"]' -- workload 'queue, recordCount: 1' sound-by-type "$twice"

# ------------------------------------------------------------------------------------------------ HTTP
cat >server.py <<'END'
import os, socket
data, server = {}, socket.create_server(("", 80))
while True:
    with server.accept()[0] as connection:
        if words := connection.recv(65536).split():
            if words[0] == b"PUT":
                data[words[1]] = words[-1]
            body = eval(os.environ["BODY"]) if (v := data.get(words[1])) else b""
            connection.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
END
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: http, port: 80, command: [python3, -S, ./server.py], ready: {port: 80}}}
load:
  api:
    rate: 30/s
    workload: {recordCount: 3, valueFormat: text, valueSize: 2KiB}
    requests: [{operation: read, path: "/{key}"}, {operation: write, method: PUT, path: "/{key}", body: "{value}"}]
checks: [always: linearizable]
seeds: 1
END
body() { run --set "system.options.environment.BODY='$1'" "${@:2}"; }
expect 0 -- body 'v + b"\n"'
expect 0 -- body 'b"{\"v\":\"%s\"}" % v' --set 'load.api.requests[0].valueField=v'
expect_outcome 1 "$only_corrupt" -- body 'b"{\"v\":\"%s\"}" % v[:2047]' --set 'load.api.requests[0].valueField=v'
expect_outcome 1 "$only_corrupt" -- body 'v + bytes(1)'
expect_outcome 1 "$corrupt" -- body 'bytes(len(v))'

finish
