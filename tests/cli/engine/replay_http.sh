#!/bin/bash
# A replayed access log keeps its methods and paths for a target with `protocol: http`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >server.py <<'END'
import socket
listener = socket.create_server(('', 80))
while True:
    with listener.accept()[0] as client:
        print('got', *client.recv(9999).decode().split()[:2], flush=True)
        client.sendall(b'HTTP/1.1 204 OK\r\nConnection: close\r\n\r\n')
END
cat >web.yaml <<'END'
squall: 2
name: web
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: http, command: [python3, -S, ./server.py], ready: {port: 80}}}
load:
  api: {replay: {file: access.log}}
checks: [always: process.runs]
seeds: 1
END
cat >access.log <<'END'
::1 - - [31/May/2024:12:00:01 +0200] "DELETE /a HTTP/1.1" 204 0
::1 - - [31/May/2024:12:00:00 +0200] "GET /a HTTP/1.1" 200 2326
::1 - - [31/May/2024:12:00:00 +0200] "HEAD http://shop:81/b?x={key}#top HTTP/1.1" 200 0
::1 - - [31/May/2024:12:00:01 +0200] "GET /a HTTP/1.1" 200 2326
END
printf 'time_ms,method,url\n0,put,/a b\n100,update,/c\n200,,/c\n' >table.csv
printf 'time_ms,key\n0,alice\n100,bob\n' >keys.csv

# Prints the requests that the server got, on one line.
received()
{
    squall replay web.yaml --allow-processes --seed 1 --program-log "$@" | sed -n 's/.* got //p' | paste -sd,
}
expect 0 '^GET /a,HEAD /b\?x=\{key\},DELETE /a,GET /a$' '!@suspicious-value' '!@omitted-rows' -- received
cat >escaped.log <<'END'
::1 - - [31/May/2024:12:00:00 +0200] "GET /?q=\"a\\b\"\t HTTP/1.1" 200 9
::1 - - [31/May/2024:12:00:00 +0200] "PROPFIND /files HTTP/1.1" 207 9
::1 - - [31/May/2024:12:00:00 +0200] "GET /?q=\x22\xC3\xA9\x2 HTTP/1.1" 200 9
::1 - - [31/May/2024:12:00:01 +0200] "OPTIONS * HTTP/1.0" 200 0
END
expect 0 '^GET /\?q="a\\b"%09,GET /\?q="%C3%A9\\x2,OPTIONS \*$' @omitted-rows escaped.log:2 -- \
    received --set 'load.api.replay={file: escaped.log}'
cat >haproxy.log <<'END'
May 31 12:00:00 lb haproxy[9]: Proxy web started.
May 31 12:00:01 lb haproxy[9]: 192.0.2.1:4000 [31/May/2024:12:00:00.900] web~ app/a 0/0/1/5/6 200 9 - - ---- 1/1/0/0/0 0/0 "GET https://a/b HTTP/2.0"
May 31 12:00:01 lb haproxy[9]: 192.0.2.1:4001 [31/May/2024:12:00:00.950] web/1: SSL handshake failure
192.0.2.1:4002 [31/May/2024:12:00:00.100] web app/<NOSRV> 0/-1/-1/-1/900 503 9 - - SC-- 1/1/0/0/0 0/0 {shop} "POST /c HTTP/1.1"
END
expect 0 '^POST /c,GET /b$' '!@omitted-rows' -- received --set 'load.api.replay={file: haproxy.log}'
expect 0 '^PUT /a%20b,POST /c,GET /c$' @suspicious-value -- received --set 'load.api.replay={file: table.csv}'
expect 0 '^GET /u/0,GET /u/1$' '!@suspicious-value' -- \
    received --set 'load.api.replay={file: keys.csv}' --set 'load.api.requests=[{path: "/u/{key}"}]'
expect 0 @suspicious-value -- squall check web.yaml --set 'load.api.replay={file: keys.csv}'
for text in 'G /a' 'GX /a /b' 'GG /a' 'GG /a b' 'GG'; do
    expect 2 @invalid-value -- squall check web.yaml --set "load.api.replay={requests: 0r0 5r1, http: $text}"
done

finish
