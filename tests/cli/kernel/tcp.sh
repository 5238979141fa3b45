#!/bin/bash
# TCP between programs: the handshake, segments, buffers and Nagle's algorithm (tests/process/transport.c).
# tests/calibration/transport.py compares the times with those of Linux.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -O1 -D_GNU_SOURCE -o transport "$root/tests/process/transport.c"
cat >tcp.yaml <<'END'
squall: 2
name: tcp
time: {warmup: 0s, limit: 600s, window: 60s}
system:
  groups:
    - {name: server, model: process, nodes: 1, options: {protocol: none, command: [./transport, serve], ready: {port: 7000}}}
    - {name: client, model: process, nodes: 1, options: {protocol: none, command: [./transport], oneShot: true}}
END

# client CASE NUMBER OPTION...: replays a run with this client. With host=127.0.0.1, its node has a server of its own.
client()
{
    local command="./transport ${host:-server-1} $1 $2"
    [ -z "${host:-}" ] || command="./transport serve & sleep 0.1; $command"
    squall replay tcp.yaml --seed 1 --allow-processes --program-log "${@:3}" \
        --set "system.groups.client.options.command=[sh, -c, '$command']"
}

# between LEAST MOST CASE NUMBER OPTION...
between()
{
    local value
    value=$(client "${@:3}" | sed -n 's/.* result: \([0-9]*\)$/\1/p' | head -n 1)
    holds "${host:-} ${*:3} gives '$value', which is not between $1 and $2" test "${value:--1}" -ge "$1" -a "${value:--1}" -le "$2"
}

link()
{
    echo "--set=network.default={$1}"
}

setting()
{
    echo "--set=system.groups.$1.options.sysctls={$2}"
}

# stop ACTION TIME DURATION: a fault on the server.
stop()
{
    echo "--set=faults=[{name: stop, kind: NodeChaos, action: $1, selector: {group: server}, at: $2, duration: $3}]"
}

# A SYN that is repeated during a slow handshake opens no second connection, and does not delay the data.
for latency in 400ms 600ms 1700ms; do
    between 3 3 greet 3 "$(link "latency: $latency")"
done
between 1200 1210 bulk 1000 "$(link 'latency: 600ms, jitter: 0s')"

# A slow link delivers single segments, and a fast one the initial window. A fault may affect each segment.
between 1448 1448 piece 20000 "$(link 'bandwidth: 10mbit')"
between 14480 14480 piece 20000 "$(link 'latency: 5ms')"
between 10000 10000 piece 10000 "$(link 'latency: 5ms')"
host=127.0.0.1 between 20000 20000 piece 20000

# Slow start needs 3 round trips for 60 segments and 4 for 71, although the server has closed its socket before.
far=$(link 'bandwidth: 1gbit, latency: 40ms, jitter: 0s')
between 240 250 bulk $((60 * 1448)) "$far"
between 320 330 bulk $((71 * 1448)) "$far"
# Buffers grow, unless a setting limits them. 256 KiB in each round trip allow about 3.3 MB/s.
between 800 1600 bulk 20000000 "$far"
between 5400 9000 bulk 20000000 "$far" "$(setting server 'net.ipv4.tcp_wmem: 4096 16384 262144')"
between 6100 12000 bulk 20000000 "$far" "$(setting client 'net.ipv4.tcp_rmem: 4096 131072 262144')"
between 12200 24000 bulk 20000000 "$far" "$(setting client 'net.ipv4.tcp_moderate_rcvbuf: 0')"
# With 1% loss, the formula of Mathis et al. gives 12 segments in each round trip, and so 46 s.
between 30000 60000 bulk 10000000 "$(link 'latency: 40ms, loss: 1%')"

# A writer blocks when its own buffer and the reader's are full.
between 200000 1000000 fill 0
between 110000 150000 fill 8192
host=127.0.0.1 between 2500000 3000000 fill 0
host=127.0.0.1 between 110000 140000 fill 8192
# Buffers shrink before they exhaust the node's memory for sockets.
host=127.0.0.1 between 120 160 crowd 110

