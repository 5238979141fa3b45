#!/bin/bash
# HTTP clients find the leader, and the Redis client works through a proxy.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || { skip "$topic" 'the build omits the model process' && finish; exit; }
cat >server.py <<'END'
"""n3 leads. The others respond with FOLLOWER. The leader applies every fourth write, but responds with LATE."""
import json, os, socket

data, listener, writes = {}, socket.create_server(("", 80)), 0
leader = os.environ["LEADER"].replace("ADDRESS", socket.gethostbyname("n3"))
while True:
    with listener.accept()[0] as peer:
        head, _, body = peer.recv(65536).decode().partition("\r\n\r\n")
        key, status = head.split()[1][1:], "200" if socket.gethostname() == "n3" else os.environ["FOLLOWER"]
        if status == "200" and body:
            data[key], writes = body, writes + 1
            status = os.environ["LATE"] if writes % 4 == 0 else status
        text = json.dumps({"k" + key: data.get(key)})
        peer.sendall(f"HTTP/1.0 {status} X\r\nLocation: {leader}/{key}\r\n\r\n{text}".encode())
END
# store FOLLOWER KEYS-OF-THE-REQUESTS [OPTION...]
store()
{
    cat >s.yaml <<END
squall: 2
name: s
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 3
  options: {protocol: http, command: [python3, -S, ./server.py], ready: {port: 80}, environment: {FOLLOWER: $1, LEADER: "http://n3:80", LATE: 200}}
load:
  users:
    rate: 30/s
    workload: {recordCount: 2}
    requests: [{operation: write, method: PUT, path: "/{key}", body: "{value}", $2}, {operation: read, path: "/{key}", valueField: "k{key}", $2}]
client: {route: first, callers: 1, retry: {maxAttempts: 1}}
checks: [always: linearizable]
seeds: 1
END
    run "${@:3}"
}
variable=--set=system.options.environment
all='.cells[0].unanswered | length == 0'
expect_outcome 0 "$all" -- store 307 ''
expect_outcome 0 "$all" -- store 308 '' $variable.LEADER=//ADDRESS
expect_outcome 0 "$all" -- store 301 'notLeader: 301'
expect_outcome 3 '.cells[0].unanswered["http-307"] > 0' -- store 307 '' --set client.retry.redirects=0
expect_outcome 3 '.cells[0].unanswered["http-307"] > 0' -- store 307 '' $variable.LEADER=http://elsewhere

# Only a declared status proves that a write had no effect.
retries=("$variable.LEADER=none" --set 'client.retry={maxAttempts: 3, retryOn: [not-leader, overloaded]}')
expect_outcome 3 '.answer.text | test("503.*notLeader")' -- store 503 '' "${retries[@]}"
expect_outcome 0 "$all" -- store 503 'notLeader: 503' "${retries[@]}"
expect_outcome 0 '.cells[0].unanswered["http-500"] < 10' -- store 500 '' --set client.route=leader

expect_outcome 0 -- store 307 '' $variable.LATE=408
expect_outcome 1 -- store 307 '' $variable.LATE=400

cat >proxy.py <<'END'
"""Like twemproxy, it closes the connection at an inline command, and at ROLE."""
import socket

data, listener = {}, socket.create_server(("", 6379))
while True:
    with listener.accept()[0] as peer, peer.makefile("rb") as lines:
        while (line := lines.readline()).startswith(b"*"):
            words = [lines.readline() and lines.readline()[:-2] for _ in range(int(line[1:]))]
            if words[0] == b"SET":
                data[words[1]] = words[2]
                peer.sendall(b"+OK\r\n")
            elif words[0] == b"INCRBY":
                data[words[1]] = b"%d" % (int(data.get(words[1], 0)) + int(words[2]))
                peer.sendall(b":%s\r\n" % data[words[1]])
            elif words[0] == b"GET":
                value = data.get(words[1])
                peer.sendall(b"$%d\r\n%s\r\n" % (len(value), value) if value else b"$-1\r\n")
            else:
                break
END
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./proxy.py], connections: 1, ready: {port: 6379}}}
load: {users: {rate: 30/s, workload: {recordCount: 2}}}
client: {retry: {maxAttempts: 1}}
checks: [always: linearizable]
seeds: 1
END
expect_outcome 0 '[.cells[0].unanswered[]] == [1]' -- run
expect_outcome 0 '[.cells[0].unanswered[]] == [1]' -- run --set system.options.reads=any --set load.users.workload.type=counter

finish
