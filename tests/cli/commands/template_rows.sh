#!/bin/bash
# Each row of the table in docs/guides/replicated-store.md: a store that needs it passes once the row is applied.
# shellcheck disable=SC2016 # placeholders and the scripts' own variables
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

squall new replicated-store kv.yaml >/dev/null
mv kv.yaml template.yaml
mv raft_store.py template.py
run()
{
    squall run "${1:-kv.yaml}" --allow-processes --jobs 1 --recheck 0% --seed 1 --restart "${@:2}"
}

# row STATUS STORE-EDIT SCENARIO-EDIT: the edited store has that status with the template, and passes with the edited one.
row()
{
    rows=$((${rows:-0} + 1))
    sed -e "$2" template.py >raft_store.py
    cp template.yaml kv.yaml
    [ "$1" = - ] || expect "$1" -- run
    sed -i -e "$3" kv.yaml
    holds "row $rows edits the scenario" [ "$(cksum <kv.yaml)" != "$(cksum <template.yaml)" ]
    expect_outcome 0 '.cells[0].ok > 50' -- run kv.yaml
}

# The addresses of the peers
row 1 "s/sys.argv\[2\].split(',')/[peer[:peer.index(':7000')] for peer in sys.argv[2].split(',')]/" \
    's/, .${{nodes}}.\]/, '\''${{nodes "{name}:7000"}}'\'']/'
# A script for the first start, which also waits for the first node
printf '[ "$1" = n1 ] || [ -e log ] || sleep 1\nexec python3 -S "$3" "$1" "$2" "$([ -e log ] || echo --new)"\n' >start.sh
script='s|command: \[python3, -S, ./raft_store.py, \(.*\)\]|command: [sh, ./start.sh, \1, ./raft_store.py]|'
row 1 "s/^main()/assert os.path.exists('log') or sys.argv[3] == '--new'\nmain()/" "$script"
row 1 "s/^main()/if sys.argv[1] != 'n1' and not os.path.exists('log'):\n    socket.create_connection(('n1', HTTP_PORT)).close()\nmain()/" "$script"
# Followers reject requests.
row - 's/respond(client, 307, .*/respond(client, 421)/; s/respond(client, 503)/respond(client, 421)/' 's/notLeader: 503/notLeader: 421/'
# JSON, and errors in the body
row 1 "s/self.data.get(key, ''))/json.dumps({'data': {key: self.data.get(key)}}))/" '/operation: read/s|notLeader|valueField: "data./kv/{key}", &|'
row 1 "s/200 if key in self.data else 404, self.data.get(key, ''))/200, self.data.get(key, 'Error: absent'))/
    s/respond(self.waiting.popitem()\[1\], 504)/respond(self.waiting.popitem()[1], 200, 'Error: deposed')/" \
    '/operation: read/s|notLeader|missing: absent, &|; /operation: /s|notLeader|failed: Error, &|'
# Stale reads
row 1 "s/^        elif self.role == 'leader':/        elif method == 'GET':\n            respond(client, 200, self.data.get(path, ''))\n&/" \
    '/operation: read/s|notLeader|weight: 0, &|; s/recordCount/readBack: 0, &/; s|rate: 10/s|&\n    duration: 18s|; /consistency: linearizable/d'
# No roles in the log, and no copy to print
row 3 "/print(f'became/s/print.*/pass/" '/^    roles:/d; /^    failover:/d; s/selector: {role: leader}/mode: one/'
row 3 "s|path == '/dump'|False|; s|^        if False:.*|        if path == '/dump':\n            respond(client, 500)\n        elif False:|" '/^    compare:/d'
# A slow election
row 3 's/ELECTION_S = 0.1, 0.4/ELECTION_S = 0.1, 5/' 's/at: 4s, duration: 3s/at: 15s, duration: 12s/; s/at: 9s, duration: 3s/at: 35s, duration: 12s/; s/at: 14s/at: 55s/; s/limit: 20s/limit: 75s/'

# A client program, with which the four other files still work
cp template.py raft_store.py
cat >client.py <<'END'
import json, socket, sys

members = sys.argv[1].split(',')
for line in sys.stdin:
    op = json.loads(line)
    method, body = ('PUT', str(op['value'])) if op['f'] == 'write' else ('GET', '')
    op.update(type='fail', error='refused')
    for _ in range(len(members)):
        try:
            with socket.create_connection((members[0], 8080), timeout=0.9) as server:
                op.update(type='info', error='timeout')
                server.sendall(f'{method} /kv/{op["key"]} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}'.encode())
                head, _, value = server.makefile(newline='').read().partition('\r\n\r\n')
        except OSError:
            head = ''
        if head[9:12] in ('200', '404'):
            op.update(type='ok', value=op['value'] if body else int(value) if value else None, error=None)
            break
        members.append(members.pop(0))
        if head[9:12] in ('307', '503'):
            op.update(type='fail', error='not-leader')
        elif op['type'] == 'info':
            break
    print(json.dumps(op), flush=True)
END
python3 - <<'END'
import yaml
scenario = yaml.safe_load(open('template.yaml'))
server = {'name': 'db', **scenario['system']}
server['options']['protocol'] = 'none'
del server['options']['port']
options = {'protocol': 'client', 'command': ['python3', '-S', './client.py', '${{nodes db}}']}
scenario['system'] = {'groups': [server, {'name': 'app', 'model': 'process', 'nodes': 1, 'options': options}]}
scenario['load']['users']['target'] = 'app'
del scenario['load']['users']['requests']
yaml.safe_dump({**scenario, 'name': 'kv'}, open('kv.yaml', 'w'), sort_keys=False)
END
for file in kv kv-find-bugs kv-gate kv-spike; do
    expect_outcome 0 '.cells[0].ok > 50' -- run $file.yaml
done
expect 1 -- run kv-spike.yaml --set client.retry.budget.type=none
expect_outcome 0 '[.downtime[].seconds_per_year.value > 3600] == [true, false, false]' -- run kv-availability.yaml
holds 'the test has each row of the table' [ $((rows + 1)) = "$(sed -n '/^| If your store/,/^$/p' "$root/docs/guides/replicated-store.md" | grep -c '^| [A-HJ-Z]')" ]

finish
