#!/bin/bash
# The names and addresses of Compose services under faults: stopped containers, swapped addresses, new IDs and shuffled answers.
# shellcheck source=tests/cli/lib.sh disable=SC2016 # the nodes' shells expand the variables
. "$(dirname "$0")/../lib.sh"

if ! command -v busybox >/dev/null; then
    skip "$topic" 'busybox is not installed'
    finish
    exit
fi
mkdir -p layer/bin
cat >layer/bin/serve <<'END'
#!/bin/sh
mkdir -p /www && echo "$1" >/www/index.html && exec httpd -f -h /www -p "${2:-80}"
END
cat >layer/bin/address <<'END'
#!/bin/sh
nslookup -type=a "$1" | sed -n 's/^Address: //p'
END
# Prints a label, the seconds that a request took, and the response or the error.
cat >layer/bin/ask <<'END'
#!/bin/sh
start=$(date +%s)
result=$(wget -q -O- "$2" 2>&1)
echo "$1 $(($(date +%s) - start)) ${result##*: }"
END
chmod +x layer/bin/*
"$root/scenarios/compose/make-image.sh" -d layer images box busybox || exit 2

# project SCRIPT [FAULT...]: the service `test` runs the script. Standard input has the other services.
project()
{
    printf '%s\n' "$1" 'echo finished; exec sleep 999' >script
    { printf '%s\n' 'name: shop' 'services:' "  test: {image: box, volumes: ['./script:/script:ro'], command: [sh, /script], ${own:-}}"; cat; } >compose.yaml
    cat >shop.yaml <<END
squall: 2
name: shop
time: {warmup: 0s, limit: ${limit:-12s}}
system: {compose: {files: ./compose.yaml, imagePath: ./images}, groups: {test: {options: {probes: {finished: finished}}}}}
faults: [$(IFS=,; echo "${*:2}")]
checks: [always: {invariant: process.runs}, sometimes: {probe: finished}]
seeds: 1
END
}
fault() { echo "{name: $1, kind: NodeChaos, selector: {group: $1}, $2}"; }
replay() { replay_seed 1 "$@"; }
replay_seed() { squall replay shop.yaml --allow-processes --program-log --seed "$@"; }

# ---------------------------------------------------------------------------------------- stopped containers
limit=100s own='extra_hosts: ["host:host-gateway"]' project 'db=$(address db) other=$(address other) end=$(($(date +%s) + 95))
sleep 1; ask up $db; ask published host:8081; sleep 3
ask closed host:8081; ask stranger $other; ask first $db; ask second $db
sleep $((end - $(date +%s))); ask back $(address db)' \
    "$(fault db 'action: kill, at: 2s, duration: 90s')" "$(fault other 'action: power-loss, at: 2s, duration: 91s')" <<'END'
  db: {image: box, command: [serve, db], ports: ['8081:80']}
  other: {image: box, command: [serve, other]}
END
expect 0 'up 0 db$' 'published 0 db$' 'closed 0 Connection refused' 'stranger 3 No route to host' \
    'first (22|38|70) No route to host' 'second 3 No route to host' 'back 0 db$' -- replay

# ------------------------------------------------------------------------------------------------ addresses
# addresses END_OF_A: two servers stop, and b returns at 4 s.
addresses()
{
    project 'a=$(address a) b=$(address b); sleep 9; ask old-a $a; ask old-b $b; ask new-a a' \
        "$(fault a "action: kill, at: 1s, duration: $1")" "$(fault b 'action: kill, at: 2s, duration: 2s')" <<END
  a: {image: box, command: [serve, a]}
  b: {image: box, command: [serve, b]}
END
}
addresses 5s
expect 0 'old-a 0 b$' 'old-b 0 a$' 'new-a 0 a$' -- replay
expect 0 'old-a 0 a$' 'old-b 0 b$' -- replay --set system.groups.a.options.dynamicAddress=false
addresses 2s
expect 0 'old-a 0 a$' 'old-b 0 b$' -- replay

# A service that started after a job has the job's place, so it gets its own address back. `newAddress` gives it another one.
project 'sleep 3; a=$(address a); sleep 4; ask old $a; ask new a' "$(fault a 'action: kill, at: 4s, duration: 500ms')" <<'END'
  job: {image: box, command: ['true']}
  a: {image: box, command: [serve, a], depends_on: {job: {condition: service_completed_successfully}}}
END
expect 0 'old 0 a$' -- replay
expect 0 'old 3 No route to host' 'new 0 a$' -- replay --set 'faults[0].newAddress=true'

# ------------------------------------------------------------------------------------------------- loopback
# listens ADDRESS: a load goes to a service that listens on this address.
listens()
{
    echo "services: {web: {image: box, command: [serve, web, '$1:80'], ports: ['80:80']}}" >compose.yaml
}
cat >web.yaml <<'END'
squall: 2
name: web
time: {warmup: 1s, limit: 3s}
system: {compose: {files: ./compose.yaml, imagePath: ./images}, groups: {web: {options: {protocol: http, port: 80}}}}
load: {web: {target: web, rate: 5/s, requests: [{path: /}]}}
thresholds: {success: ['rate > 50%']}
seeds: 1
END
for address in 127.0.0.1 '[::1]'; do
    listens "$address"
    expect 99 'loopback: web, port 80' -- env squall run web.yaml --allow-processes --restart
done
for address in 0.0.0.0 '[::]'; do
    listens "$address"
    expect 0 '!loopback' -- env squall run web.yaml --allow-processes --restart
done
sed -i "s|^system:.*|system: {groups: [{name: web, model: process, nodes: 1, options: \
{imagePath: [./images], image: box, command: [serve, web, '127.0.0.1:80'], protocol: http, port: 80}}]}|" web.yaml
expect 0 '!loopback' -- env squall run web.yaml --allow-processes --restart

# ---------------------------------------------------------------------------------------------------- names
# host_names SERVICE_KEYS FAULT_KEYS: prints how many host names the service has had.
host_names()
{
    project '' "$(fault db "action: restart, at: 1s, $2")" <<END
  db: {image: box, command: [sh, -c, 'echo "name \$\$(hostname) \$\$(address \$\$HOSTNAME)"; exec sleep 99'], $1}
END
    replay_seed 1 | grep -oE 'name [0-9a-f]{12} 172' | sort -u | wc -l
}
holds 'a recreated container has a new ID' test "$(host_names '' 'recreate: true')" = 2
holds 'a restarted container keeps its ID' test "$(host_names '' 'recreate: false')" = 1
holds 'a stated host name stays' test "$(host_names 'hostname: 0123456789ab' 'recreate: true')" = 1

limit=2s project 'for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo "order $(address api | xargs)"; done' <<'END'
  api: {image: box, command: [sleep, '99'], scale: 3}
END
orders() { replay_seed "$1" | grep -o 'order .*'; }
orders 1 >first
holds 'each replica comes first in some answer' test "$(cut -d' ' -f2 first | sort -u | wc -l)" = 3
holds 'a seed repeats its order' test "$(orders 1)" = "$(cat first)"
holds 'another seed has another order' test "$(orders 2)" != "$(cat first)"

limit=3s own='links: ["web:linked"], hostname: own, extra_hosts: ["own:127.0.0.5"]' project 'sleep 1; head -7 /etc/hosts
ask service web-1; ask link linked; ask network web.shop_default
ask container shop-web-1; nslookup $(address web) | grep -o "name = .*"' <<'END'
  web: {image: box, command: [serve, web]}
  web-1: {image: box, command: [serve, web-1]}
END
expect 0 'service 0 web-1$' 'link 0 web$' 'network 0 web$' 'container 0 web$' 'name = shop-web-1.shop_default' \
    '::1.localhost' '127.0.0.5.own' -- replay

# The node of a single service is also SERVICE-1.
project '' '{name: k, kind: NodeChaos, action: kill, selector: {node: test-1}, at: 1s, duration: 1s}' </dev/null
expect 0 -- squall check shop.yaml
expect 2 @unknown-node -- squall check shop.yaml --set 'faults[0].selector.node=test-2'

finish
