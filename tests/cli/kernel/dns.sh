#!/bin/bash
# The name server, the key `dns` and DNSChaos (tests/process/dns.py). dns_resolvers.sh tries other resolvers than glibc's.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/dns.py" .

# scenario CASE [LINE...]: n1 runs the case. n2 logs the role `leader` when it starts, and n3 after 1.5 s.
scenario()
{
    cat >dns.yaml <<END
squall: 2
name: dns
time: {warmup: 0s, limit: 7s}
system:
  model: process
  nodes: ${nodes:-3}
  options:
    protocol: none
    command:
      - sh
      - -c
      - case \${{index}} in 1) exec python3 -S "\$0" $1;; 2) echo chief;; 3) sleep 1.5; echo chief;; esac; exec sleep 99
      - ./dns.py
    roles: {leader: chief}
    probes: {passed: passed}
    environment: {LOCALDOMAIN: "${local_domain:-}"}
checks: [always: {invariant: process.runs}, sometimes: {probe: passed}]
seeds: 1
END
    [ -n "${local_domain:-}" ] || sed -i /LOCALDOMAIN/d dns.yaml
    shift
    printf '%s\n' "$@" >>dns.yaml
}

run() { squall run dns.yaml --allow-processes -j1 "$@"; }

local_domain='other.example corp.example' scenario default \
    'faults: [{name: cut, kind: NetworkChaos, action: partition, selector: {node: n1}, at: 0s, duration: 7s}]'
expect 0 '!refused-' -- run

nodes=40 scenario large 'dns: {names: [{name: all, selector: {}, port: 80}]}'
expect 0 -- run

scenario domain 'dns:' '  {domain: Cluster.local., options: "ndots:5", ipv6: true, ttl: 5s,' \
    '   names: [{name: _db._tcp.cluster.local, selector: {node: [n2, n3]}, port: 5432, ttl: 2s}]}' \
    'accept: [refused-lookup: Typo.]'
expect_outcome 0 'claim("refused-lookup: Typo").expected' '[.. | strings | select(startswith("refused-lookup: "))] | unique | length == 1' -- run

scenario changes 'faults: [{name: k, kind: NodeChaos, action: kill, selector: {node: n2}, newAddress: true, at: 1s, duration: 1s}]' \
    'dns:' '  downNodes: remove' '  names:' \
    '  - {name: all, selector: {}}' \
    '  - {name: moved, selector: {node: n2}, moves: [{at: 1.5s, selector: {node: n3}}]}' \
    '  - {name: leaders, selector: {role: leader}}' \
    '  - {name: primary, follow: {role: leader}}' \
    '  - {name: lagging, follow: {role: leader}, delay: 500ms}'
expect 0 '!refused-' -- run

# fault NAME SECOND KEYS
fault() { echo "- {name: $1, kind: DNSChaos, selector: {node: n1}, at: $2s, duration: 1s, action: $3}"; }
scenario faults 'faults:' \
    '- {name: move, kind: NodeChaos, action: restart, selector: {node: n2}, newAddress: true, at: 5s}' \
    "$(fault fails 0 'error, patterns: [N2., "*.example"]')" "$(fault vanishes 0 'error, rcode: NXDOMAIN, patterns: ["?3"]')" \
    "$(fault random 1 random)" "$(fault slow 2 'slow, delay: 200ms')" "$(fault drop 3 drop)" \
    "$(fault some 4 'error, rcode: REFUSED, percent: 40%')" "$(fault stale 5 stale)"
expect_outcome 0 'fault("vanishes") | is({passed: 1, changed: 1})' 'fault("random").changed == 2' 'fault("slow").changed == 3' \
    'fault("drop").changed == 1' 'fault("some") | .passed == 100 and .changed < 60' 'fault("stale") | is({passed: 2, changed: 1})' -- run
shows '!refused-'

# Faults without effect: no lookup of the name, and no change that could be stale.
nodes=2 scenario none 'faults:' "$(fault name 0 'error, patterns: [n9]')" "$(fault same 1 stale)"
expect_outcome 3 'fault("name") | is({passed: 0})' 'fault("same") | .passed > 0 and .changed == 0' \
    '[claims("fault") | select(.result == "UNKNOWN").name] == ["name", "same"]' -- run --set time.limit=2s \
    --set 'system.options.command=[sh, -c, "echo passed; while :; do getent hosts n2; sleep 0.6; done"]'

# `setup` uses the same settings, and runs again when they change.
nodes=1 scenario none 'dns: {names: [{name: db, selector: {}}]}' 'sweep: {dns.domain: [one, two]}'
expect_outcome 0 'probe("passed") == 2' -- run --set 'system.options.setup=[sh, -c, "getent hosts db && cat /etc/hosts >hosts"]' \
    --set 'system.options.command=[sh, -c, "cmp hosts /etc/hosts && echo passed && exec sleep 99"]'

# refuses PATTERN LINE
refuses()
{
    scenario none "$2"
    expect 2 "$1" -- squall check dns.yaml
}
refuses @too-precise 'dns: {ttl: 1500ms}'
refuses @invalid-name 'dns: {names: [{name: a..b, selector: {}}]}'
refuses @invalid-name "dns: {domain: $(printf 'a%.0s' {1..64})}"
refuses @duplicate-name 'dns: {domain: x, names: [{name: N1.x, selector: {}}]}'
refuses @missing-key 'dns: {names: [{name: a}]}'
refuses @missing-key 'dns: {names: [{name: a, follow: {node: n1}}]}'
refuses @conflicting-keys 'dns: {names: [{name: a, selector: {}, follow: {role: leader}}]}'
refuses @inapplicable-key 'dns: {names: [{name: a, selector: {as: event}}]}'
refuses @past-end 'dns: {names: [{name: a, selector: {}, moves: [{at: 7s, selector: {}}]}]}'
refuses @reversed-range 'dns: {names: [{name: a, selector: {}, moves: [{at: 2s, selector: {}}, {at: 1s, selector: {}}]}]}'
refuses @inapplicable-key 'faults: [{name: f, kind: DNSChaos, action: drop, rcode: REFUSED, at: 1s, duration: 1s}]'

for line in 'dns: {ttl: 1s}' 'faults: [{name: f, kind: DNSChaos, action: error, at: 1s, duration: 1s}]'; do
    printf '%s\n' 'squall: 2' 'name: model' 'system: {model: quorum, nodes: 3}' "$line" >model.yaml
    expect 2 @unsupported-by-model -- squall check model.yaml
done

finish
