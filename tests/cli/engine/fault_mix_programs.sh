#!/bin/bash
# The kinds of `faultMix` that need real programs. Each must be drawn only on request, and must take effect.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# Each node looks up its peer, allocates, and sends a large message over an old connection.
cat >peer.py <<'END'
import mmap, socket, sys, time
listener = socket.create_server(('', 7000), backlog=500)
link = None
while True:
    time.sleep(.6)
    try:
        address = socket.gethostbyname('n%d' % (3 - int(sys.argv[1])))
        mmap.mmap(-1, 4 << 20, mmap.MAP_PRIVATE).close()
        link = link or socket.create_connection((address, 7000), .2)
        link.sendall(bytes(1450))
    except (OSError, MemoryError):
        link = None
END
cat >peers.yaml <<'END'
squall: 2
name: peers
time: {warmup: 0s, limit: 20s}
faultMix: true
system:
  model: process
  nodes: 2
  faultModel: {timeout: 500ms}
  options: {protocol: none, command: [python3, -S, ./peer.py, '${{index}}']}
checks: [always: process.runs]
seeds: 1..12
END

for case in dns:error,drop,slow new-address:kill firewall:idle-drop,reset mtu:loss oom-kill:oom-kill malloc:memory; do
    expect_outcome 0 "(\"${case#*:}\" | split(\",\")) - [.faults[] | select(.changed > 0).action] == []" -- \
        squall run peers.yaml --allow-processes -j1 --recheck 0% --set "system.faultModel.tolerates=[${case%:*}]" --out "${case%:*}"
done
drawn() { squall replay peers.yaml --allow-processes --until 1ms --seed 4 "$@"; }
expect 0 newAddress oom-kill minSize -- drawn --set 'system.faultModel.tolerates=[new-address, oom-kill, mtu]'
expect 0 '!newAddress|oom-kill|minSize' -- drawn
expect 2 @empty-fault-mix -- squall check peers.yaml --set 'checks=[]' --set 'system={model: quorum, nodes: 3, faultModel: {tolerates: [dns, new-address, firewall, oom-kill]}}'

# This program survives any partition of the mix, but no reset. The end of the faults must not close its connection.
cat >steady.py <<'END'
import socket, sys, time
if sys.argv[1] == '1':
    link = socket.create_server(('', 7000)).accept()[0]
    while link.recv(100):
        pass
    sys.exit('closed')
time.sleep(0.2)
link = socket.create_connection(('n1', 7000))
while link.send(b'x'):
    time.sleep(0.1)
END
expect_outcome 0 'any(.faults[]; .action == "partition" and .changed > 0)' -- squall run peers.yaml --allow-processes -j1 --recheck 0% \
    --set 'system.options.command[2]=./steady.py' --set 'system.faultModel.tolerates=[partition]' --set time.warmup=1s --seed 24,31,49 --out steady

finish
