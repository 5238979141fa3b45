#!/bin/bash
# The options hostname, aliases, networks and extraHosts (tests/process/networks.py).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/networks.py" .

# group NAME NODES COMMAND [OPTIONS]
group() { echo "  - {name: $1, model: process, nodes: $2, options: {protocol: none, command: [$3], ${4:-}}}"; }
node='python3, -Su, ./networks.py'
# Time 0 is 1 s after the boot, when `late` starts.
cat >shop.yaml <<END
squall: 2
name: shop
time: {warmup: 0s, limit: 3s}
system:
  groups:
$(group web 1 "$node, web" 'hostname: Web.shop.example, networks: {front: [172.20.0.10, 172.20.0.0/24], back: []},
      extraHosts: {legacy: [192.0.2.1, "2001:db8::1"], first-api: 172.20.0.2}, probes: {passed: passed}')
$(group api 2 "$node, idle" "hostname: 'worker\${{index}}', aliases: [api], networks: {front: [edge]}")
$(group My_DB.v2 1 "$node, database" 'networks: {back: [database], secret: [hidden]}')
$(group vault 1 "$node, idle, '\${{address}}'" 'aliases: [vault], networks: {secret: [192.168.5.5]}')
$(group plain 1 "$node, idle")
$(group job 1 'sleep, 1' 'oneShot: true')
$(group late 1 'sleep, 99' 'aliases: [late], networks: {front: [172.20.0.3]}, after: {job: completed}')
faults:
  - {name: stop, kind: NodeChaos, action: kill, selector: {node: api-2}, at: 0.2s, duration: 1s}
  - {name: outage, kind: DNSChaos, action: error, selector: {node: web}, at: 1.2s, duration: 1s}
checks: [always: {invariant: process.runs}, sometimes: {probe: passed}]
seeds: 1
END
run() { squall run "$@" --allow-processes -j1 --recheck 0%; }
expect_outcome 0 'probe("passed") == 1' 'fault("outage").changed > 0' -- run shop.yaml

# pair FIRST SECOND [LINE]: two groups with these options.
pair()
{
    printf '%s\n' 'squall: 2' 'name: pair' 'time: {warmup: 0s, limit: 1s}' 'seeds: 1' 'system:' '  groups:' \
        "$(group a 1 "${first:-sleep, 9}" "$1")" "$(group b "${nodes:-1}" 'sleep, 9' "$2")" \
        'checks: [always: {invariant: process.runs}]' "${3:-}" >pair.yaml
}

# A name that no node has is still reported, also beside a host name with a domain.
first='sh, -c, "getent hosts nowhere; sleep 9"' pair 'hostname: a.example' ''
expect_outcome 3 '[.claims[].name | select(startswith("refused-"))] == ["refused-lookup: nowhere"]' -- run pair.yaml

# The key `dns` applies to aliases and fixed addresses.
first='sh, -c, "getent hosts all.corp db.corp; getent ahostsv6 db; sleep 9"' \
    pair 'networks: {n: []}' 'networks: {n: [db, 10.200.0.7]}' 'dns: {domain: corp, ipv6: true, names: [{name: all, selector: {group: b}}]}'
expect 0 'fd00::ac8:7 +all.corp' 'fd00::ac8:7 +db.corp' -- squall replay pair.yaml --allow-processes --seed 1 --program-log

# A name that has only children exists, and one without any does not.
# shellcheck disable=SC2016 # the variable is the program's
first='sh, -c, "for name in corp db.corp other.corp; do getent ahostsv4 $name.; done; sleep 9"' \
    pair '' '' 'dns: {domain: corp, names: [{name: primary.db, selector: {group: b}}]}'
expect 3 'DNS A corp: NOERROR, answers: 0' 'DNS A db.corp: NOERROR, answers: 0' 'DNS A other.corp: NXDOMAIN' -- \
    squall replay pair.yaml --allow-processes --seed 1 --log node=a-1 --no-syscalls

# Only one node can publish a port of the host.
nodes=2 pair "ports: ['80:80/udp', '127.0.0.1:81:80']" "ports: ['79-80:80', '127.0.0.2:81-82:80']"
expect 0 '!warning' -- squall check pair.yaml
nodes=2 pair '' "ports: ['80:80']"
expect 0 @conflicting-keys -- squall check pair.yaml
pair "ports: ['127.0.0.1:80:81']" "ports: ['80:80']"
expect 0 @conflicting-keys -- squall check pair.yaml

# refuses PATTERN FIRST SECOND [LINE]
refuses()
{
    pair "${@:2}"
    expect 2 "$1" -- squall check pair.yaml
}
refuses @invalid-name 'hostname: a b' ''
refuses @invalid-name 'aliases: [a..b]' ''
refuses @too-large "hostname: $(printf 'a%.0s' {1..60}).example" ''
refuses @invalid-option 'extraHosts: {x: gateway}' ''
for address in 1.2.3 127.0.0.2 224.0.0.1 10.0.0.0/31 '"fd00::1"'; do
    refuses @invalid-option "networks: {n: [$address]}" ''
done
for port in 80 0:80 81-80:80 80:80/ip localhost:80:80; do
    refuses @invalid-option "ports: ['$port']" ''
done
refuses @inconsistent-values 'networks: {n: [172.20.0.2, 172.20.0.3]}' ''
refuses @inconsistent-values 'networks: {n: [172.20.0.0/24]}' 'networks: {n: [172.21.0.0/24]}'
refuses @inconsistent-values 'networks: {n: [172.20.0.0/24]}' 'networks: {n: [172.20.0.255]}'
refuses @duplicate-name 'networks: {n: [172.20.0.2]}' 'networks: {m: [172.20.0.2]}'
refuses @duplicate-name 'networks: {n: [10.0.0.2]}' ''
nodes=2 refuses @duplicate-name '' 'networks: {n: [172.20.0.2]}'
refuses @too-many 'networks: {n: [172.20.0.0/30]}' 'networks: {n: []}'
refuses @too-many "networks: {$(printf 'n%d: [], ' {1..17})}" ''
refuses @duplicate-name 'aliases: [db]' '' 'dns: {names: [{name: db, selector: {}}]}'
refuses @conflicting-keys 'networks: {n: [172.20.0.2]}' '' \
    'faults: [{name: k, kind: NodeChaos, action: restart, newAddress: true, at: 0.5s}]'

finish