# The data of a killed program still arrives, although the reader sends window updates to it.
between 450 600 bulk 60000 "$(link 'bandwidth: 1mbit')" "$(stop kill 100ms 5s)"
# A power loss discards what a closed socket could not yet send, even if the host is back before the first read.
between 200000 200000 orphan 200000 "$(stop kill 1s forever)"
between 100000 100000 orphan 100000 "$(stop power-loss 1s forever)"
between 100000 131072 orphan 200000 "$(stop power-loss 1s forever)"
between 100000 131072 orphan 200000 "$(stop power-loss 1s 100ms)"
between 100000 131072 orphan 200000 "$(stop power-loss 1s forever)" "$(link 'transport: datagram')"
# A partition delays it, even if it cuts only the way of the window updates.
cut()
{
    echo "--set=faults=[{name: cut, kind: NetworkChaos, action: partition, selector: {group: server}, at: 1s, $1}]"
}
between 100000 131072 orphan 200000 "$(cut 'duration: 9s')"
between 100000 131072 orphan 200000 "$(cut 'duration: 9s, direction: from')"
between 200000 200000 orphan 200000 "$(cut 'duration: 1100ms')"
# A closed socket gives up after 8 retransmissions, at its TCP_USER_TIMEOUT, or when the window stays full for 325 s.
between 1 1 parting 2000 "$(cut 'duration: 40s')" "$(setting server 'net.ipv4.tcp_retries2: 3')"
between 0 0 parting 2000 "$(cut 'duration: 80s')"
between 0 0 impatient 2000 "$(cut 'duration: 9s')"
between 200000 200000 stale 250
between 100000 131072 stale 400
host=127.0.0.1 between 200000 200000 shut 320
host=127.0.0.1 between 100000 131072 shut 330
roomy=$(setting server 'net.ipv4.tcp_wmem: 4096 262144 262144')
between 200000 200000 stale 320 "$(link 'transport: datagram')" "$roomy"
between 100000 131072 stale 330 "$(link 'transport: datagram')" "$roomy"
# TCP_NOTSENT_LOWAT and its setting limit the unsent data, but do not slow down a transfer.
for host in '' 127.0.0.1; do
    between 70000 4000000 unsent 0
    between 8192 65536 unsent 16384
    between 8192 65536 unsent 0 "$(setting client 'net.ipv4.tcp_notsent_lowat: 16384')"
done
host=
between 1 1 writable 1000
between 0 0 writable 1000 "$(cut 'duration: 9s')"
between 1 1 writable 0 "$(cut 'duration: 9s')"
between 800 1600 bulk 20000000 "$far" "$(setting server 'net.ipv4.tcp_notsent_lowat: 16384')"
# With TCP_CORK, they never leave a writer waiting for the timer of 200 ms.
for limit in 1 1024 16384; do
    between 0 199 stream 1000000 "$(link 'latency: 100us')" "$(setting server "net.ipv4.tcp_notsent_lowat: $limit")"
    host=127.0.0.1 between 0 199 stream 1000000 "$(setting client "net.ipv4.tcp_notsent_lowat: $limit")"
done
# A complete write leaves its last segment corked, even if it has reached the limit.
between 200 299 tail 35005 "$(link 'latency: 1ms')" "$(setting server 'net.ipv4.tcp_notsent_lowat: 16384')"
# MSG_MORE holds the last segment until the next acknowledgement. Without data in flight, it waits for the timer.
near=$(link 'latency: 1ms')
between 200 299 ending 1000 "$near"
between 4 9 ending 3000 "$near"
between 4 19 ending 100005 "$near"
between 4 9 trailing 1000 "$near"
between 4 9 rushed 1000 "$near"
between 600 699 trailing 1000 "$(link 'latency: 150ms')"
host=127.0.0.1 between 200 299 ending 20005
host=127.0.0.1 between 200 299 trailing 1000
host=127.0.0.1 between 0 9 ending 35005
host=127.0.0.1 between 0 9 ending 100005
host=127.0.0.1 between 0 9 ending 100005 "$(setting client 'net.ipv4.tcp_notsent_lowat: 16384')"
# A window update releases it too, and the reader that has caused the update gets it.
host=127.0.0.1 between 200 299 chunks 16384
host=127.0.0.1 between 0 9 chunks 196608
# A reset is not retransmitted.
between 0 0 abort 2000 "$(cut 'duration: 2s')"
between 1 1 abort 4000 "$(cut 'duration: 2s')"
# SO_LINGER and TCP_INFO show the missing acknowledgements.
between 80 120 linger 3 "$far"
between 3000 3000 linger 3 "$(cut 'duration: 9s')"
between 0 0 unacked 2000
between 2 2 unacked 2000 "$(cut 'duration: 9s')"
between 0 0 resent 1000
between 2 3 resent 1000 "$(cut 'duration: 9s')"
# A window update that a dead host does not acknowledge neither delays keepalive nor ends the connection.
probes=$(setting client 'net.ipv4.tcp_keepalive_time: 3, net.ipv4.tcp_keepalive_intvl: 1, net.ipv4.tcp_keepalive_probes: 2, net.ipv4.tcp_retries2: 6')
between 5000 5100 keepalive 80000 "$probes" "$(stop power-loss 1s forever)"
expect 3 'ended \w+ 600[.s]' '!result: ' -- client silent 80000 "$probes" "$(stop power-loss 1s forever)"
# A host that has rebooted resets a FIN.
between 2000 2100 half 1000 "$(stop power-loss 1s 500ms)"

