#!/bin/bash
# Clients that break `protocol: client`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# shellcheck source=tests/cli/shared/client.sh
. "$root/tests/cli/shared/client.sh"

# mistake NAME PATTERN CODE: the client breaks the protocol.
mistake()
{
    expect 1 '✗ always +process.replies ' "$2" -- client "$3"
    snapshot "$1" about '^ +process.replies: '
}

expect 1 " 1 .*No module named .missing_driver" -- client 'import missing_driver'
mistake not-json '.hello.: ' 'print("hello")'
mistake python-syntax "\\{'id': 1" 'print(response)'
mistake invalid-json '\[1 2\]' 'print("""{"id":1,"type":"ok","value":[1 2]}""")'
mistake two-responses '"id": 1' 'print(json.dumps(response))'
mistake wrong-id '\{"id":1,"f"' 'response["id"] = 2'
mistake wrong-type '"type": "OK"' 'response["type"] = "OK"'
mistake string-value '"value": "v[0-9]+"' 'response["value"] = response["value"] and "v%d" % response["value"]'
mistake no-value null 'del response["value"]'
expect 1 '✗ always +process.replies ' -- workload list-append serializable 'response["value"].pop()'
snapshot missing-step about '^ +process.replies: '
expect 1 'process.replies: .*"type":"fail"' -- \
    workload compare-and-set linearizable 'if response["type"] == "fail": response.update(type="ok", value=False)'
mistake not-flushed 'stdin.*stdout' 'print = lambda text, flush: sys.stdout.write(text + "\n")'
mistake late-and-not-flushed 'stdin.*stdout' 'time.sleep(0.7); print = lambda text, flush: sys.stdout.write(text + "\n")'
mistake no-newline '"id": 1' 'print = lambda text, flush: os.write(1, text.encode())'
# A slow start is not a stuck client. The only note is about the requests that found no free copy meanwhile.
expect_outcome 0 'claim("linearizable").status == 0' '.cells[0].unanswered | has("crash") | not' -- client 'if op["id"] == 1: time.sleep(0.7)'
snapshot slow-start about 'server-error|warning: .*-client|always'

finish
