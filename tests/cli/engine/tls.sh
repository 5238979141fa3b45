#!/bin/bash
# The built-in clients with TLS: handshakes, names, certificates and redirects to HTTPS.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/cli/shared/certificates.sh
. "$root/tests/cli/shared/certificates.sh"

has_programs || finish
command -v openssl >/dev/null || { skip "$topic" 'openssl is not installed' && finish; }
certificate root 20000101 20900101
certificate server 20000101 20900101 root
certificate client 20000101 20900101 root
certificate stranger 20000101 20900101
cat >edge.py <<'END'
"""Port 80 redirects to TARGET. Port 443 stores values, and /name gives the names by which it was called."""
import os
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Plain(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    wbufsize = -1

    def reply(self, status, body='', **headers):
        self.send_response(status)
        for name, value in {'Content-Length': len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        self.rfile.read(int(self.headers.get('Content-Length', 0)))
        self.reply(int(os.environ['STATUS']), Location=os.environ['TARGET'].replace('PATH', self.path))

    do_PUT = do_GET


class Secure(Plain):
    values = {}

    def do_GET(self):
        names = f'{getattr(self.connection, "name", None)} {self.headers["Host"]}'
        self.reply(200, names if self.path == '/name' else self.values.get(self.path, ''))

    def do_PUT(self):
        self.values[self.path] = self.rfile.read(int(self.headers['Content-Length'])).decode()
        self.reply(200)


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(os.environ['CRT'], os.environ['KEY'])
context.maximum_version = ssl.TLSVersion[os.environ['VERSION']]
context.sni_callback = lambda connection, name, _: setattr(connection, 'name', name)
if os.environ['ROOT']:
    context.load_verify_locations(os.environ['ROOT'])
    context.verify_mode = ssl.CERT_REQUIRED
secure = ThreadingHTTPServer(('', 443), Secure)
secure.socket = context.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
threading.Thread(target=secure.serve_forever).start()
ThreadingHTTPServer(('', 80), Plain).serve_forever()
END
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 3s}
system:
  model: process
  nodes: 1
  options:
    protocol: http
    command: [/usr/bin/python3, ./edge.py]
    environment: {CRT: ./server.crt, KEY: ./server.key, ROOT: "", VERSION: TLSv1_3, STATUS: 301, TARGET: "https://shop.testPATH"}
    ready: {port: 80}
network: {clients: {latency: 50ms}}
load: {users: {rate: 2/s, requests: [{path: /name}]}}
client: {timeout: 2s, retry: {maxAttempts: 1}}
accept: [ignored-cpu]
seeds: 1
END
option=--set=system.options
variable=$option.environment
tls=$option.tls=true
# takes FIRST LATER: the latency of the first request and of the others, in round trips of 100 ms.
takes()
{
    echo "--set=thresholds={success: [rate == 100%], latency: [max > ${1}00ms, max < ${1}10ms, med > ${2}00ms, med < ${2}10ms]}"
}
called()
{
    echo "--set=load.users.requests=[{path: /name, contains: '$1', headers: {${2:-}}}]"
}
doubted()
{
    echo ".claims[.answer.claim].topic == \"$1\" and (.answer.text | contains(\"$2\"))"
}

# ---------------------------------------------------------------------------------------------- handshakes
expect_outcome 0 -- run "$tls" "$(takes 3 1)" "$(called 'localhost localhost')" --recheck 100%
expect_outcome 0 -- run "$tls" "$(takes 4 1)" "$variable.VERSION=TLSv1_2" "$(called 'a.test a.test:443' 'Host: "a.test:443"')"
expect_outcome 0 -- run "$tls" "$(takes 3 1)" "$option.tlsServerName=b.test" "$(called 'b.test localhost')"
expect_outcome 0 -- run "$tls" "$(takes 3 1)" "$(called 'None 10.0.0.1' 'Host: 10.0.0.1')"
expect_outcome 3 "$(doubted incompatible-server 'without TLS')" -- run "$tls" "$option.port=80"
expect_outcome 3 "$(doubted incompatible-server n1)" -- run "$option.port=443"

# ---------------------------------------------------------------------------------------------- certificates
mutual=("$tls" "$variable.ROOT=./root.crt")
own=("$option.tlsCertificate=./client.crt" "$option.tlsKey=./client.key")
expect_outcome 0 -- run "${mutual[@]}" "${own[@]}" "$(takes 3 1)" --recheck 100%
expect_outcome 3 "$(doubted rejected-login tlsCertificate)" -- run "${mutual[@]}"
cat stranger.crt stranger.key >stranger.pem
expect_outcome 3 "$(doubted rejected-login tlsCertificate)" -- run "${mutual[@]}" "$option.tlsCertificate=./stranger.pem"
expect 2 tlsKey -- run "$tls" "$option.tlsCertificate=./client.crt" "$option.tlsKey=./stranger.key"
expect 2 tlsCertificate -- run "$tls" "$option.tlsCertificate=./missing.crt"

# ---------------------------------------------------------------------------------------------- redirects
expect_outcome 0 -- run "$(takes 5 2)" "$(called 'shop.test shop.test')"
expect_outcome 0 -- run "$(takes 5 2)" "$variable.STATUS=302" "$variable.TARGET=https://shop.test:443PATH"
expect_outcome 0 -- run "$(takes 2 1)" --set 'load.users.requests=[{path: /name, success: [301]}]'
expect_outcome 0 -- run "$(takes 2 1)" "$variable.STATUS=302" "$variable.TARGET=https://shop.test/login"
for target in https://shop.test:8443PATH https://elsewhere.test/login; do
    expect_outcome 3 "$(doubted incompatible-server HTTPS)" -- run "$variable.TARGET=$target" --set 'thresholds={success: [rate > 50%]}'
done

# A write passes the redirect, and a bundle has the client's certificate.
lost=("$variable.ROOT=./root.crt" "${own[@]}" --set 'checks=[always: {invariant: no-lost-acked-write}]'
    --set 'load.users={rate: 10/s, duration: 1s, requests: [{operation: write, method: PUT, path: "/{key}", body: "{value}"},
        {operation: read, path: "/{key}"}]}')
kill='--set=faults=[{name: crash, kind: NodeChaos, action: kill, at: 2s, duration: 100ms}]'
expect_outcome 0 -- run "${lost[@]}"
expect_outcome 1 '.findings[0].check == "no-lost-acked-write"' -- run "${lost[@]}" "$kill"
expect 0 -- squall replay s.yaml --allow-processes --seed 1 "${lost[@]}" "$kill" --pack lost.squall
rm client.* server.* root.*
expect 1 no-lost-acked-write -- squall replay lost.squall --allow-processes

finish