# A close with unread data resets the connection, and discards what was not yet sent.
between 14480 14480 lost 50000 "$far"
# So does a write to the closed socket. Only what the reader's buffer holds survives.
for host in '' 127.0.0.1; do
    between 100000 100000 late 100000
    between 100000 131072 late 200000
done
host=

# The second write of a reply waits for a delayed acknowledgement, unless one of the usual fixes applies.
for host in '' 127.0.0.1; do
    between 38000 46000 nagle 20
    for fix in nodelay quickack cork more vector sendfile; do
        between 0 3000 "$fix" 20
    done
    between 200000 202000 corked 3
done
host=

# The built-in clients delay their acknowledgements too, but only on a busy connection. Python writes a header and a body.
cat >web.py <<'END'
import http.server, socket, sys
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = sys.argv[1] == "nodelay"
    def do_GET(self):
        if sys.argv[1] == "more":
            size, flag = int(sys.argv[2]), socket.MSG_MORE if sys.argv[3] == "last" else 0
            self.connection.send(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % size, socket.MSG_MORE)
            self.connection.send(b"x" * size, flag)
            return
        if sys.argv[1] == "cork":
            size = int(sys.argv[2])
            self.connection.setsockopt(socket.SOL_TCP, socket.TCP_CORK, 1)
            self.connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % size)
            self.connection.sendall(b"x" * size)
            self.connection.setsockopt(socket.SOL_TCP, socket.TCP_CORK, sys.argv[3] == "stays")
            return
        self.send_response(200)
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"ok")
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
END
cat >web.yaml <<'END'
squall: 2
name: web
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: http, port: 8080, command: [python3, ./web.py, nagle], cpuPerRequest: 1ms}}
load: {api: {rate: 100/s, arrivals: uniform, requests: [{path: /}]}}
thresholds: {latency: [p90 < 30ms]}
seeds: 1..1
END
web=(squall run web.yaml --allow-processes -j1 --restart --recheck 100%)
expect_outcome 99 '.cells[0].ok >= 190' -- "${web[@]}"
expect 0 -- "${web[@]}" --set 'system.options.command=[python3, ./web.py, nodelay]'
expect 0 -- "${web[@]}" --set load.api.rate=10/s
# A response that ends with MSG_MORE waits for the timer, unless it fills a segment.
expect_outcome 99 '.cells[0].ok >= 170' -- "${web[@]}" --set 'system.options.command=[python3, ./web.py, more, "2", last]'
expect 0 -- "${web[@]}" --set 'system.options.command=[python3, ./web.py, more, "3000", last]'
expect 0 -- "${web[@]}" --set 'system.options.command=[python3, ./web.py, more, "2", first]'
# A server that forgets to uncork delays a response of any size.
for size in 2 30000; do
    expect_outcome 99 '.cells[0].ok >= 170' -- "${web[@]}" --set "system.options.command=[python3, ./web.py, cork, '$size', stays]"
    expect 0 -- "${web[@]}" --set "system.options.command=[python3, ./web.py, cork, '$size', ends]"
done

# A full accept queue delays connections, or resets them. The server forgets those that have a SYN cookie.
between 2 2 overflow 6
between 2 2 overflow 6 "$(setting server 'net.ipv4.tcp_abort_on_overflow: 1')"
between 6 6 overflow 6 "$(setting server 'net.ipv4.tcp_synack_retries: 0, net.ipv4.tcp_syncookies: 0')"

# Every byte arrives in order under any mix of options and faults.
faults='faults=[
    {name: loss, kind: NetworkChaos, action: loss, loss: 10%, mode: all, every: 400ms, duration: 200ms},
    {name: cut, kind: NetworkChaos, action: partition, mode: one, every: 1100ms, duration: 300ms},
    {name: slow, kind: NetworkChaos, action: delay, delay: {latency: 300ms}, mode: all, every: 900ms, duration: 200ms},
    {name: narrow, kind: NetworkChaos, action: bandwidth, bandwidth: 2mbit, mode: all, every: 500ms, duration: 250ms}]'
