#!/bin/bash
# Cookies and redirects of an insert, on a server that loses nothing. test_cookies.c has the other rules for cookies.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || { skip "$topic" 'the build omits the model process' && finish; exit; }
cat >server.py <<'END'
"""Answers a POST to /notes with the status and the location in its arguments. Only 303 and /moved store the note."""
import os, socket, sys

file = os.open("notes", os.O_RDWR | os.O_CREAT | os.O_APPEND)
os.sync()
listener = socket.create_server(("", 8080))
while True:
    with listener.accept()[0] as peer:
        head, _, body = peer.recv(65536).decode().partition("\r\n\r\n")
        status, headers, text = "200", [], "ok"
        if head.startswith("POST /login "):
            headers = ["Set-Cookie: " + line for line in ("id=app", "id=other; Path=/login", "old=1", "old=; Expires=1 Jan 2020 00:00:00")]
        elif "Cookie: id=app\r\n" not in head + "\r\n":
            status = "401"
        elif head.startswith("GET "):
            text = "notes " + open("notes").read()
        else:
            if head.startswith("POST /notes "):
                status, headers = sys.argv[1], ["Location: " + sys.argv[2]]
            if status in ("200", "303"):
                os.write(file, body.split("=")[1].encode() + b"\n")
                os.fsync(file)
        lines = [f"HTTP/1.1 {status} X", *headers, f"Content-Length: {len(text)}", "Connection: close", "", text]
        peer.sendall("\r\n".join(lines).encode() if head else b"")
END
# redirects STATUS LOCATION [KEYS-OF-THE-INSERT]
redirects()
{
    cat >s.yaml <<END
squall: 2
name: s
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: http, port: 8080, command: [python3, -S, ./server.py, "$1", $2], ready: {port: 8080}}}
load:
  api:
    rate: 10/s
    login: [{method: POST, path: /login, body: user=ann}]
    requests: [{operation: insert, method: POST, path: /notes, body: "text={value}", ${3:-}}, {operation: find, path: /notes}]
faults: [{name: crash, kind: NodeChaos, action: power-loss, at: 2s, duration: 200ms}]
checks: [always: no-lost-acked-write]
seeds: 1
END
    run "${@:4}"
}
kept='claim("no-lost-acked-write").result == "PASS"'
expect_outcome 0 "$kept" -- redirects 303 /notes ''
expect_outcome 0 "$kept" -- redirects 307 /moved ''
expect_outcome 0 "$kept" -- redirects 308 moved 'success: [2xx, 3xx]'
# A loop acknowledges nothing.
expect_outcome 3 '.cells[0].unanswered["http-307"] > 0' -- redirects 307 /notes 'success: [2xx, 3xx]'

finish