mix=(squall run tcp.yaml --allow-processes -j1 --restart --seeds 1..8)
for settings in '' 'net.ipv4.tcp_wmem: 4096 4096 4096, net.ipv4.tcp_rmem: 4096 4096 4096' 'net.ipv4.tcp_notsent_lowat: 1'; do
    expect 0 -- "${mix[@]}" --set "$faults" "$(setting client "$settings")" "$(setting server "$settings")" \
        --set 'system.groups.client.options.command=[./transport, server-1, mix, "500"]'
done
host=127.0.0.1 between 1 600000 mix 2000
host=127.0.0.1 between 1 600000 mix 500 "$(setting client 'net.ipv4.tcp_notsent_lowat: 1')"
between 1 600000 mix 500 "$(link 'transport: datagram')"

# An option that squall ignores prevents a verdict only if Linux would have applied it (tests/process/ignored_options.py).
cp "$root/tests/process/ignored_options.py" .
# ignored STATUS OPTION VALUE BYTES [FAULT]
ignored()
{
    expect_outcome "$1" "any(claims(\"interference\"); .topic == \"ignored-socket-option\") == ($1 == 3)" -- \
        squall run tcp.yaml --allow-processes -j1 --restart --seeds 1 --set time.limit=4s --set time.window=1s "$far" "${@:5}" \
        --set 'checks=[always: process.runs]' --set 'system.groups.server.options.command=[python3, -S, ./ignored_options.py]' \
        --set "system.groups.client.options.command=[python3, -S, ./ignored_options.py, $2, '$3', '$4']"
}
ignored 0 SO_MAX_PACING_RATE 1000 10000
ignored 3 SO_MAX_PACING_RATE 1000 20000
ignored 0 SO_MAX_PACING_RATE $((2 ** 32 + 1000)) 20000
ignored 0 SO_MAX_PACING_RATE 1500000 200000 "$(link 'bandwidth: 10mbit')"
ignored 3 SO_MAX_PACING_RATE 1000000 200000 "$(link 'bandwidth: 10mbit')"
ignored 3 SO_MAX_PACING_RATE 1000 20000 "$(link 'transport: datagram')"
ignored 0 TCP_WINDOW_CLAMP 4096 4000
ignored 3 TCP_WINDOW_CLAMP 4096 20000
ignored 0 TCP_THIN_LINEAR_TIMEOUTS 1 100
ignored 3 TCP_THIN_LINEAR_TIMEOUTS 1 100 "$(cut 'duration: 1500ms')"
ignored 0 TCP_CONGESTION bbr 40000
ignored 3 TCP_CONGESTION bbr 40000 "$(cut 'duration: 1500ms')"
ignored 0 TCP_CONGESTION cubic 40000 "$(cut 'duration: 1500ms')"
ignored 3 TCP_CONGESTION bbr 20000:closed "$(cut 'duration: 1500ms')"
ignored 0 TCP_CONGESTION bbr 200000:other "$(cut 'duration: 450ms')"
ignored 3 SO_TIMESTAMP 1 100
ignored 0 IP_MINTTL 1 100

# Linux stalls a long corked write on a new loopback connection if it has a low limit on unsent data.
# stalls STATUS HOST CASE BYTES LIMIT
stalls()
{
    local limit="net.ipv4.tcp_notsent_lowat: $5"
    expect_outcome "$1" "any(claims(\"interference\"); .topic == \"ignored-socket-option\") == ($1 == 3)" -- \
        squall run tcp.yaml --allow-processes -j1 --restart --seeds 1 --set time.limit=4s --set time.window=1s \
        --set 'checks=[always: process.runs]' --set 'accept=[nothing-checked]' "$(setting client "$limit")" "$(setting server "$limit")" \
        --set "system.groups.client.options.command=[sh, -c, './transport serve & sleep 0.1; ./transport $2 $3 $4']"
}
stalls 3 127.0.0.1 whole 100005 16384
stalls 0 127.0.0.1 whole 98000 16384
stalls 0 127.0.0.1 whole 100005 65536
stalls 0 127.0.0.1 ending 100005 16384
stalls 0 127.0.0.1 stream 1000000 16384
stalls 0 server-1 whole 100005 16384

finish
